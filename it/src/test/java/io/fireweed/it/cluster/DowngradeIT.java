package io.fireweed.it.cluster;

import static io.fireweed.it.cluster.Kind.GO_3_5;
import static io.fireweed.it.cluster.Kind.OURS;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.Slow;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A cluster that began at 3.7 goes down release by release, until Go's 3.5 takes its directories.
@Slow
class DowngradeIT {
  @TempDir Path temporary;

  @Test
  void theOlderReleaseStartsWhereMembersSaidThatTheyAreReady() {
    GO_3_5.programs();
    try (Cluster cluster = Cluster.found(temporary, List.of(OURS, OURS, OURS))) {
      cluster.fill("k", 50);
      for (String target : List.of("3.6", "3.5")) {
        String ready = "The server is ready to downgrade\",\"target-version\":\"" + target;
        cluster.insist("downgrade", "validate", target);
        cluster.etcdctl("downgrade", "enable", target).requireSuccess();
        for (Member member : cluster.members()) {
          Eventually.within(
              Member.PATIENCE, member::lastWords, () -> member.running().logText().contains(ready));
        }
      }
      assertThat(cluster.etcdctl("downgrade", "enable", "3.4").err())
          .contains("invalid downgrade target");
      // Etcd 3.5 does not join while a downgrade is under way.
      Member first = cluster.members().getFirst();
      Eventually.within(
          Member.PATIENCE, first::lastWords, () -> !first.status().getDowngradeInfo().getEnabled());
      List<Member> ours = List.copyOf(cluster.members());
      cluster.join(GO_3_5);
      long revision = cluster.agree();
      for (Member member : ours) {
        member.kill();
        member.become(GO_3_5);
        member.restart();
        assertThat(cluster.agree()).isEqualTo(revision);
      }
    }
  }

  @Test
  void aCancelledDowngradeIsTakenBack() {
    try (Cluster cluster = Cluster.found(temporary, List.of(OURS), "--downgrade-check-time=1h")) {
      Member member = cluster.members().getFirst();
      cluster.insist("downgrade", "validate", "3.6");
      assertThat(member.status().getDowngradeInfo().getEnabled()).isFalse();
      assertThat(cluster.etcdctl("downgrade", "validate", "3.5").err())
          .contains("invalid downgrade target");

      cluster.etcdctl("downgrade", "enable", "3.6").requireSuccess();
      awaitStorage(member, "3.6.0");
      assertThat(cluster.etcdctl("downgrade", "validate", "3.5").err()).contains("in progress");

      cluster.etcdctl("downgrade", "cancel").requireSuccess();
      assertThat(member.status().getDowngradeInfo().getEnabled()).isFalse();
      awaitStorage(member, "3.7.0");
    }
  }

  @Test
  void theFlagRaisesTheVersionAgainAfterADowngrade() {
    try (Cluster cluster = Cluster.found(temporary, List.of(OURS, OURS, OURS))) {
      Member first = cluster.members().getFirst();
      cluster.insist("downgrade", "validate", "3.6");
      cluster.etcdctl("downgrade", "enable", "3.6").requireSuccess();
      awaitStorage(first, "3.6.0");
      Eventually.within(
          Member.PATIENCE, first::lastWords, () -> !first.status().getDowngradeInfo().getEnabled());
      for (Member member : cluster.members()) {
        member.kill();
        member.start(cluster.present(), "existing", "--fireweed-cluster-version=3.7");
        member.awaitReady();
      }
      cluster.members().forEach(member -> awaitStorage(member, "3.7.0"));
    }
  }

  private static void awaitStorage(Member member, String version) {
    Eventually.within(
        Member.PATIENCE,
        member::lastWords,
        () -> member.status().getStorageVersion().equals(version));
  }
}
