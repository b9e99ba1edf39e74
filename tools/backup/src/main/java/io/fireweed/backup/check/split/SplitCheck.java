package io.fireweed.backup.check.split;

import io.fireweed.api.rpc.Member;
import io.fireweed.archive.compare.GracePeriods;
import io.fireweed.archive.object.Alarm;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.MemberNames;
import io.fireweed.archive.object.SeenMembers;
import io.fireweed.backup.connect.AnsweringMember;
import io.fireweed.backup.connect.LeaderlessMember;
import io.fireweed.backup.connect.LiveCluster;
import io.fireweed.backup.connect.MemberComparison;
import io.fireweed.backup.connect.MemberFailure;
import io.fireweed.backup.connect.PeerOnlyMember;
import io.fireweed.backup.connect.StoppedMember;
import io.fireweed.backup.state.run.ObservedCluster;
import io.fireweed.backup.state.run.RunState;
import io.fireweed.client.AdvertisedUrls;
import io.fireweed.client.CallWords;
import io.fireweed.client.Endpoint;
import io.fireweed.client.EtcdctlFlags;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.schema.ClusterId;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Finds members that answer for another cluster than the one that was saved.
///
/// It asks the configured endpoints, all members that they list, and for 30 days the addresses of
/// removed members. Members that serve reads must agree on the member list, the leader and the
/// revision.
///
/// After a split, runs keep saving from the same side, as long as it has a leader. A member of the
/// other side, or a member that was added during the alarm, may extend the history only if it
/// agrees with a member of the saved side.
public final class SplitCheck {

  private static final int MAX_ADDRESSES = 64;

  private final LiveCluster cluster;
  private final AnsweringMember own;
  private final MemberComparison comparison;
  private final List<String> findings = new ArrayList<>();
  private final List<String> unchecked = new ArrayList<>();
  private final Set<Endpoint> involved = new LinkedHashSet<>();
  private final Set<Long> agreeing = new HashSet<>();
  private final Set<Long> apart = new TreeSet<>();

  /// Prepares the comparison of all members with `own`, the member that was backed up.
  private SplitCheck(LiveCluster cluster, AnsweringMember own) {
    this.cluster = cluster;
    this.own = own;
    this.comparison = new MemberComparison(own);
    agreeing.add(own.id());
    involved.add(own.endpoint());
  }

  /// {@return a problem for each answering member that is not in the same cluster as the given
  /// member}
  public static List<Finding> find(LiveCluster cluster, AnsweringMember own) throws IOException {
    SplitCheck split = new SplitCheck(cluster, own);
    split.checkAnswering(cluster.answering());
    split.checkRefusals(new SeenMembers(Map.of(), List.of()), Set.of());
    return split.problems();
  }

  /// Looks for a split among the current members and at the addresses of former members, and
  /// records the result in the head.
  ///
  /// @param earlier the head with which the run began
  /// @param stopped this machine's member, if it is stopped
  public static void check(
      RunState run,
      ObservedCluster observed,
      Optional<Head> earlier,
      Optional<StoppedMember> stopped)
      throws IOException {
    LiveCluster cluster = observed.cluster();
    AnsweringMember own = observed.now().member();
    Optional<Head> same = earlier.filter(head -> head.clusterId() == own.clusterId());
    SplitCheck split = new SplitCheck(cluster, own);
    Map<String, Instant> addresses =
        split.addresses(same.map(Head::addresses).orElse(Map.of()), run.clock().instant());
    cluster.probeFormerAddresses(addresses.keySet());
    if (same.isPresent()
        && cluster.listOf(own).size() == 1
        && (observed.isNewTerm() || same.get().isSplit())) {
      cluster.probeFormerAddresses(seenByOthers(run, same.get()));
    }
    split.checkAnswering(cluster.answering());

    MembershipCheck members = MembershipCheck.of(run, observed, split.agreeing);
    split.checkRefusals(members.seen(), addresses.keySet());
    split.checkPeerOnly(observed.now().revision());
    stopped.ifPresent(split::checkStopped);

    members.forced().forEach(split::reportForced);
    if (same.isPresent()) {
      split.carryOver(same.get(), run.writer().head());
    }
    split.noteDistrusted();
    split.problems().forEach(run::problem);
    split.unchecked.forEach(run::noteSkipped);
    run.writer()
        .change(head ->
            head.withAlarms(Alarm.Kind.SPLIT, split.findings)
                .withApart(split.apart)
                .withSide(split.side())
                .withMembers(members.seen())
                .withAddresses(addresses));
    run.writer().flagSplit(earlier);
  }

