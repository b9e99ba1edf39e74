package io.fireweed.recovery.machine;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Head;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.restore.plan.Peer;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The member that a machine's backups have last found running on it, whatever its settings said.
///
/// It is recorded in the machine's head in the repository, so it survives the loss of the disks.
public record LastSeenMember(String name, List<String> peerUrls, Reach reach, MemberDir place) {
  /// How the other members reach this member.
  public enum Reach {
    /// The machine has the address itself.
    DIRECT,
    /// The address is forwarded to the machine, as with NAT.
    TRANSLATED
  }

  public static Optional<LastSeenMember> find(Head head) {
    List<String> name = head.notes(Head.MEMBER);
    List<String> data = head.notes("data-dir");
    List<String> wal = head.notes("wal-dir");
    try {
      return name.isEmpty() || data.isEmpty() || wal.isEmpty()
          ? Optional.empty()
          : Optional.of(
              new LastSeenMember(
                  name.getFirst(),
                  head.notes("peer-url"),
                  head.notes("address").contains("translated") ? Reach.TRANSLATED : Reach.DIRECT,
                  MemberDir.of(Path.of(data.getFirst()), Path.of(wal.getFirst()))));
    } catch (InvalidPathException odd) {
      return Optional.empty();
    }
  }

  /// {@return the last seen member of each machine, by machine id}
  public static SortedMap<String, LastSeenMember> all(Catalog catalog) {
    SortedMap<String, LastSeenMember> all = new TreeMap<>();
    for (Folder folder : catalog.folders()) {
      folder
          .head()
          .flatMap(LastSeenMember::find)
          .ifPresent(found -> all.put(folder.machine(), found));
    }
    return all;
  }

  public Head recordIn(Head head) {
    return head.withNotes(Head.MEMBER, List.of(name))
        .withNotes("peer-url", peerUrls)
        .withNotes("address", List.of(reach.name().toLowerCase(Locale.ROOT)))
        .withNotes("data-dir", List.of(place.dataDir().toString()))
        .withNotes("wal-dir", List.of(place.walDir().toString()));
  }

  public boolean isOf(Peer member) {
    return name.equals(member.name()) && peerUrls.equals(member.peerUrls());
  }

  /// {@return a head that names a member whose directory could not be read} Directories that an
  /// earlier run found for another member are forgotten.
  public static Head noteMember(Head head, Peer member) {
    Head kept =
        head.notes(Head.MEMBER).equals(List.of(member.name()))
            ? head
            : head.withNotes("data-dir", List.of()).withNotes("wal-dir", List.of());
    return kept.withNotes(Head.MEMBER, List.of(member.name()))
        .withNotes("peer-url", member.peerUrls());
  }

  /// {@return whether a head is from a member's machine, even if it knows no directory}
  public static boolean isNamedIn(Head head, Peer member) {
    return head.notes(Head.MEMBER).equals(List.of(member.name()))
        && head.notes("peer-url").equals(member.peerUrls());
  }
}
