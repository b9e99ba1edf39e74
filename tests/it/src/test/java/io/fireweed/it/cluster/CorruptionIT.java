package io.fireweed.it.cluster;

import static io.fireweed.it.cluster.Kind.GO_3_5;
import static io.fireweed.it.cluster.Kind.OURS;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.AlarmMember;
import io.fireweed.api.rpc.AlarmRequest;
import io.fireweed.api.rpc.AlarmType;
import io.fireweed.api.rpc.MaintenanceGrpc;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.ReleaseCases;
import io.fireweed.it.served.Client;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// One letter of a value is changed in one member's db, and each of the checks finds it.
@Tag("cluster")
@Tag("release")
class CorruptionIT {
  private static final String WRITTEN = "a value as it was written";
  private static final String ALTERED = "a value as it was wrItten";
  private static final String UNCHECKED = "--experimental-initial-corrupt-check=false";

  /// The member of an alarm without a majority, and of every alarm of etcd 3.5.
  private static final long NOBODY = 0;

  @TempDir Path temporary;

  /// {@return who leads, and last who is damaged: the leader itself, if it stands alone}
  static List<List<Kind>> roles() {
    return List.of(
        List.of(OURS),
        List.of(OURS, GO_3_5),
        List.of(GO_3_5, OURS),
        List.of(OURS, OURS),
        List.of(GO_3_5));
  }

  @ParameterizedTest
  @MethodSource("roles")
  @ReleaseCases(4)
  void everyCheckFindsAnAlteredValue(List<Kind> roles) throws IOException {

    List<Kind> kinds = new ArrayList<>(roles);
    while (kinds.size() < 3) {
      kinds.add(roles.contains(OURS) ? GO_3_5 : OURS);
    }
    // Etcd 3.5 asks only those at its start whom its last snapshot lists.
    try (Cluster cluster = Cluster.found(temporary, kinds, "--snapshot-count=5")) {
      Member leader = cluster.members().getFirst();
      Member damaged = cluster.members().get(roles.size() - 1);
      long named =
          leader.kind() == OURS ? Long.parseUnsignedLong(cluster.idOf(damaged), 16) : NOBODY;
      cluster.insist("put", "key", WRITTEN);
      cluster.fill("later/", 3);
      long revision = cluster.agree();

      damaged.stop();
      alter(damaged.directory().resolve("member/snap/db"));
      isRefusedAtStart(cluster, damaged);
      if (damaged != leader) {
        damaged.start(cluster.present(), "existing", UNCHECKED);
        cluster.awaitReady();
        leader.stop();
      }

      // No other member checks, so an alarm is this one's.
      leader.start(
          cluster.present(),
          "existing",
          UNCHECKED,
          "--experimental-compact-hash-check-enabled",
          "--experimental-compact-hash-check-time=300ms");
      cluster.awaitReady();
      Eventually.within(
          Member.PATIENCE,
          leader::lastWords,
          () -> {
            var run = cluster.etcdctl("compact", Long.toString(revision - 1));
            return run.exitCode() == 0
                || run.err().contains("compacted")
                || run.err().contains("corrupt");
          });
      awaitAlarm(cluster, leader, named);

      leader.stop();
      Eventually.within(
          Member.PATIENCE,
          () -> "no alarm",
          () ->
              cluster.members().getLast().running().etcdctl("alarm", "disarm").exitCode() == 0
                  && accused(cluster).isEmpty());
      leader.start(
          cluster.present(), "existing", UNCHECKED, "--experimental-corrupt-check-time=300ms");
      cluster.awaitReady();
      awaitAlarm(cluster, leader, named);
    }
  }

  @Test
  void byDefaultTheDamagedMemberEndsAndTheHealthyOnesStart() throws IOException {
    try (Cluster cluster = Cluster.found(temporary, List.of(OURS, OURS, GO_3_5))) {
      Member damaged = cluster.members().getFirst();
      Member healthy = cluster.members().get(1);
      cluster.insist("put", "key", WRITTEN);
      cluster.agree();
      damaged.stop();
      alter(damaged.directory().resolve("member/snap/db"));
      damaged.restart();
      awaitRefusal(damaged);

      damaged.start(cluster.present(), "existing", UNCHECKED);
      cluster.awaitReady();
      healthy.stop();
      healthy.restart();
      awaitLogged(healthy, "initial corruption checking passed");
      healthy.awaitReady();

      // After a power cut, the damaged member is the first to come back.
      cluster.members().forEach(Member::kill);
      damaged.restart();
      Eventually.within(Member.PATIENCE, damaged::lastWords, () -> damaged.status().hasHeader());
      cluster.members().stream().skip(1).forEach(Member::restart);
      awaitRefusal(damaged);
      healthy.awaitReady();
      assertThat(healthy.running().etcdctl("get", "key").out()).contains(WRITTEN);
    }
  }

  private static void awaitRefusal(Member damaged) {
    Eventually.within(Member.PATIENCE, damaged::lastWords, () -> !damaged.isRunning());
    assertThat(damaged.running().exitCode()).isNotZero();
    assertThat(damaged.running().logText()).contains("found data inconsistency with peers");
  }

  private static void awaitLogged(Member member, String text) {
    Eventually.within(
        Member.PATIENCE, member::lastWords, () -> member.running().logText().contains(text));
  }

  private static void alter(Path db) throws IOException {
    String bytes = Files.readString(db, StandardCharsets.ISO_8859_1);
    assertThat(bytes.indexOf(WRITTEN)).as("offset of the value in %s", db).isPositive();
    Files.writeString(db, bytes.replace(WRITTEN, ALTERED), StandardCharsets.ISO_8859_1);
  }

  /// Others that answer too late prove nothing; then it is started once more.
  private static void isRefusedAtStart(Cluster cluster, Member damaged) {
    Eventually.within(
        Member.PATIENCE,
        damaged::lastWords,
        () -> {
          damaged.start(cluster.present(), "existing", "--experimental-initial-corrupt-check");
          Eventually.within(
              Member.PATIENCE,
              damaged::lastWords,
              () -> !damaged.isRunning() || damaged.status().hasHeader());
          return !damaged.isRunning();
        });
    awaitRefusal(damaged);
  }

  private static void awaitAlarm(Cluster cluster, Member leader, long named) {
    Member witness = cluster.members().getLast();
    Eventually.within(
        Member.PATIENCE,
        leader::lastWords,
        () -> {
          Member present = cluster.awaitLeader();
          if (present != leader) {
            String id = Long.toHexString(leader.status().getHeader().getMemberId());
            var _ = present.running().etcdctl("move-leader", id);
          }
          List<Long> accused = accused(cluster);
          assertThat(accused).isSubsetOf(named, NOBODY);
          return accused.contains(named);
        });
    Eventually.within(
        Member.PATIENCE,
        witness::lastWords,
        () -> witness.running().etcdctl("put", "a", "b").err().contains("corrupt cluster"));
  }

  private static List<Long> accused(Cluster cluster) {
    try (Client client = cluster.members().getLast().connect()) {
      return client
          .call(MaintenanceGrpc.getAlarmMethod(), AlarmRequest.getDefaultInstance())
          .getAlarmsList()
          .stream()
          .filter(alarm -> alarm.getAlarm() == AlarmType.CORRUPT)
          .map(AlarmMember::getMemberID)
          .toList();
    }
  }
}
