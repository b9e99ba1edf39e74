package io.fireweed.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `--force-new-cluster` is for a last survivor: while others run it would end them, and with them
/// what they acknowledged without this member.
@Tag("cluster")
@Tag("release")
class ForcedClusterIT {
  @TempDir Path temporary;

  @Test
  void nobodyLeavesAClusterThatStillRuns() {
    try (Cluster cluster = Cluster.found(temporary, List.of(Kind.OURS, Kind.OURS, Kind.OURS))) {
      Member forced = cluster.members().getFirst();
      cluster.fill("before", 10);
      forced.stop();
      cluster.fill("without", 10);

      forced.start(cluster.present(), "new", "--force-new-cluster");
      cluster.awaitEnd(forced);
      assertThat(forced.lastWords()).contains("members of its cluster still run at");

      forced.restart();
      assertThat(cluster.agree()).isGreaterThan(20);
    }
  }

  @Test
  void aLearnerThatIsLeftBecomesTheClustersOnlyVoter() {
    try (Cluster cluster = Cluster.found(temporary, List.of(Kind.OURS))) {
      cluster.fill("k", 100);
      Member learner = cluster.place(Kind.OURS);
      cluster.insist(
          "member", "add", learner.name(), "--learner", "--peer-urls=" + learner.place().peerUrl());
      learner.start(cluster.present(), "existing");
      Member voter = cluster.members().getFirst();
      long applied = voter.status().getRaftAppliedIndex();
      Eventually.within(
          Member.PATIENCE,
          () -> "the learner has entry " + applied + "\n" + learner.lastWords(),
          () -> learner.status().getRaftAppliedIndex() >= applied);
      cluster.forget(voter);
      learner.stop();

      learner.start(cluster.present(), "new", "--force-new-cluster");
      learner.awaitReady();
      assertThat(learner.running().logText())
          .contains(
              "one log of 2 proves nothing", " DIR_OF_", "does not prove that they have stopped");
      cluster.fill("after", 10);
      assertThat(cluster.agree()).isGreaterThanOrEqualTo(1 + 100 + 10);
    }
  }

  @Test
  void whoWasRemovedIsToldSo() {
    try (Cluster cluster = Cluster.found(temporary, List.of(Kind.OURS, Kind.OURS))) {
      cluster.fill("k", 10);
      Member removed = cluster.awaitLeader(); // A follower may end before its log knows why.
      cluster.insist("member", "remove", cluster.idOf(removed));
      cluster.awaitEnd(removed);

      removed.start(cluster.present(), "new", "--force-new-cluster");
      cluster.awaitEnd(removed);
      assertThat(removed.lastWords()).contains("was removed from its cluster", "fireweed salvage");
    }
  }
}
