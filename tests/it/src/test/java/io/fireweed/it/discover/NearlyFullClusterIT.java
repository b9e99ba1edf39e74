package io.fireweed.it.discover;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.SeededRandom;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three members that run as the user `etcd` lose one disk, or at 90 % of their quota all disks.
@Tag("operation")
@Tag("release")
class NearlyFullClusterIT {
  private static final long QUOTA_BYTES = 16 << 20;
  private static final int MAX_TRANSACTIONS = 400;
  private static final int TRANSACTION_BYTES = 150_000;
  private static final int MAX_PUTS = 128;
  private static final List<Integer> MEMBERS = List.of(1, 2, 3);
  private static final String KIT = " --identity recovery-kit.txt";
  private static final String UNIT =
      """
      [Service]
      User=etcd
      Environment=ETCD_NAME=m%1$d
      Environment=ETCD_DATA_DIR=/var/lib/m%1$d/default
      Environment=ETCD_LISTEN_CLIENT_URLS=http://127.0.0.%1$d:2379
      Environment=ETCD_ADVERTISE_CLIENT_URLS=http://127.0.0.%1$d:2379
      Environment=ETCD_LISTEN_PEER_URLS=http://127.0.0.%1$d:2380
      Environment=ETCD_INITIAL_ADVERTISE_PEER_URLS=http://127.0.0.%1$d:2380
      Environment=ETCD_INITIAL_CLUSTER=m1=http://127.0.0.1:2380,m2=http://127.0.0.2:2380,m3=http://127.0.0.3:2380
      ExecStart=etcd --quota-backend-bytes %2$d
      """;

  @TempDir Path folder;
  @AutoClose private IsolatedMachine machine;

  @BeforeEach
  void start() throws IOException {
    machine = new IsolatedMachine(folder, EtcdPrograms.assumeFrom("3.4"));
    for (int n : MEMBERS) {
      machine.write("/etc/systemd/system/m" + n + ".service", UNIT.formatted(n, QUOTA_BYTES));
      machine.run("install -d -m 700 -o etcd /var/lib/m%d; systemctl start m%<d".formatted(n));
    }
    MEMBERS.forEach(n -> machine.awaitServing("m" + n));
  }

  @Test
  void itTakesWritesAgainAfterOneCommandOnEachMachine() {
    SeededRandom.check(1, this::fillLoseAndRecover);
  }

  @Test
  @Tag("soak")
  void aMemberThatJoinsOnANewDiskRunsAsItsUser() {
    machine.run("etcdctl put greeting hello");
    setUpBackups(List.of(3));
    machine.run("systemctl stop m3; mount -t tmpfs -o mode=700 none /var/lib/m3");

    machine.run(fireweed(3, "node join --timeout 5m" + KIT));

    assertThat(machine.run("etcdctl --endpoints 127.0.0.3:2379 get greeting").out())
        .contains("hello");
    assertThat(machine.run("find /var/lib/m3/default/member -printf '%u\\n' | sort -u").out())
        .isEqualTo("etcd\n");
  }

  private void setUpBackups(List<Integer> members) {
    for (int n : members) {
      machine.run(
          fireweed(n, "init /mnt/backup/etcd --discover")
              + " --machine-id m%d --data-dir /var/lib/m%<d/default".formatted(n)
              + (n == members.getFirst() ? " --output recovery-kit.txt" : KIT));
    }
  }

  private void fillLoseAndRecover(Random random) throws IOException {
    fill(random);
    String before = digestOfData();
    setUpBackups(MEMBERS);
    // One directory is gone, and two are newly mounted disks.
    machine.run(
        """
        for unit in m1 m2 m3; do systemctl stop $unit; done
        rm -r /var/lib/m1 /var/lib/work1 /var/lib/work2 /var/lib/work3
        mount -t tmpfs -o mode=755 none /var/lib/m2
        mount -t tmpfs -o mode=755 none /var/lib/m3/default
        """);

    machine.run(
        MEMBERS.stream()
                .map(n -> fireweed(n, "node recover --timeout 5m" + KIT) + " & job" + n + "=$!; ")
                .collect(Collectors.joining())
            + "wait $job1; wait $job2; wait $job3");

    assertThat(digestOfData()).isEqualTo(before);
    for (int n : MEMBERS) {
      machine.run("etcdctl --endpoints 127.0.0.%d:2379 put /later/%<d yes".formatted(n));
      assertThat(machine.run("stat -c %U /proc/$(cat /run/m" + n + ".pid)").out())
          .isEqualTo("etcd\n");
    }
    assertThat(machine.run("etcdctl alarm list").out()).isEmpty();
  }

  private void fill(Random random) throws IOException {
    for (int round = 0; round < MAX_TRANSACTIONS && dbBytes() < QUOTA_BYTES * 0.9; round++) {
      StringBuilder puts = new StringBuilder("\n");
      for (int put = 0; put < MAX_PUTS && puts.length() < TRANSACTION_BYTES; put++) {
        puts.append("put /data/%d/%d %s\n".formatted(round, put, value(random)));
      }
      Files.writeString(machine.file("puts"), puts + "\n\n");
      machine.run("etcdctl txn <puts >/dev/null");
    }
    assertThat(dbBytes()).isBetween(QUOTA_BYTES * 9 / 10, QUOTA_BYTES * 95 / 100);
  }

  /// Most values take about half a page, which is the hardest size to pack.
  private static String value(Random random) {
    int length =
        switch (random.nextInt(10)) {
          case 0 -> random.nextInt(3, 200);
          case 1 -> random.nextInt(200, 9000);
          default -> random.nextInt(1800, 1950);
        };
    byte[] bytes = new byte[length * 3 / 4];
    random.nextBytes(bytes);
    return "v" + Base64.getEncoder().encodeToString(bytes);
  }

  private long dbBytes() {
    return Pattern.compile("\"dbSize\":(\\d+)")
        .matcher(machine.run("etcdctl endpoint status -w json").out())
        .results()
        .mapToLong(found -> Long.parseLong(found.group(1)))
        .findFirst()
        .orElseThrow();
  }

  private String digestOfData() {
    return machine.run("etcdctl get --prefix /data/ >data; sha256sum data").out();
  }

  /// Each member has its own configuration and work directory, as if on its own machine.
  private static String fireweed(int member, String words) {
    return "STATE_DIRECTORY=/var/lib/work%d fireweed %s -c /etc/fireweed/m%1$d.yaml"
        .formatted(member, words);
  }
}
