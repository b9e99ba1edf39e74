package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.DeleteRangeRequest;
import io.fireweed.backup.job.BackupJob;
import io.fireweed.client.RangeQuery;
import io.fireweed.client.Rpc;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `fireweed changes` on what real agents and timers have saved of Go's etcd.
@Tag("undo")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class SavedChangesIT extends TickScene {
  private List<ShownChange> changes(Object... flags) {
    return ShownChange.of(
        repo.run(
                "changes",
                "",
                Stream.concat(Stream.of("--writes", "-w", "json"), Stream.of(flags)).toArray())
            .requireExit(0));
  }

  private static List<Long> revisions(List<ShownChange> changes) {
    return changes.stream().map(change -> change.number("revision")).toList();
  }

  @Test
  void anAgentsRevisionsComeWithTheirTimesAcrossBasesAndTicks() throws IOException {
    encryptIf(true);
    RecordedCluster etcd = only("etcd").write(2);
    TickingMachine agent = agent(etcd, "a").write(1);
    Instant fourth = repo.now;
    agent.write(1).step();
    etcd.compact(5);
    agent.step(BackupJob.Scope.WITH_BASE).write(1).step().write(1);
    List<ShownChange> all = changes();
    assertThat(revisions(all)).containsExactly(2L, 3L, 4L, 5L, 6L, 7L);
    assertThat(all)
        .map(change -> change.text("time_exact"))
        .containsExactly("false", "false", "true", "true", "true", "true");
    assertThat(all.get(2).text("time")).isEqualTo(fourth.toString());
    assertThat(all.get(3).command())
        .isEqualTo("@rev:4 --key k4 --identity " + repo.kit + " --confirm");
    assertThat(revisions(changes("--since=" + fourth, "--until=rev:6"))).containsExactly(5L, 6L);
    FireweedRun.of("changes", repo.root).requireExit(4);
  }

  @Tag("release")
  @Test
  void aPeriodThatEndsAtTheListedTimeOfAChangeHasThatChange() throws IOException {
    repo.now = repo.now.truncatedTo(ChronoUnit.SECONDS).plusMillis(400);
    TickingMachine agent = agent(only("etcd").write(2), "a").write(1);
    Instant listed = repo.now.truncatedTo(ChronoUnit.SECONDS);
    agent.write(1).step();

    assertThat(revisions(changes("--until=" + listed))).containsExactly(2L, 3L, 4L);
  }

  @Tag("release")
  @Test
  void theEndOfALeaseIsHiddenAndAHoleIsTold() throws IOException {
    RecordedCluster etcd = only("etcd").lease(5);
    repo.save(etcd, "a");
    repo.now = repo.now.plus(Duration.ofHours(1));
    etcd.client.revokeLease(5);
    repo.save(etcd, "a");
    assertThat(changes("--deleted")).isEmpty();
    assertThat(changes("--deleted", "--show-noise"))
        .map(ShownChange::summary)
        .containsExactly("lease leased 1 2");
    repo.save(etcd.write(6).compact(8), "a");
    FireweedRun run = repo.run("changes", "", "--writes").requireExit(3);
    assertThat(run.err()).contains("missing: the changes of the revisions 4 to 8: ");
    assertThat(run.lines().getLast()).matches("<=.* 9  .*");
  }

  private static void lease(RecordedCluster etcd, long id, Duration ttl, String... keys) {
    etcd.client.grantLease(id, ttl);
    Stream.of(keys).map(Bytes::ofUtf8).forEach(key -> etcd.client.put(key, key, id));
  }

  /// The TTL is known from a base, from a tick, or from the segment that has replaced the tick.
  @Tag("release")
  @ParameterizedTest
  @ValueSource(strings = {"base", "tick", "segment"})
  void aLongLeaseThatWasRevokedIsListedAndItsCommandBringsTheKeysBack(String source)
      throws IOException {
    RecordedCluster etcd = only("etcd").write(1);
    Runnable grants =
        () -> {
          lease(etcd, 0xa1, Duration.ofDays(30), "/tokens/ann");
          lease(etcd, 0xa2, Duration.ofMinutes(5), "/service/leader");
          lease(etcd, 0x694d00a3a3L, Duration.ofDays(30), "/locks/job/694d00a3a3");
          etcd.client.put(
              Bytes.ofUtf8("/registry/events/shop/one"),
              Bytes.ofUtf8("{\"apiVersion\":\"v1\",\"kind\":\"Event\",\"metadata\":{}}"),
              etcd.client.grantLease(0xa4, Duration.ofHours(1)));
          etcd.write(1);
        };
    if (source.equals("base")) {
      grants.run();
    }
    TickingMachine agent = agent(etcd, "a");
    if (!source.equals("base")) {
      grants.run();
      agent.tick();
      // On a busy machine, the TTLs come with a later tick.
      agent.write(1, 1, 1);
    }
    long before = etcd.revision();
    List.of(0xa1L, 0xa2L, 0x694d00a3a3L, 0xa4L).forEach(etcd.client::revokeLease);
    agent.write(1);
    if (!source.equals("tick")) {
      agent.step();
    }
    List<ShownChange> deletions = changes("--deleted", "--prefix=/");
    assertThat(deletions)
        .map(ShownChange::summary)
        .containsExactly("lease /tokens/ann 1 " + before);
    assertThat(deletions.getFirst().json()).contains("granted for 720h");

    List<String> words = List.of(deletions.getFirst().command().substring(1).split(" "));
    Stream<String> cluster =
        Stream.of("--endpoints=" + etcd.plan.endpoints(), "--undo-file=" + repo.root + ".undo");
    repo.run("put-back", words.getFirst(), Stream.concat(words.stream().skip(1), cluster).toArray())
        .requireExit(0);
    assertThat(etcd.write(1).at(etcd.revision()))
        .filteredOn(row -> row.startsWith("/"))
        .singleElement()
        .asString()
        .endsWith(" /tokens/ann");
  }

  @Tag("release")
  @Test
  void leasesThatEndAllTheTimeDoNotFloodTheList() throws IOException {
    RecordedCluster etcd = only("etcd").write(1);
    for (long id = 1; id <= 5; id++) {
      lease(etcd, id, Duration.ofHours(1), "/lock");
      repo.save(etcd, "a");
      etcd.client.revokeLease(id);
    }
    // No backup sees these leases.
    for (long id = 10; id < 30; id++) {
      lease(etcd, id, Duration.ofMinutes(1), "/pair/a" + id, "/pair/b" + id);
      etcd.client.revokeLease(id);
      lease(etcd, 100 + id, Duration.ofMinutes(1), "/single/a" + id);
      etcd.client.revokeLease(100 + id);
    }
    repo.save(etcd, "a");
    assertThat(changes("--deleted", "--prefix=/lock")).hasSize(3);
    assertThat(changes("--deleted", "--prefix=/pair/")).hasSize(10);
    assertThat(changes("--deleted", "--prefix=/single/")).isEmpty();
  }

  /// The deletion is read from a segment, or from the first base of the repository.
  @Tag("release")
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void keysOfALeaseThatLivesOnWereDeleted(boolean isSavedBefore) throws IOException {
    RecordedCluster etcd = only("etcd").lease(5);
    long lease = etcd.client.grantLease(6, Duration.ofHours(1));
    List<Bytes> keys = IntStream.range(0, 30).mapToObj(i -> Bytes.ofUtf8("/jobs/" + i)).toList();
    keys.forEach(key -> etcd.client.put(key, Bytes.ofUtf8("v".repeat(key.length() * 99)), lease));
    if (isSavedBefore) {
      repo.save(etcd, "a");
    }
    long before = etcd.write(1).revision();
    etcd.client.ask(
        Rpc.DELETE_RANGE,
        DeleteRangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("/jobs/"))
            .setRangeEnd(ByteString.copyFromUtf8("/jobs0"))
            .build());
    etcd.client.revokeLease(5);
    repo.save(etcd, "a");
    List<ShownChange> deletions = changes("--deleted", "--prefix=/jobs/");
    assertThat(deletions)
        .map(ShownChange::summary)
        .containsExactly("transaction /jobs/0 30 " + before);
    assertThat(deletions.getFirst().command()).startsWith("@rev:" + before + " --prefix /jobs/");

    long returned = 0;
    for (Bytes key : keys) {
      returned = etcd.client.put(key, key, lease);
    }
    etcd.client.revokeLease(lease);
    repo.save(etcd, "a");
    assertThat(changes("--deleted", "--prefix=/jobs/"))
        .map(one -> one.number("returned"))
        .containsExactly(returned, 0L);
  }

  @Tag("release")
  @ParameterizedTest
  @ValueSource(strings = {"auto", "none"})
  void aRestoreIsToldWithWhatItLeftBehind(String bump) throws IOException {
    RecordedCluster old = only("old").write(1);
    repo.save(old, "a");
    String history = repo.save(old.write(5), "a");
    RecordedCluster next = restored("rev:3", "new", "--bump=" + bump);
    long start = next.revision();
    repo.now = Instant.now();
    repo.save(next, "a");
    next.client.delete(Bytes.ofUtf8("k2"));
    repo.save(next, "a");
    List<ShownChange> all = changes();
    assertThat(all)
        .map(change -> change.text("event"))
        .containsExactly("put", "put", "restore", "delete");
    assertThat(all.get(2).json()).contains("\"revision\":3,\"start\":" + start, "\"reached\":7");
    assertThat(all.getLast().command()).startsWith("@rev:" + start + " --key k2");
    assertThat(repo.ls("rev:" + start).requireExit(0).out()).contains("\"k2\"");
    assertThat(repo.run("changes", "").err()).contains("--since rev:3 --history " + history);
    assertThat(revisions(changes("--since=rev:3", "--history=" + history)))
        .containsExactly(4L, 5L, 6L, 7L);
    assertThat(changes("--since=" + repo.now.minusSeconds(1))).hasSize(1);
  }

  @Tag("release")
  @Test
  void eachPrintedCommandBringsBackItsOwnKeysOnly() throws IOException {
    RecordedCluster etcd = only("etcd");
    List<List<Bytes>> groups =
        List.of(
            Stream.of("/few/it's", "/few/a,b [c]", "/few/$HOME").map(Bytes::ofUtf8).toList(),
            IntStream.range(0, 40).mapToObj(i -> Bytes.ofUtf8("/many/" + i)).toList(),
            List.of(Bytes.fromHex("ff001b")),
            List.of(Bytes.ofUtf8("--confirm")));
    groups.forEach(keys -> keys.forEach(key -> etcd.client.put(key, key)));
    repo.save(etcd, "a");
    groups.forEach(keys -> keys.forEach(etcd.client::delete));
    repo.save(etcd, "a");
    List<String> commands =
        repo
            .run("changes", "", "--deleted", "--endpoints=" + plan.endpoints())
            .requireExit(0)
            .lines()
            .stream()
            .filter(line -> line.startsWith("    fireweed put-back"))
            .toList();
    assertThat(commands).hasSameSizeAs(groups);
    for (int i = 0; i < groups.size(); i++) {
      String words = BackedUp.shell("fireweed() { printf '%s\\n' \"$@\"; };" + commands.get(i));
      FireweedRun.of(
              Stream.concat(words.lines(), Stream.of("--undo-file=" + folder.resolve("undo" + i)))
                  .toArray())
          .requireExit(0);
      for (int other = 0; other < groups.size(); other++) {
        boolean isBack = other <= i;
        assertThat(groups.get(other))
            .allMatch(key -> etcd.client.find(RangeQuery.key(key)).isPresent() == isBack);
      }
    }
  }

  @Tag("release")
  @Test
  void historiesThatContradictEachOtherMustBeNamed() throws IOException {
    String first = repo.save(only("first").write(5), "a");
    String second = repo.save(only("wiped").write(2), "a");
    assertThat(repo.run("changes", "").requireExit(4).err()).contains(first, second);
    assertThat(revisions(changes("--history=" + second))).containsExactly(2L, 3L);
    assertThat(changes("--deleted", "--history=" + first))
        .map(ShownChange::command)
        .containsExactly("@rev:4 --key k4 --history " + first + " --confirm");
  }
}
