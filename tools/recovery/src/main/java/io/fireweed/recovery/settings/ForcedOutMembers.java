package io.fireweed.recovery.settings;

import io.fireweed.archive.compare.GracePeriods;
import io.fireweed.archive.object.Head;
import io.fireweed.backup.connect.MemberListing;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.restore.plan.Peer;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The voters that `--force-new-cluster` has removed. They do not know that, so they can form a
/// quorum until enough of them are replaced by members of the same names.
///
/// Only the log of the forced member tells them from members that were removed on request. Its
/// machine's head keeps the result, because etcd purges its log.
///
/// @param noticed when a backup first saw that they are gone
public record ForcedOutMembers(List<String> names, Instant noticed) {
  /// The note in a head with a time in milliseconds, a space and the name of such a voter. The time
  /// 0 stands for that of the head.
  private static final String NOTE = "forced-out";

  public ForcedOutMembers {
    names = List.copyOf(names);
  }

  /// {@return the voters that were forced out of the running cluster, if they can form a quorum}
  ///
  /// @param place the directories of this machine's member
  public static Optional<ForcedOutMembers> find(
      List<Head> heads, MemberListing seen, MemberDir place, Instant now) {
    List<Head> ofCluster =
        heads.stream().filter(head -> head.clusterId() == seen.clusterId()).toList();
    return ofCluster.stream()
        .flatMap(head -> findNoted(head).stream())
        .filter(found -> found.canFormQuorum(seen) && isRemembered(found.noticed, now))
        .max(Comparator.comparing(ForcedOutMembers::noticed))
        .or(() ->
            ofCluster.stream()
                .sorted(Comparator.comparing(Head::reached).reversed())
                .flatMap(head -> findSince(head, seen, place, now).stream())
                .findFirst());
  }

  /// @param before the head of the run before
  static Head recordIn(Head head, Head before, MemberListing seen, MemberDir place) {
    Optional<ForcedOutMembers> found = find(List.of(before), seen, place, before.reached());
    long millis =
        findNoted(before)
            .filter(noted -> found.equals(Optional.of(noted)))
            .map(noted -> noted.noticed.toEpochMilli())
            .orElse(0L);
    return head.withNotes(
        NOTE,
        found.stream()
            .flatMap(gone -> gone.names.stream())
            .map(name -> millis + " " + name)
            .toList());
  }

  private static Optional<ForcedOutMembers> findNoted(Head head) {
    List<String[]> lines =
        head.notes(NOTE).stream()
            .map(line -> line.split(" ", 2))
            .filter(parts -> parts.length == 2 && parts[0].matches("\\d{1,18}"))
            .toList();
    return lines.stream()
        .findFirst()
        .map(first ->
            new ForcedOutMembers(
                lines.stream().map(parts -> parts[1]).toList(),
                first[0].equals("0")
                    ? head.reached()
                    : Instant.ofEpochMilli(Long.parseLong(first[0]))));
  }

  /// The log is read only if the head's voters would be reported.
  private static Optional<ForcedOutMembers> findSince(
      Head head, MemberListing seen, MemberDir place, Instant now) {
    List<Long> earlier = List.copyOf(SettingsCheck.checkedMembers(head));
    List<String> stayed =
        Peer.names(
            SettingsCheck.voters(seen).stream().filter(one -> earlier.contains(one.id())).toList());
    return Optional.of(
            new ForcedOutMembers(
                head.notes(Head.VOTER).stream().filter(name -> !stayed.contains(name)).toList(),
                now))
        .filter(gone -> stayed.size() == 1 && gone.canFormQuorum(seen))
        .filter(_ -> isRemembered(head.reached(), now))
        .filter(_ -> LoggedRemovals.of(place, seen.clusterId()).endWithForcing(earlier));
  }

  private static boolean isRemembered(Instant time, Instant now) {
    return time.plus(GracePeriods.FORMER_ADDRESS).isAfter(now);
  }

  private List<String> unreplaced(MemberListing seen) {
    List<String> members = Peer.names(seen.members().stream().map(ClientProbe::peerOf).toList());
    return names.stream().filter(name -> !members.contains(name)).toList();
  }

  /// They still count the forced member among their voters.
  private boolean canFormQuorum(MemberListing seen) {
    return unreplaced(seen).size() > (names.size() + 1) / 2;
  }

  /// {@return whether the operator is taken to have disabled them} Until then, a recovery waits for
  /// them too.
  public boolean isSettled(Instant now) {
    return noticed.plus(GracePeriods.SETTLED).isBefore(now);
  }

  public Finding finding(MemberListing seen) {
    return new Finding(
        Code.FORCED_MEMBER,
        "%s can still form a quorum: --force-new-cluster has removed them without their knowledge, so on their old data directories they would be a second cluster"
            .formatted(String.join(", ", unreplaced(seen))),
        Advice.of("on each of their machines, replace the old member: ")
            .runAnywhere("fireweed node join")
            .and(
                ". If they are to stay out, move their data directories away; this check fails for a day, and warns for 30 days"));
  }
}
