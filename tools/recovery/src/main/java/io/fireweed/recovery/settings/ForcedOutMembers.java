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
import java.util.stream.Stream;

/// The voters that `--force-new-cluster` has removed. They do not know that, so they can form a
/// quorum until enough of them are replaced by members of the same names.
///
/// Only the log of the forced member tells them from members that were removed on request. Its
/// machine's head keeps the result, because etcd purges its log.
///
/// @param listed when a backup last saw them as voters
public record ForcedOutMembers(List<String> names, Instant listed) {
  /// The note in a head with a time in milliseconds, a space and the name of such a voter.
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
    return Stream.concat(
            ofCluster.stream().flatMap(head -> findNoted(head).stream()),
            ofCluster.stream().flatMap(head -> findSince(head, seen, place, now).stream()))
        .filter(found -> found.canFormQuorum(seen) && isRemembered(found.listed, now))
        .max(Comparator.comparing(ForcedOutMembers::listed));
  }

  /// @param before the head of the run before
  static Head recordIn(Head head, Head before, MemberListing seen, MemberDir place) {
    return head.withNotes(
        NOTE,
        find(List.of(before), seen, place, before.reached()).stream()
            .flatMap(
                found -> found.names.stream().map(name -> found.listed.toEpochMilli() + " " + name))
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
                Instant.ofEpochMilli(Long.parseLong(first[0]))));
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
                head.reached()))
        .filter(gone -> stayed.size() == 1 && gone.canFormQuorum(seen))
        .filter(gone -> isRemembered(gone.listed, now))
        .filter(_ -> LoggedRemovals.of(place, seen.clusterId()).endWithForcing(earlier));
  }

  private static boolean isRemembered(Instant listed, Instant now) {
    return listed.plus(GracePeriods.FORMER_ADDRESS).isAfter(now);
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
    return listed.plus(GracePeriods.SETTLED).isBefore(now);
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
