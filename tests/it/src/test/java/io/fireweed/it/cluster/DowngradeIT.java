package io.fireweed.it.cluster;

import static io.fireweed.it.cluster.Kind.GO_3_5;
import static io.fireweed.it.cluster.Kind.GO_3_6;
import static io.fireweed.it.cluster.Kind.GO_3_7;
import static io.fireweed.it.cluster.Kind.OURS;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.ReleaseCases;
import io.fireweed.it.conformance.ProxyProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A cluster that began at 3.7 goes down to an older release, and comes back.
@Tag("cluster")
@Tag("release")
class DowngradeIT {
  @TempDir Path temporary;

  @ParameterizedTest
  @EnumSource(names = {"OURS", "GO_3_7"})
  @ReleaseCases(1)
  void aDowngradeEndsWithTheLastMemberAndAReturnRaisesTheVersion(Kind kind) {
    GO_3_6.programs();
    try (Cluster cluster = Cluster.found(temporary, List.of(kind, kind, kind))) {
      Member last = cluster.members().getLast();
      cluster.fill("k", 20);
      lower(cluster, "3.6");
      replace(cluster, cluster.members().subList(0, 2), GO_3_6);
      cluster.makeLeader(last);
      assertThat(ProxyProcess.curl(last.place().peerUrl() + "/version").out())
          .contains("\"etcdserver\":\"3.7.");
      assertThat(last.status().getDowngradeInfo().getEnabled()).isTrue();
      replace(cluster, List.of(last), GO_3_6);
      await(last, () -> !last.status().getDowngradeInfo().getEnabled());
      replace(cluster, cluster.members(), kind);
      cluster.members().forEach(member -> awaitStorage(member, "3.7.0"));
      cluster.agree();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"OURS", "GO_3_7"})
  @ReleaseCases(1)
  void aCancelledDowngradeIsTakenBackByAnyLeader(Kind kind) {
    try (Cluster cluster = Cluster.found(temporary, List.of(kind))) {
      Member member = cluster.members().getFirst();
      cluster.insist("downgrade", "validate", "3.6");
      assertThat(member.status().getDowngradeInfo().getEnabled()).isFalse();
      assertThat(cluster.etcdctl("downgrade", "validate", "3.5").err())
          .contains("invalid downgrade target");
      lower(cluster, "3.6");
      replace(cluster, List.of(member), kind);
      assertThat(member.status().getDowngradeInfo().getEnabled()).isTrue();
      cluster.etcdctl("downgrade", "cancel").requireSuccess();
      assertThat(member.status().getDowngradeInfo().getEnabled()).isFalse();
      awaitStorage(member, "3.7.0");
    }
  }

  /// Upstream's members would have to be replaced by 3.6 between the two steps.
  @Test
  @Tag("soak")
  void membersOfOursGoDownTwoReleasesWithoutTheOneBetween() {
    GO_3_5.programs();
    try (Cluster cluster = Cluster.found(temporary, List.of(OURS, OURS, OURS))) {
      cluster.fill("k", 50);
      lower(cluster, "3.6");
      lower(cluster, "3.5");
      assertThat(cluster.etcdctl("downgrade", "enable", "3.4").err())
          .contains("invalid downgrade target");
      List<Member> ours = List.copyOf(cluster.members());
      long revision = cluster.agree();
      replace(cluster, ours.subList(0, 1), GO_3_5);
      // Etcd 3.5 does not join while a downgrade is under way; its first member holds the version.
      await(ours.getLast(), () -> downgradeAt(ours.getLast(), "cancel").exitCode() == 0);
      cluster.join(GO_3_5);
      for (Member member : ours.subList(1, 3)) {
        member.kill();
        member.become(GO_3_5);
        member.restart();
        assertThat(cluster.agree()).isEqualTo(revision);
      }
    }
  }

  @Test
  @Tag("soak")
  void aSecondStepIsRefusedBesideAnUpstreamMemberThatHasNotMadeTheFirst() {
    try (Cluster cluster = Cluster.found(temporary, List.of(OURS, GO_3_7))) {
      lower(cluster, "3.6");
      assertThat(downgradeAt(cluster.members().getFirst(), "enable", "3.5").err())
          .contains("in progress");
    }
  }

  private static void lower(Cluster cluster, String target) {
    String ready = "The server is ready to downgrade\",\"target-version\":\"" + target;
    cluster.insist("downgrade", "validate", target);
    cluster.etcdctl("downgrade", "enable", target).requireSuccess();
    for (Member member : cluster.members()) {
      await(member, () -> member.running().logText().contains(ready));
      // A db of 3.5 records no storage version.
      awaitStorage(member, target.equals("3.5") ? "" : target + ".0");
    }
  }

  /// Runs `etcdctl downgrade`, which the etcdctl of 3.5 lacks.
  private static ProgramRun downgradeAt(Member member, String... words) {
    Stream<String> first = Stream.of("--endpoints=" + member.place().clientUrl(), "downgrade");
    return OURS.programs().etcdctl(Stream.concat(first, Stream.of(words)).toList());
  }

  private static void replace(Cluster cluster, List<Member> members, Kind kind) {
    for (Member member : members) {
      member.stop();
      member.become(kind);
      member.restart();
    }
    cluster.awaitReady();
  }

  private static void awaitStorage(Member member, String version) {
    await(member, () -> member.status().getStorageVersion().equals(version));
  }

  private static void await(Member member, Eventually.Condition condition) {
    Eventually.within(Member.PATIENCE, member::lastWords, condition);
  }
}
