package io.fireweed.server.cluster;

import io.fireweed.api.rpc.InternalRaftRequest;
import io.fireweed.api.rpc.membership.DowngradeInfoSetRequest;
import io.fireweed.format.schema.DowngradeRow;
import io.fireweed.format.schema.EtcdVersion;
import io.fireweed.server.member.Member;
import io.fireweed.server.state.RefusedCall;
import io.fireweed.storage.auth.AuthStore.Caller;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The leader's care for the cluster's version: sets the first one, raises it when all members are
/// newer, lowers it for a downgrade, and ends that when every member has become the older release.
///
/// A step that somebody else takes, every [VersionTimer#PERIOD] and when this member begins to
/// lead. It blocks until the others have answered and the change is applied.
public final class VersionMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(VersionMonitor.class);

  private final Member member;
  private final Release release;
  private final VersionSurvey survey;
  private final EtcdVersion founded;
  private final WantedVersion wanted;

  /// Every how many turns the end of a downgrade is looked for; 0 for never.
  private final long checkTurns;

  private long turnsSinceCheck;

  /// Whether a new cluster was given one more turn to start: members seldom start all at once, and
  /// until they have, nobody knows its version.
  private boolean hasWaited;

  /// @param founded what a new cluster of ours begins with
  /// @param wanted up to which version the operator wants a cluster of ours raised
  /// @param downgradeCheck between two looks for the end of a downgrade; zero for none
  public VersionMonitor(
      Member member,
      VersionSurvey survey,
      EtcdVersion founded,
      Optional<EtcdVersion> wanted,
      Duration downgradeCheck) {
    this.member = member;
    this.release = new Release(member);
    this.survey = survey;
    this.founded = founded;
    this.wanted = new WantedVersion(wanted);
    this.checkTurns =
        downgradeCheck.isZero() ? 0 : Math.max(1, downgradeCheck.dividedBy(VersionTimer.PERIOD));
  }

  /// Does what there is to do, if this member leads.
  public synchronized void look() {
    wanted.see(release.cluster(), target());
    long term = member.cluster().term();
    if (!leads()) {
      return;
    }
    VersionSurvey.Outcome others = survey.take();
    if (!leads()) {
      return;
    }
    others.ofGo().stream()
        .filter(version -> version.compareTo(Release.NEXT) >= 0)
        .forEach(VersionMonitor::tellNewer);
    Optional<EtcdVersion> cluster = release.cluster();
    if (cluster.isEmpty() && !others.isComplete() && !hasWaited) {
      hasWaited = true;
      return;
    }
    Optional<EtcdVersion> target = target();
    Optional<EtcdVersion> next =
        new ClusterVersionRule(founded, wanted.find(term)).next(cluster, target, others);
    if (next.isPresent()) {
      target.ifPresent(lower -> wanted.lowering(lower, term));
      set(cluster, next.get(), EntryForm.of(others, cluster));
    } else if (target.isPresent()
        && target.equals(cluster)
        && isCheckDue()
        && isReached(target.get(), others)) {
      wanted.finished();
      LOG.atInfo()
          .addKeyValue("cluster-version", target.get())
          .log("the cluster has been downgraded");
      propose(
          InternalRaftRequest.newBuilder()
              .setDowngradeInfoSet(DowngradeInfoSetRequest.newBuilder().setEnabled(false)));
    }
  }

  private Optional<EtcdVersion> target() {
    return release.downgrade().map(DowngradeRow::targetVersion).flatMap(EtcdVersion::find);
  }

  private boolean isCheckDue() {
    if (checkTurns == 0) {
      return false;
    }
    turnsSinceCheck = (turnsSinceCheck + 1) % checkTurns;
    return turnsSinceCheck == 0;
  }

  private static void tellNewer(EtcdVersion version) {
    LOG.atWarn()
        .addKeyValue("local-member-version", Release.SERVER)
        .addKeyValue("remote-member-version", version)
        .log("leader found higher-versioned member");
  }

  private boolean leads() {
    return member.cluster().leader() == member.id();
  }

  /// Members of ours are every release, so they are the target as soon as it is set.
  private static boolean isReached(EtcdVersion target, VersionSurvey.Outcome others) {
    return others.isComplete()
        && others.ofGo().stream()
            .allMatch(
                version -> version.major() == target.major() && version.minor() == target.minor());
  }

  private void set(Optional<EtcdVersion> from, EtcdVersion to, EntryForm form) {
    String shown = to.major() + "." + to.minor();
    LOG.atInfo()
        .addKeyValue("cluster-version", shown)
        .log(
            from.isEmpty()
                ? "setting up initial cluster version using {} API"
                : "updating cluster version using {} API",
            form.name().toLowerCase(Locale.ROOT));
    if (propose(form.clusterVersion(to))) {
      LOG.atInfo()
          .addKeyValue("from", from.map(EtcdVersion::toString).orElse("not_decided"))
          .addKeyValue("cluster-version", shown)
          .log(from.isEmpty() ? "set initial cluster version" : "cluster version is updated");
    }
  }

  /// What is not applied now is looked at again next time.
  private boolean propose(InternalRaftRequest.Builder request) {
    try {
      var _ = member.propose(request, Caller.NOBODY).join();
      return true;
    } catch (CompletionException | RefusedCall notNow) {
      LOG.atWarn()
          .addKeyValue("error", notNow.getMessage())
          .log("failed to update cluster version");
      return false;
    }
  }
}
