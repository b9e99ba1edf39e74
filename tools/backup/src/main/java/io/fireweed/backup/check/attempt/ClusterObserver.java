package io.fireweed.backup.check.attempt;

import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.rows.ClusterMetadata;
import io.fireweed.archive.rows.LeaseTable;
import io.fireweed.backup.connect.AnsweringMember;
import io.fireweed.backup.connect.AuthState;
import io.fireweed.backup.connect.LinearizableRead;
import io.fireweed.backup.connect.LiveCluster;
import io.fireweed.backup.connect.MemberFailure;
import io.fireweed.backup.connect.MetadataQuery;
import io.fireweed.backup.save.write.BaseFreshness;
import io.fireweed.backup.state.run.AgentWatch;
import io.fireweed.backup.state.run.HistoryDecision;
import io.fireweed.backup.state.run.LeaseTtls;
import io.fireweed.backup.state.run.ObservedCluster;
import io.fireweed.backup.state.run.RunState;
import io.fireweed.host.Progress;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Reads a cluster from one member at the beginning of an attempt, and checks what it has read
/// against this machine's head.
public final class ClusterObserver {
  private final RunState run;
  private final LiveCluster cluster;
  private final AnsweringMember member;

  private ClusterObserver(RunState run, LiveCluster cluster, AnsweringMember member) {
    this.run = run;
    this.cluster = cluster;
    this.member = member;
  }

  /// Reads the cluster's revision, leases, members, alarms and users. No keys are compared yet.
  ///
  /// @throws MemberFailure if the member does not answer, or if it contradicts the backups and
  ///   another member is to be tried
  public static ObservedCluster observe(RunState run, LiveCluster cluster, AnsweringMember member)
      throws IOException {
    return new ClusterObserver(run, cluster, member).observe();
  }

  private ObservedCluster observe() throws IOException {
    Optional<Head> head = run.writer().findHead();
    AgentWatch watch = AgentWatch.attach(run, member);
    ObservedCluster.FirstRead first = readAndCheck(head);
    // The metadata of another cluster says nothing about this cluster's leases and members.
    Optional<ClusterMetadata> former =
        first.decision().continuesHead()
            ? ObservedCluster.findKeptMetadata(run.workspace())
            : Optional.empty();
    LeaseTtls leases =
        LeaseTtls.list(
            cluster,
            first.now(),
            former.map(ClusterMetadata::leases).orElse(LeaseTable.EMPTY),
            run.workspace());
    ClusterMetadata metadata = MetadataQuery.take(cluster, first.now(), former);
    ObservedCluster.Accounts accounts = readAccounts(head, metadata);
    ObservedCluster observed =
        new ObservedCluster(
            run,
            cluster,
            first,
            watch,
            leases,
            metadata,
            former.map(ClusterMetadata::members).orElse(List.of()),
            accounts,
            countObservation());
    new AttemptCheck(run, observed).checkAuthRevision();
    head.flatMap(Head::findPassedBy)
        .ifPresent(name ->
            first
                .decision()
                .beginNewHistory(
                    "its history had gone on to revision "
                        + name.to()
                        + " without this work directory"));
    return observed;
  }

  /// Makes the linearizable read, and gives the member up at once if that read contradicts the
  /// backups or the other members.
  private ObservedCluster.FirstRead readAndCheck(Optional<Head> head) throws IOException {
    // The ticks are looked at before the read, so that a cluster which goes on is not behind them.
    long lastTickRevision =
        head.flatMap(last -> run.ticks().findBeyond(last, Long.MAX_VALUE))
            .map(ObjectName::to)
            .orElse(0L);
    LinearizableRead now = LinearizableRead.take(member, run.clock());
    boolean isNewTerm = !ObservedCluster.isKeptTerm(run.workspace(), now);
    Optional<String> newHistoryCause =
        head.isPresent()
            ? new FirstReadCheck(run, cluster, now, head.get(), lastTickRevision).findDifference()
            : Optional.of("it was this machine's first backup");
    if (cluster.wasBeyond(now.revision())) {
      run.distrust(cluster, member, member + " lacks revisions that the others have");
    } else if (newHistoryCause.isPresent()
        && head.filter(last -> last.clusterId() == member.clusterId()).isPresent()) {
      // Another cluster id needs no second opinion, because a quorum with that id has served the
      // read.
      run.distrust(cluster, member, newHistoryCause.get() + " at " + member);
    }
    return new ObservedCluster.FirstRead(
        head, now, isNewTerm, new HistoryDecision(run, cluster, member, newHistoryCause));
  }

  private ObservedCluster.Accounts readAccounts(Optional<Head> head, ClusterMetadata metadata)
      throws IOException {
    boolean hasAuthStatus =
        AuthState.mayAskStatus(
            cluster, member, metadata, () -> head.isPresent() ? head : findNewestHead());
    Supplier<String> query =
        () ->
            hasAuthStatus
                ? AuthState.fromStatus(member)
                : AuthState.fromLists(cluster, member, run.keys());
    String accounts = query.get();
    // The metrics are read to notice changed passwords, so they are skipped for a cluster without
    // users. Its first user will show in the list of users.
    Optional<Long> counted =
        head.flatMap(Head::findBaseUsers)
            .filter(users -> users.areBeyond(0))
            .flatMap(_ -> AuthState.findRevisionInMetrics(accounts, cluster, member));
    return new ObservedCluster.Accounts(
        BaseFreshness.of(accounts, counted, member, run.keys(), metadata), query);
  }

  /// {@return the head of the machine that has backed up the cluster most recently}
  private Optional<Head> findNewestHead() throws IOException {
    return run.readCatalog().folders().stream()
        .flatMap(folder -> folder.head().stream())
        .max(Comparator.comparing(Head::reached));
  }

  private int countObservation() {
    int ordinal = run.countObservation();
    if (run.findAgentState().isPresent()) {
      run.progress().update("reading the cluster", ordinal, 0, Progress.Unit.ITEMS);
    }
    return ordinal;
  }
}
