package io.fireweed.archive.capture;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Lines;
import io.fireweed.archive.object.Head;
import io.fireweed.format.fault.Fault;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Holds a cluster that has compacted beyond the head against what was saved in between. No link
/// leads over a hole, so a forced member could else take the place of the cluster that it left.
record AcrossHole(Run run, Present present, TakenSnapshot taken) {
  /// {@return why a new history must begin in place of the hole}
  Optional<String> findBreak() {
    try {
      return compare(new Ends(run.readCatalog(), run.workspace()));
    } catch (Fault | IOException unread) {
      run.note("the other histories could not be read: " + unread.getMessage());
      return Optional.empty();
    }
  }

  private Optional<String> compare(Ends ends) throws IOException {
    Head head = run.writer().head();
    List<Folder> uncompared = new ArrayList<>();
    long agreed = head.revision();
    for (Folder folder : endingInside(ends.catalog(), head)) {
      Optional<Boolean> isSame = hasEndOf(folder, ends);
      if (!isSame.orElse(true)) {
        return Optional.of("the rows that history " + folder.id() + " had saved read differently");
      }
      if (isSame.isEmpty() && folder.history().equals(head.history()) && run.writer().isSetBack()) {
        // A reader with the identity compares two folders, but not the two sides of a hole.
        return Optional.of(
            "its work directory was set back, and the last saved revision compacted");
      }
      if (isSame.isPresent()) {
        agreed = Math.max(agreed, folder.savedRevision());
      } else {
        uncompared.add(folder);
      }
    }
    for (Folder folder : uncompared) {
      if (folder.savedRevision() > agreed && present.hasLostMembers()) {
        run.problem(
            new Problem(
                "expected the cluster that %s saved up to revision %d, found one that has compacted that revision and lost its other members, as after --force-new-cluster: it may lack the writes after revision %d"
                    .formatted(folder.told(), folder.savedRevision(), head.revision()),
                "this is told only once. See the keys of those backups with: fireweed ls REPO@rev:%d --history %s"
                    .formatted(folder.savedRevision(), folder.id())));
      }
    }
    return Optional.empty();
  }

  /// Its own folder only if no ledger has been compared.
  private List<Folder> endingInside(Catalog catalog, Head head) throws IOException {
    Lines lines = new Lines(catalog);
    return catalog.folders().stream()
        .filter(folder -> folder.history().equals(head.history()))
        .flatMap(own -> catalog.kin(own).stream())
        .filter(
            folder ->
                folder.history().equals(head.history())
                    ? run.writer().isHeadAdopted()
                    : folder.savedRevision() > head.revision())
        .filter(folder -> folder.savedRevision() <= taken.revision() && !lines.isReplaced(folder))
        .toList();
  }

  private Optional<Boolean> hasEndOf(Folder folder, Ends ends) throws IOException {
    Optional<Head> last =
        ends.findHead(folder).filter(one -> one.revision() == folder.savedRevision());
    Optional<Boolean> hasTip =
        last.isPresent()
            ? taken.tip(run.keys(), last.get().revision()).hasRowsOf(last.get().position())
            : Optional.empty();
    return hasTip.isPresent() ? hasTip : ends.isIn(folder, taken);
  }
}