  /// Records the members' addresses in the head, for a run that does not check for a split.
  public static void noteAddresses(RunState run, ObservedCluster observed) {
    SplitCheck split = new SplitCheck(observed.cluster(), observed.now().member());
    run.writer()
        .change(
            head -> head.withAddresses(split.addresses(head.addresses(), run.clock().instant())));
  }

  /// {@return the addresses at which other machines have backed up this single-member cluster since
  /// this machine last did} The member may have moved there, while its old directory was started
  /// again here.
  private static List<String> seenByOthers(RunState run, Head own) {
    try {
      return run.readCatalog().folders().stream()
          .flatMap(folder -> folder.head().stream())
          .filter(own::mayShareClusterWith)
          .filter(head -> own.isSplit() || head.reached().isAfter(own.reached()))
          .flatMap(head -> head.addresses().keySet().stream())
          .toList();
    } catch (Fault | IOException unread) {
      run.noteSkipped("the addresses that other machines know were not asked", unread);
      return List.of();
    }
  }

  private Map<String, Instant> addresses(Map<String, Instant> remembered, Instant now) {
    Map<String, Instant> all = new HashMap<>(remembered);
    cluster
        .listOf(own)
        .forEach(member -> cluster.ownUrls(member).forEach(url -> all.put(url, now)));
    return all.entrySet().stream()
        .filter(address ->
            Duration.between(address.getValue(), now).compareTo(GracePeriods.FORMER_ADDRESS) < 0)
        .sorted(Map.Entry.<String, Instant>comparingByValue().reversed())
        .limit(MAX_ADDRESSES)
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  private void checkAnswering(List<AnsweringMember> answering) throws IOException {
    for (AnsweringMember stranger : cluster.foreignMembers()) {
      involved.add(stranger.endpoint());
      findings.add(describeForeign(stranger.endpoint(), new ClusterId(stranger.clusterId())));
    }
    for (AnsweringMember other : answering) {
      if (!other.endpoint().equals(own.endpoint()) && other.follows()) {
        compare(other);
      } else if (other.id() != own.id() && !other.follows()) {
        checkLeaderless(other);
      }
    }
    cluster.probeWithoutLogin().forEach(this::checkLeaderless);
  }

  private void checkLeaderless(AnsweringMember other) {
    Optional<String> lack =
        new LeaderlessMember(other.endpoint(), other.first(), other::call)
            .findLackOf(own::call, names(), unchecked::add);
    if (lack.isPresent()) {
      apart.add(other.id());
      involved.add(other.endpoint());
      findings.add("the cluster is split: " + lack.get());
    }
  }

  /// Asks the peer ports of silent members, and reports a member of another cluster that has a
  /// higher revision. A member with this cluster's id is ignored, because it will soon follow the
  /// leader. A port that accepts the connection and does not answer belongs to a member that is
  /// starting.
  private void checkPeerOnly(long revision) throws IOException {
    List<Endpoint> foreignMembers =
        cluster.foreignMembers().stream().map(AnsweringMember::endpoint).toList();
    List<String> unheard =
        cluster.listOf(own).stream()
            .filter(one -> cluster.answering().stream().noneMatch(it -> it.id() == one.getID()))
            .filter(one ->
                LiveCluster.endpoints(AdvertisedUrls.of(one)).noneMatch(foreignMembers::contains))
            .flatMap(one -> one.getPeerURLsList().stream())
            .toList();
    for (PeerOnlyMember peerOnly :
        PeerOnlyMember.greet(unheard, cluster.options().tls(), _ -> {})) {
      Optional<Long> later =
          peerOnly.cluster().id().value() == own.clusterId()
              ? Optional.empty()
              : peerOnly.findRevisionBeyond(revision, unchecked::add);
      if (later.isPresent()) {
        findings.add(
            describeForeign(peerOnly.port().endpoint(), peerOnly.cluster().id())
                + "; the former is at the later revision "
                + later.get()
                + ", and answers no client");
      }
    }
  }

  private String describeForeign(Endpoint endpoint, ClusterId id) {
    return "two clusters are running: %s belongs to cluster %s, and %s to cluster %s"
        .formatted(endpoint, id, own.endpoint(), new ClusterId(own.clusterId()));
  }

  private void checkStopped(StoppedMember stopped) {
    try {
      if (stopped.isAheadOf(own) && apart.add(stopped.id())) {
        findings.add(
            "the cluster is split: this machine's member %s is stopped, and has writes up to revision %d that the serving members lack, as after --force-new-cluster or a start on old or empty directories"
                .formatted(names().title(stopped.id()), stopped.revision()));
      }
    } catch (MemberFailure silent) {
      unchecked.add("this machine's stopped member was not compared: " + FailureText.of(silent));
    }
  }

  private void checkRefusals(SeenMembers seen, Set<String> addresses) {
    for (RefusedLogins.Refusal refusal :
        new RefusedLogins(cluster, own, seen, addresses).all(comparison.denying())) {
      refusal.member().ifPresent(apart::add);
      involved.add(refusal.endpoint());
      findings.add(
          "the cluster is split: %s refuses the %s that %s accepts%s"
              .formatted(
                  refusal.endpoint(),
                  refusal.words(),
                  own,
                  refusal.member().isPresent()
                      ? ""
                      : "; if it is no member, take it out of cluster.endpoints"));
    }
  }

  /// Notes the endpoints that could not be compared because of a TLS failure. Certificates may
  /// differ within a cluster, so this raises no alarm.
  private void noteDistrusted() {
    for (Endpoint endpoint : cluster.options().endpoints()) {
      cluster
          .findFailure(endpoint)
          .filter(failure -> CallWords.isDistrusted(failure) && !involved.contains(endpoint))
          .ifPresent(failure -> unchecked.add(CallWords.toldDistrusted(endpoint, failure)));
    }
  }

  private void compare(AnsweringMember other) {
    switch (comparison.compare(other)) {
      case MemberComparison.Agrees _ -> agreeing.add(other.id());
      case MemberComparison.Disagrees(String subjects) -> {
        apart.add(other.id());
        involved.add(other.endpoint());
        findings.add(
            "the cluster is split: %s and %s disagree about %s".formatted(own, other, subjects));
      }
      case MemberComparison.Undecided _ -> {}
    }
  }

  /// Keeps track of the members that an earlier run found on the other side of a split. If this run
  /// has saved that other side, the two sides swap roles.
  private void carryOver(Head earlier, Head now) {
    boolean goesOn = earlier.history().equals(now.history());
    boolean hasChangedSides =
        !goesOn
            && LiveCluster.mayBeApart(earlier, own)
            && Collections.disjoint(earlier.side(), agreeing);
    Set<Long> others = hasChangedSides ? earlier.side() : earlier.apart();
    if (goesOn || earlier.isSplit()) {
      reportStillSilent(others);
      // A member on the other side of a split raises no alarm once the backed-up side no longer
      // lists it. It is still remembered, because it may return with a quorum of its own.
      others.stream().filter(id -> !agreeing.contains(id)).forEach(apart::add);
    }
  }

  private MemberNames names() {
    return MemberNames.of(cluster.listOf(own));
  }

  private Set<Long> side() {
    return cluster.listOf(own).stream()
        .map(Member::getID)
        .filter(id -> !apart.isEmpty() && !apart.contains(id))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Keeps the alarm of a split while a member that once disagreed is listed but silent. The member
  /// has writes of its own, and may start again.
  private void reportStillSilent(Set<Long> foundApart) {
    for (Member member : cluster.listOf(own)) {
      long id = member.getID();
      if (foundApart.contains(id) && !agreeing.contains(id) && apart.add(id)) {
        findings.add(
            "the cluster is split: member %s disagreed with the others, and has not answered since"
                .formatted(names().title(id)));
      }
    }
  }

  private void reportForced(long id) {
    if (apart.add(id)) {
      findings.add(
          "the cluster is split: it is served by members that %s had removed, as by --force-new-cluster; it has not answered since, and may have writes that they lack"
              .formatted(names().title(id)));
    }
  }

  private List<Finding> problems() {
    Advice hint =
        involved.size() == 1
            ? Advice.of(
                    "keep its data directory if its writes matter. On its machine this replaces it, and its writes are left out: ")
                .runAnywhere("fireweed node join --directory ignore")
            : Advice.of(
                    "only the side of "
                        + own.endpoint()
                        + " was saved. Stop the side that you do not want, and keep its data directories; compare them with: ")
                .run(
                    "etcdctl endpoint status -w table "
                        + EtcdctlFlags.of(cluster.options(), involved));
    return findings.stream().map(text -> new Finding(Code.CLUSTER_SPLIT, text, hint)).toList();
  }
}
