package io.fireweed.restore.plan;

import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.object.Label;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.peers.InitialCluster;
import io.fireweed.format.peers.NewCluster;
import io.fireweed.format.wire.Bytes;
import io.fireweed.restore.locks.DroppedLocks;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// What a plan is about.
///
/// @param id random; the token of the new cluster
/// @param number counts the plans of a cluster, whatever clocks do
/// @param history of the repository, which is brought back
/// @param scope which other histories count beside that one
/// @param rewind the point to go back to; nothing for the newest that anybody has
/// @param oldClusters the ids of those that must not run again
/// @param oldVoters of which no quorum may live
/// @param oldLearners their names; they have no vote, but a disk
/// @param learnerUrls where clients reach those
/// @param founder who starts alone; nothing if all start together
/// @param sawRestores nothing if the plan does not tell
public record PlanDefinition(
    String id,
    String cluster,
    long number,
    Instant time,
    String history,
    Scope scope,
    Optional<Rewind> rewind,
    List<Long> oldClusters,
    List<Peer> oldVoters,
    List<String> oldLearners,
    List<String> learnerUrls,
    List<Peer> members,
    Choice choice,
    Optional<String> founder,
    Optional<SeenRestores> sawRestores) {
  private static final String FORMER = "@old";
  private static final String AS_THEY_WERE = "as-they-were";
  private static final String WHOLE_CLUSTER = "whole-cluster";

  /// Which backups the newest point is built from.
  public enum Scope {
    /// Those that `--history` selects. The operator has named a history, or 0.3.0 or an earlier
    /// release has opened the plan.
    NAMED_HISTORY,
    /// Those that `@latest` uses, as long as they are of the cluster of the plan's history.
    WHOLE_CLUSTER
  }

  /// Where the members come from.
  public enum Choice {
    /// The operator has named them.
    GIVEN,
    /// They are the old voters, whoever those turn out to be.
    AS_THEY_WERE
  }

  public PlanDefinition {
    learnerUrls = List.copyOf(learnerUrls);
    oldClusters = List.copyOf(oldClusters);
    oldVoters = List.copyOf(oldVoters);
    oldLearners = List.copyOf(oldLearners);
    members = List.copyOf(members);
  }

  static PlanDefinition of(Label label) {
    if (!label.text("plan").matches("[0-9a-f]{16}")
        || !label.all("old-cluster").stream().allMatch(id -> id.matches("[0-9a-f]{1,16}"))) {
      throw new CorruptException(
          "a recovery plan is damaged: an id is not hexadecimal in plan "
              + Bytes.ofUtf8(label.text("plan")));
    }
    return new PlanDefinition(
        label.text("plan"),
        label.text("cluster"),
        label.number("number"),
        label.time("opened"),
        label.text("history"),
        label.all("scope").contains(WHOLE_CLUSTER) ? Scope.WHOLE_CLUSTER : Scope.NAMED_HISTORY,
        Rewind.find(label),
        label.all("old-cluster").stream().map(id -> Long.parseUnsignedLong(id, 16)).toList(),
        label.all("old").stream().map(Peer::parse).toList(),
        label.all("learner"),
        label.all("learner-url"),
        label.all("member").stream().map(Peer::parse).toList(),
        label.all("members").contains(AS_THEY_WERE) ? Choice.AS_THEY_WERE : Choice.GIVEN,
        label.find("founder"),
        SeenRestores.find(label));
  }

  Label label() {
    return terms()
        .withAll("scope", scope == Scope.WHOLE_CLUSTER ? List.of(WHOLE_CLUSTER) : List.of())
        .withAll(SeenRestores.FIELD, sawRestores.map(SeenRestores::text).stream().toList());
  }

  /// {@return the part of which machines compare a digest, whatever their releases}
  Label terms() {
    Label start =
        Plan.blank()
            .with("plan", id)
            .with("cluster", cluster)
            .with("number", number)
            .with("opened", time)
            .with("history", history);
    return rewind
        .map(one -> one.into(start))
        .orElse(start)
        .withAll("old-cluster", oldClusters.stream().map(Long::toHexString).toList())
        .withAll("old", oldVoters.stream().map(Peer::text).toList())
        .withAll("learner", oldLearners)
        .withAll("learner-url", learnerUrls)
        .withAll("members", choice == Choice.GIVEN ? List.of() : List.of(AS_THEY_WERE))
        .withAll("member", members.stream().map(Peer::text).toList())
        .withAll("founder", founder.stream().toList());
  }

  /// {@return the history to name when the plan's point is read; nothing to read it as `@latest`}
  public Optional<String> findHistoryToName(ClusterGenerations generations) throws IOException {
    return scope == Scope.WHOLE_CLUSTER
        ? generations.unlessOfTheOnlyCluster(history)
        : Optional.of(history);
  }

  /// {@return a warning if the plan restores an imported snapshot, and so lacks the id of the old
  /// cluster}
  public Optional<String> findUnguarded() {
    return oldClusters.stream().anyMatch(cluster -> HistoryRecord.isImport(history, cluster))
        ? Optional.of(
            "the backup is an imported snapshot, which has no cluster id, so the guard cannot block the old cluster; make sure that its members never start again"
                + (oldVoters.isEmpty()
                    ? ""
                    : ". Their addresses are probed only during the recovery: "
                        + String.join(", ", Peer.peerUrls(oldVoters))))
        : Optional.empty();
  }

  /// {@return the revision to go back to}
  public Optional<Long> at() {
    return rewind.map(Rewind::revision);
  }

  /// {@return the keys that are left out of the earlier point, if the operator has asked for that}
  public Optional<DroppedLocks> findDroppedLocks() {
    return rewind.flatMap(Rewind::dropped);
  }

  /// {@return this plan for an earlier point, without some of its keys}
  public PlanDefinition dropping(DroppedLocks locks) {
    return new PlanDefinition(
        id,
        cluster,
        number,
        time,
        history,
        scope,
        Optional.of(rewind.orElseThrow().dropping(locks)),
        oldClusters,
        oldVoters,
        oldLearners,
        learnerUrls,
        members,
        choice,
        founder,
        sawRestores);
  }

  /// {@return this with the voters that the cluster had after its last backup}
  public PlanDefinition withVoters(List<Peer> voters) {
    List<String> names = Peer.names(voters);
    boolean follows = choice == Choice.AS_THEY_WERE && names.containsAll(founder.stream().toList());
    return new PlanDefinition(
        id,
        cluster,
        number,
        time,
        history,
        scope,
        rewind,
        oldClusters,
        voters,
        oldLearners.stream().filter(name -> !names.contains(name)).toList(),
        learnerUrls,
        follows ? Peer.toBeMade(voters) : members,
        choice,
        founder,
        sawRestores);
  }

  /// {@return the old learners, with their client URLs and without ids} A plan does not say which
  /// URL is whose, so each gets all URLs unless each has exactly one.
  public List<Peer> learners() {
    boolean hasOneEach = oldLearners.size() == learnerUrls.size();
    return IntStream.range(0, oldLearners.size())
        .mapToObj(
            i ->
                new Peer(
                    oldLearners.get(i),
                    0,
                    List.of(),
                    hasOneEach ? List.of(learnerUrls.get(i)) : learnerUrls))
        .toList();
  }

  public Optional<Peer> findVoter(String name) {
    return oldVoters.stream().filter(voter -> voter.name().equals(name)).findFirst();
  }

  public Optional<Peer> findMember(String name) {
    return members.stream().filter(member -> member.name().equals(name)).findFirst();
  }

  /// {@return those of a disk's voters whose name it lacks, or has only at other peer URLs}
  ///
  /// One that is already where the plan is to put it counts too: its old machine cannot speak for
  /// it.
  public List<Peer> unknown(List<Peer> voters) {
    List<String> placed =
        Peer.names(
            oldVoters.stream()
                .filter(
                    known ->
                        voters.stream()
                            .anyMatch(
                                voter ->
                                    voter.name().equals(known.name())
                                        && voter.peerUrls().equals(known.peerUrls())))
                .toList());
    return voters.stream().filter(voter -> !placed.contains(voter.name())).toList();
  }

  /// {@return the names that get other peer URLs}
  public List<String> moved() {
    List<String> moved = new ArrayList<>();
    for (Peer voter : oldVoters) {
      for (Peer member : members) {
        if (member.name().equals(voter.name()) && !member.peerUrls().equals(voter.peerUrls())) {
          moved.add(voter.name());
        }
      }
    }
    return moved;
  }

  /// {@return what the machine is called from which a name moves away}
  public static String formerName(String name) {
    return name + FORMER;
  }

  /// {@return the member's name in what a machine is called}
  public static String memberOf(String nameInPlan) {
    return nameInPlan.endsWith(FORMER)
        ? nameInPlan.substring(0, nameInPlan.length() - FORMER.length())
        : nameInPlan;
  }

  /// {@return what the machines are called: those of the old members and of the new}
  public List<String> names() {
    SortedSet<String> names = new TreeSet<>(oldLearners);
    members.forEach(member -> names.add(member.name()));
    oldVoters.forEach(voter -> names.add(voter.name()));
    moved().forEach(name -> names.add(formerName(name)));
    return List.copyOf(names);
  }

  /// {@return the cluster that some of the members make} Its token is this plan's id.
  public NewCluster clusterOf(List<String> names) {
    return NewCluster.of(
        InitialCluster.parse(
            members.stream()
                .filter(member -> names.contains(member.name()))
                .flatMap(member -> member.peerUrls().stream().map(url -> member.name() + "=" + url))
                .collect(Collectors.joining(","))),
        id);
  }
}
