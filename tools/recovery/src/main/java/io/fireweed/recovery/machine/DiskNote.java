package io.fireweed.recovery.machine;

import io.fireweed.archive.health.Alarms;
import io.fireweed.archive.object.Head;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.host.Room;
import java.nio.file.Files;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// The problem that a machine's last backup run has found with its member's disk. The run records
/// it in the head even if the cluster has no quorum, so that other machines can distinguish a lost
/// disk from a member that is only stopped.
public enum DiskNote {
  EMPTY,
  FULL;

  private static final String NOTE = "disk";

  /// {@return the note of a head, unless its machine has stopped renewing it}
  public static Optional<DiskNote> find(Head head, Instant now) {
    return Stream.of(values())
        .filter(note -> head.notes(NOTE).contains(note.word()))
        .filter(_ -> head.written().plus(Alarms.silence(head.every())).isAfter(now))
        .findFirst();
  }

  /// {@return the head with the present state of a member's disk} A directory counts only if a run
  /// has seen the member in it, because the setting may be wrong.
  public static Head recordIn(Head head, MemberDir place) {
    Optional<DiskNote> note =
        LastSeenMember.find(head)
            .filter(seen -> seen.place().equals(place))
            .flatMap(_ -> examine(place));
    return head.withNotes(NOTE, note.map(DiskNote::word).stream().toList());
  }

  /// {@return what is wrong with a disk, as far as that shows without taking the member's locks}
  public static Optional<DiskNote> examine(MemberDir place) {
    if (Files.notExists(place.snapDir()) && Files.notExists(place.walDir())) {
      return Optional.of(EMPTY);
    }
    return Optional.of(FULL)
        .filter(_ -> !Room.fits(place.dataDir(), 0) || !Room.fits(place.walDir(), 0));
  }

  private String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
