package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.AlarmRequest;
import io.fireweed.api.rpc.AlarmType;
import io.fireweed.archive.object.Keys;
import io.fireweed.cli.fireweed.BackedUp.Due;
import io.fireweed.client.Rpc;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.Eventually;
import io.fireweed.kubernetes.value.StoredValue;
import io.fireweed.testkit.page.Told;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// What the page is told is what the cluster had, and what the command line says of it.
@Tag("undo")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class PageServerIT extends BackupScene {
  @Test
  void everyMomentHasTheKeysAndTheWorthThatARestoreWouldGive() throws IOException {
    repo.encrypted(Keys.newPair());
    RecordedCluster etcd = start("3.4", ClusterPlan.of(3), "three").write(2);
    repo.save(etcd, "a", Due.WITNESS);
    repo.save(etcd.write(4), "a", Due.WITNESS);
    repo.save(etcd.write(3), "a");
    repo.save(etcd.write(2).compact(etcd.revision() - 1), "a", Due.BASE);
    repo.save(etcd.write(3), "a", Due.WITNESS);
    repo.save(etcd.write(2), "a");
    List<Long> revisions =
        new ArrayList<>(LongStream.rangeClosed(1, etcd.revision()).boxed().toList());
    Collections.shuffle(revisions, new Random(1));
    Set<String> worths = new HashSet<>();
    try (Visitor visitor = new Visitor(repo)) {
      for (long revision : revisions) {
        String at = "rev:" + revision;
        assertThat(
                visitor.walk(at, "keys:").stream()
                    .map(key -> row(visitor.ask("value", "at", at, "key", key))))
            .containsExactlyElementsOf(etcd.at(revision));
        String worth = visitor.ask("moment", "at", at).text("worth");
        worths.add(worth);
        if (worth.equals("proven")) {
          assertThat(repo.run("verify", at, "-w", "json").requireExit(0).out())
              .as(at)
              .contains("\"proven\":true");
        }
      }
      assertThat(worths).containsExactlyInAnyOrder("proven", "complete");
      assertThat(folder.resolve("scratch")).isEmptyDirectory();
      Told cluster = visitor.ask("overview").all("clusters").getFirst();
      assertThat(cluster.all("members")).hasSize(3);
      assertThat(cluster.each("alarms", "kind")).containsExactly("behind");
      assertThat(cluster.number("newest", "revision")).isEqualTo(etcd.revision());
      assertThat(visitor.ask("versions", "key", "k2").each("versions", "change"))
          .containsExactly("created", "deleted", "changed", "created");
    }
  }

  @Test
  void etcdsAlarmIsShownWithItsRemedy() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    etcd.client.ask(
        Rpc.ALARM,
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.ACTIVATE)
            .setMemberID(1)
            .setAlarm(AlarmType.NOSPACE)
            .build());
    repo.save(etcd, "a");
    try (Visitor visitor = new Visitor(repo)) {
      Told cluster = visitor.ask("overview").all("clusters").getFirst();
      assertThat(cluster.each("warnings", "kind")).containsExactly("nospace");
      assertThat(cluster.all("warnings").getFirst().each("steps", "command"))
          .containsExactly("etcdctl alarm disarm");
    }
  }

  private static String row(Told value) {
    return Stream.of(
            value.text("key"),
            value.text("created"),
            value.text("modified"),
            value.text("version"),
            value.each("forms", "text").getFirst())
        .collect(Collectors.joining(" "));
  }

  @Test
  void holesRestoresAndConflictsAreOnTheTimelineAlsoWithoutAKey() throws IOException {
    repo.encrypted(Keys.newPair());
    RecordedCluster first = only("first").write(3);
    String old = repo.save(first, "a");
    repo.save(first.write(3), "a");
    repo.save(first.write(10).compact(first.revision()), "a");
    repo.save(first.write(2), "a");
    repo.run("pin", "rev:6", "--name=good").requireExit(0);
    RecordedCluster next = restored("rev:6", "next", "--bump=auto");
    repo.save(next.write(1), "a");
    String current = repo.save(next.write(4), "a");
    try (Visitor visitor = new Visitor(repo, Optional.empty(), StoredValue.Secrets.HIDDEN)) {
      Told timeline = visitor.ask("timeline", "from", 1, "to", System.currentTimeMillis());
      assertThat(timeline.each("lanes", "id")).containsExactly(current, old);
      assertThat(timeline.each("lanes", "state")).containsExactly("current", "replaced");
      assertThat(timeline.all("lanes").getFirst().text("origin", "history")).isEqualTo(old);
      assertThat(timeline.all("lanes").getLast().each("stretches", "kind"))
          .containsExactly("complete", "missing", "complete");
      assertThat(timeline.each("marks", "kind")).contains("base", "pin", "restore");
      assertThat(timeline.all("revisions").stream().mapToLong(Told::number).sum()).isEqualTo(2 + 4);
      assertThat(visitor.ask("overview").each("clusters", "readable")).containsExactly("false");
      assertThat(visitor.ask(403, "moment").text("needsKey")).isEqualTo("true");
      visitor.ask(403, "activity");
    }
    try (Visitor visitor = new Visitor(repo)) {
      Told activity = visitor.ask("activity");
      assertThat(activity.all("changes"))
          .as("the deletion at revision 5, before the restore")
          .anyMatch(one -> one.number("name") <= 5 && !one.all("putBacks").isEmpty());
      assertThat(activity.all("warnings")).isEmpty();
      assertThat(visitor.ask("activity", "history", old).at("warnings").toString())
          .contains("cannot show");
      assertThat(visitor.ask("moment", "at", "rev:5").each("commands", "line"))
          .noneMatch(line -> line.contains("--history"));
      assertThat(visitor.ask("moment", "at", "latest", "history", old).each("commands", "line"))
          .allMatch(line -> line.contains("@rev:19 ") && line.contains("--history " + old));
      visitor.ask(409, "moment", "at", "rev:12", "history", old);
    }
    repo.save(only("wiped").write(2), "a");
    try (Visitor visitor = new Visitor(repo)) {
      assertThat(visitor.ask("timeline").each("lanes", "state"))
          .containsExactly("conflict", "conflict", "replaced");
      assertThat(visitor.ask("overview").all("clusters").getFirst().each("alarms", "kind"))
          .contains("contradiction");
      assertThat(visitor.ask("moment").each("commands", "line"))
          .allMatch(line -> line.contains("--history "));
    }
  }

  @Test
  void aTimeThatARestoreLeftBehindKeepsToItsHistory() throws IOException {
    RecordedCluster first = only("first").write(1);
    String old = repo.save(first, "a");
    repo.save(first.write(2), "a");
    String time = repo.time();
    repo.save(first.write(1), "a");
    repo.save(restored("rev:2", "next", "--bump=none").write(2), "a");
    try (Visitor visitor = new Visitor(repo)) {
      Told moment = visitor.ask("moment", "at", time);
      String at = moment.text("at");
      assertThat(moment.number("revision")).isEqualTo(4);
      assertThat(moment.at("remarks").toString()).contains("another cluster has replaced");
      assertThat(moment.each("commands", "line"))
          .allMatch(line -> line.contains("--history " + old));
      assertThat(visitor.ask("value", "at", at, "key", "k4").each("forms", "text"))
          .contains("first-4");
      assertThat(visitor.ask("value", "at", "rev:4", "key", "k4").each("forms", "text"))
          .contains("next-4");
      assertThat(visitor.ask("versions", "at", at, "key", "k4").each("versions", "change"))
          .containsExactly("deleted", "created");
      assertThat(visitor.ask("diff", "at", at, "to", "latest").number("changed")).isEqualTo(2);
      Told ofOld = visitor.ask("diff", "history", old, "at", "rev:4", "to", "latest");
      assertThat(ofOld.number("changed")).isEqualTo(2);
      assertThat(
              visitor
                  .ask("value", "history", old, "at", ofOld.text("toAt"), "key", "k4")
                  .each("forms", "text"))
          .contains("next-4");
    }
  }

  @Test
  void damageThatThePageMeetsEndsItsGoodVerdict() throws IOException {
    repo.now = Instant.now().minusSeconds(30);
    RecordedCluster etcd = only("etcd").write(1);
    repo.save(etcd, "a");
    repo.save(etcd.write(2), "a");
    Path segment = repo.files("segment").getFirst();
    byte[] bytes = Files.readAllBytes(segment);
    bytes[bytes.length - 9] ^= 1;
    Files.write(segment, bytes);
    for (String question : List.of("moment", "activity")) {
      try (Visitor visitor = new Visitor(repo)) {
        assertThat(visitor.ask("overview").toString()).doesNotContain("fireweed verify");
        visitor.ask(question);
        assertThat(visitor.ask("overview").toString())
            .contains("\"verdict\":\"alarm\"", "fireweed verify");
      }
    }
  }

  @Test
  void whatIsLostOrOutOfReachIsNotCalledGood() throws IOException {
    repo.now = Instant.now().minusSeconds(90);
    RecordedCluster etcd = only("etcd").write(3);
    repo.save(etcd, "a");
    repo.save(etcd.write(3), "a");
    repo.save(etcd.write(3), "a");
    Files.delete(repo.files("segment").getLast());
    try (Visitor visitor = new Visitor(repo)) {
      assertThat(visitor.ask("overview").each("clusters", "verdict")).containsExactly("alarm");
      Told latest = visitor.ask("moment");
      assertThat(List.of(latest.text("revision"), latest.text("worth")))
          .containsExactly("7", "incomplete");
      assertThat(visitor.ask("moment", "at", "rev:7").text("worth")).isEqualTo("complete");
      assertThat(visitor.ask("moment").text("worth")).isEqualTo("incomplete");
      assertThat(visitor.ask("timeline").all("lanes").getFirst().each("stretches", "kind"))
          .containsExactly("complete", "missing");

      repo.run("recover", "", "--members=" + plan.initialCluster()).requireExit(0);
      Told recovery = visitor.ask("recovery").all("plans").getFirst();
      assertThat(recovery.text("state")).isEqualTo("open");
      assertThat(recovery.each("machines", "awaited")).containsExactly("true");

      Files.move(repo.root, folder.resolve("away"));
      Eventually.within(
          Duration.ofMinutes(2),
          () -> visitor.ask("overview").toString(),
          () -> visitor.ask("overview").toString().contains("\"newest\":null"));
      assertThat(visitor.ask("overview").each("clusters", "verdict")).containsExactly("unknown");
      visitor.ask(503, "recovery");
    }
  }

  @Test
  void unsafeWaysToServeThePageAreRefused() throws IOException {
    assertThat(FireweedRun.of("ui", repo.root, "--listen=:0").requireExit(4).err())
        .contains("loopback", "--cert-file");
    FireweedRun.of("ui", repo.root, "--cert-file=x").requireExit(2);
    FireweedRun.of("ui", repo.root, "--demo").requireExit(2);
    assertThat(
            FireweedRun.of(
                    "ui",
                    repo.root,
                    "--token-file",
                    Files.writeString(folder.resolve("token"), "guess"))
                .requireExit(2)
                .err())
        .doesNotContain("guess");
  }
}
