package io.fireweed.agent.status;

import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Alarm;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Witness;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Whether the members of a cluster have the same data, as far as its backups show.
///
/// @param evidence the reason for the verdict, as a sentence
public record MemberAgreement(Verdict verdict, String evidence) {
  /// For this long, a comparison of hashes is taken to hold for later revisions too.
  private static final Duration VALIDITY = Duration.ofHours(1);

  public enum Verdict {
    AGREE,
    DIFFER,
    UNKNOWN
  }

  /// @param generations the backups that no restore has replaced
  public static MemberAgreement of(
      List<ClusterGeneration> generations, Coverage coverage, Instant now) {
    List<Folder> folders =
        generations.stream().flatMap(generation -> generation.folders().stream()).toList();
    Optional<String> alarm = findAgentAlarm(coverage).or(() -> findSplitInNewestHead(folders));
    if (alarm.isPresent()) {
      return new MemberAgreement(Verdict.DIFFER, alarm.get());
    }
    Optional<ObjectName> witness = findLastWitness(folders);
    if (witness.isEmpty()) {
      return new MemberAgreement(Verdict.UNKNOWN, "No second member has been compared.");
    }
    long revision = witness.get().to();
    if (witness.get().has(Witness.Verdict.DIFFERS)) {
      return new MemberAgreement(
          Verdict.DIFFER,
          "At revision " + revision + " a member had another hash than the saved keys.");
    }
    if (isOutdated(witness.get(), coverage, now)) {
      return new MemberAgreement(
          Verdict.UNKNOWN, "Nothing has been compared since revision " + revision + ".");
    }
    if (generations.size() > 1) {
      return new MemberAgreement(Verdict.UNKNOWN, "The backups hold more than one cluster.");
    }
    return new MemberAgreement(
        Verdict.AGREE,
        "At revision " + revision + " a second member had the same hash as the saved keys.");
  }

  private static Optional<String> findAgentAlarm(Coverage coverage) {
    return coverage.alarms().stream()
        .filter(alarm -> alarm.kind() == AgentAlarm.Kind.MEMBERS_DIFFER)
        .map(AgentAlarm::text)
        .findFirst();
  }

  private static Optional<String> findSplitInNewestHead(List<Folder> folders) {
    Optional<Head> newest =
        folders.reversed().stream()
            .flatMap(folder -> folder.head().stream())
            .max(Comparator.comparing(Head::reached));
    return newest.stream()
        .flatMap(head -> head.alarms().stream())
        .filter(alarm -> alarm.kind() == Alarm.Kind.SPLIT)
        .map(Alarm::text)
        .findFirst();
  }

  /// {@return the newest hash check} If several checked the same revision, a check that found a
  /// difference is preferred.
  private static Optional<ObjectName> findLastWitness(List<Folder> folders) {
    return folders.stream()
        .flatMap(folder -> folder.witnesses().stream())
        .filter(name -> name.has(Witness.Verdict.EQUAL) || name.has(Witness.Verdict.DIFFERS))
        .max(
            Comparator.comparingLong(ObjectName::to)
                .thenComparing(name -> name.has(Witness.Verdict.DIFFERS)));
  }

  /// An old hash check is still valid if a recent backup found the cluster at the same revision.
  private static boolean isOutdated(ObjectName witness, Coverage coverage, Instant now) {
    Optional<Coverage.Mark> newest = coverage.stored();
    boolean isIdle =
        newest.isPresent()
            && newest.get().revision() == witness.to()
            && newest.get().time().plus(VALIDITY).isAfter(now);
    return !isIdle && witness.timeOrEpoch().plus(VALIDITY).isBefore(now);
  }
}
