package io.fireweed.restore.doctor;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.schema.EtcdVersion;
import io.fireweed.format.text.ShellWord;
import io.fireweed.restore.doctor.Complaint.Severity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Collects complaints about one directory.
final class Chart {
  /// Complaints of one cause that are kept; a directory can hold thousands of strange files.
  private static final int MAX_PER_CAUSE = 20;

  private final MemberDir place;
  private final List<Complaint> complaints = new ArrayList<>();
  private Optional<VersionReach> version = Optional.empty();

  Chart(MemberDir place) {
    this.place = place;
  }

  MemberDir place() {
    return place;
  }

  /// {@return the command that gets everything out of this directory}
  Advice salvage() {
    String walDir =
        place.equals(MemberDir.of(place.dataDir()))
            ? ""
            : " --wal-dir " + ShellWord.of(place.walDir());
    return Advice.toRun(
            "fireweed salvage " + ShellWord.of(place.dataDir()) + walDir + " --output salvaged.db")
        .and("   (add the directories of the other members)");
  }

  void damage(Cause cause, String message, Advice next) {
    add(new Complaint(cause, Severity.DAMAGE, message, Optional.of(next)));
  }

  void warn(Cause cause, String message, Advice next) {
    add(new Complaint(cause, Severity.WARNING, message, Optional.of(next)));
  }

  void warn(Cause cause, String message) {
    add(new Complaint(cause, Severity.WARNING, message, Optional.empty()));
  }

  void note(Cause cause, String message, Advice next) {
    add(new Complaint(cause, Severity.NOTE, message, Optional.of(next)));
  }

  void note(Cause cause, String message) {
    add(new Complaint(cause, Severity.NOTE, message, Optional.empty()));
  }

  void version(EtcdVersion cluster) {
    version = Optional.of(new VersionReach(cluster));
  }

  boolean has(Cause cause) {
    return complaints.stream().anyMatch(complaint -> complaint.cause() == cause);
  }

  Diagnosis diagnosis() {
    return new Diagnosis(
        place,
        complaints.stream().sorted(Comparator.comparing(Complaint::severity)).toList(),
        version);
  }

  private void add(Complaint complaint) {
    long same = complaints.stream().filter(known -> known.cause() == complaint.cause()).count();
    if (same < MAX_PER_CAUSE) {
      complaints.add(complaint);
    }
  }
}
