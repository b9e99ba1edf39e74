package io.fireweed.server.cluster;

import io.fireweed.api.rpc.InternalRaftRequest;
import io.fireweed.format.schema.EtcdVersion;
import io.fireweed.server.member.Member;
import io.fireweed.server.state.RefusedCall;
import io.fireweed.storage.auth.AuthStore.Caller;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The leader's care for the cluster's version: sets the first one, raises it when all members are
/// newer, and lowers it for a downgrade. A downgrade is over when every member is the older
/// release, so it is never a leader of ours that ends it.
///
/// A step that somebody else takes, every [VersionTimer#PERIOD] and when this member begins to
/// lead. It blocks until the others have answered and the change is applied.
public final class VersionMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(VersionMonitor.class);

  private final Member member;
  private final Release release;
  private final VersionSurvey survey;
  private final EtcdVersion founded;
  private final Optional<EtcdVersion> wanted;

  /// Whether a new cluster was given one more turn to start: members seldom start all at once, and
  /// until they have, nobody knows its version.
  private boolean hasWaited;

  /// @param founded what a new cluster of ours begins with
  /// @param wanted up to which version the operator wants a cluster of ours raised
  public VersionMonitor(
      Member member, VersionSurvey survey, EtcdVersion founded, Optional<EtcdVersion> wanted) {
    this.member = member;
    this.release = new Release(member);
    this.survey = survey;
    this.founded = founded;
    this.wanted = wanted;
  }

  /// Does what there is to do, if this member leads.
  public synchronized void look() {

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
    new ClusterVersionRule(founded, wanted.or(this::afterDowngrade))
        .next(cluster, release.downgradeTarget(), others)
        .ifPresent(next -> set(cluster, next, EntryForm.of(others, cluster)));
  }

  /// {@return our own release, if the cluster was ever being downgraded} Whoever cancels a
  /// downgrade or returns from one expects that, and knows the way down.
  private Optional<EtcdVersion> afterDowngrade() {
    return member
        .state()
        .look(tables -> tables.members().downgrade())
        .map(_ -> new EtcdVersion(Release.SERVER.major(), Release.SERVER.minor(), 0));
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
