package io.fireweed.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.options.WatchOption;
import io.fireweed.fixtures.EachRelease;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.it.served.Subject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/// A member that is stopped as service managers stop it, and started again: clients go on with what
/// they had, as after a crash. Their libraries take any end of a stream for final, but one that
/// says that the member cannot be reached.
@Tag("server")
@Tag("release")
class PlannedRestartIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @TempDir Path temporary;

  @ParameterizedTest
  @EachRelease
  void watchesLeasesAndElectionsOfGoClientsGoOn(String release) throws IOException {
    EtcdPrograms theirs = EtcdPrograms.assume(release);
    List<Process> clients = new ArrayList<>();
    try (RealEtcd member = RealEtcd.start(Subject.OURS.programs(), temporary.resolve("m"))) {
      String lease = member.etcdctl("lease", "grant", "600").requireSuccess().out().split(" ")[1];
      // The first put may come before the watch.
      clients.add(start(theirs, member, "watch", "watch", "--rev=1", "--prefix", "k"));
      clients.add(start(theirs, member, "renewals", "lease", "keep-alive", lease));
      clients.add(start(theirs, member, "leader", "elect", "house", "one"));
      for (int life = 0; life < 3; life++) {
        String key = "k" + life;
        member.etcdctl("put", key, "v").requireSuccess();
        await("watch", key);
        if (life == 0) {
          await("leader", "one");
          await("renewals", "keepalived");
        }
        member.stop();
        member.restart();
      }
      member.etcdctl("put", "k-last", "v").requireSuccess();
      await("watch", "k-last");
      assertThat(clients).allMatch(Process::isAlive);
      assertThat(output("renewals")).doesNotContain("expired");
    } finally {
      clients.forEach(Process::destroyForcibly);
    }
  }

  @Test
  void watchesOfJavaClientsGoOn() {
    Queue<String> seen = new ConcurrentLinkedQueue<>();
    try (RealEtcd member = RealEtcd.start(Subject.OURS.programs(), temporary.resolve("m"));
        Client client = Client.builder().endpoints(member.clientUrl()).build();
        Watch.Watcher _ =
            client
                .getWatchClient()
                .watch(
                    ByteSequence.from("k", StandardCharsets.UTF_8),
                    WatchOption.builder().isPrefix(true).build(),
                    answer ->
                        answer
                            .getEvents()
                            .forEach(event -> seen.add(event.getKeyValue().getKey().toString())))) {
      for (int life = 0; life < 3; life++) {
        String key = "k" + life;
        Eventually.within(
            LIMIT,
            () -> key + " is seen, found " + seen,
            () -> {
              member.etcdctl("put", key, "v").requireSuccess();
              return seen.contains(key);
            });
        member.stop();
        member.restart();
      }
    }
  }

  private Process start(EtcdPrograms programs, RealEtcd member, String name, String... words)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(programs.etcdctl().toString());
    command.add("--endpoints=" + member.clientUrl());
    command.add("--dial-timeout=60s"); // Also how long the first renewal may take.
    command.addAll(List.of(words));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(temporary.resolve(name).toFile());
    builder.environment().put("ETCDCTL_API", "3");
    return builder.start();
  }

  private void await(String name, String words) {
    Eventually.within(
        LIMIT,
        () -> name + " tells " + words + ", found " + output(name),
        () -> output(name).contains(words));
  }

  private String output(String name) {
    try {
      return Files.readString(temporary.resolve(name));
    } catch (IOException e) {
      return e.toString();
    }
  }
}
