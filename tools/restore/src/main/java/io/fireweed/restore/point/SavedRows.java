package io.fireweed.restore.point;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.compare.Agreement;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Position;
import io.fireweed.backup.check.continuity.LastTick;
import io.fireweed.backup.workdir.KeptHead;
import java.io.IOException;
import java.util.Optional;

/// Reads the digests that show whether a generation has the last rows of a state that was saved
/// elsewhere.
record SavedRows(Catalog catalog, ClusterGeneration generation, InBase inBase) {
  /// Reads a revision that only a base has, which takes as long as building a point.
  interface InBase {
    Optional<Position> find(long revision) throws IOException;
  }

  /// Digests depend on the link key, so those made with another key show nothing.
  Agreement compare(KeptHead kept) throws IOException {
    Keys keys = catalog.repository().keys();
    boolean hasSameKey =
        keys.hasLinkKey()
            ? kept.keyId().equals(Optional.of(keys.id()))
            : kept.keyId().isPresent() == isEncrypted();
    return hasSameKey ? compare(kept.head(), kept.spooled()) : Agreement.UNKNOWN;
  }

  Agreement compare(Folder folder) throws IOException {
    return folder.head().isPresent()
        ? compare(folder.head().get(), LastTick.find(folder).map(LastTick::name))
        : Agreement.UNKNOWN;
  }

  /// @param last the object with which the state ends, which may be a tick beyond the head
  private Agreement compare(Head head, Optional<ObjectName> last) throws IOException {
    ObjectName end = last.orElse(head.newest());
    if (generation.folders().stream().anyMatch(folder -> folder.objects().containsKey(end))) {
      return Agreement.SAME;
    }
    if (end.kind() == ObjectKind.TICK && end.to() > head.revision()) {
      // The name of a tick has only the start of a digest, which can refute but not prove.
      return findPosition(end.to()).filter(here -> end.contradicts(here.tip())).isPresent()
          ? Agreement.DIFFERENT
          : Agreement.UNKNOWN;
    }
    Optional<Position> here = findPosition(head.revision());
    if (here.isEmpty()) {
      return Agreement.UNKNOWN;
    }
    return here.get().compareRows(head.position());
  }

  private Optional<Position> findPosition(long at) throws IOException {
    for (Folder folder : generation.folders()) {
      Optional<Position> here = catalog.findPosition(folder, at);
      if (here.isPresent()) {
        return here;
      }
    }
    return (catalog.repository().keys().hasLinkKey() || !isEncrypted())
            && generation
                .data()
                .anyMatch(
                    name -> name.kind() == ObjectKind.BASE && name.from() < at && at < name.to())
        ? inBase.find(at)
        : Optional.empty();
  }

  private boolean isEncrypted() {
    return generation.data().anyMatch(ObjectName::isEncrypted);
  }
}
