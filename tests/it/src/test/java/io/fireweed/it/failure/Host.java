package io.fireweed.it.failure;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.it.cluster.Member;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/// A machine of its own as far as the network goes: a namespace with one link to a bridge. It lasts
/// while a process holds it, which ends with this one.
public final class Host implements AutoCloseable {
  private static final AtomicInteger MADE = new AtomicInteger();
  private static final int PEER_PORT = 2380;

  private final int number = MADE.getAndIncrement();
  private final String address = "10.77.%d.%d".formatted(1 + number / 250, 1 + number % 250);
  private final String link = "host" + number;
  private final Process holder;

  /// Makes the bridge. This process must be in a new namespace, from which nothing leads out.
  public static void makeBridge() {
    assertThat(shell("ip -o link show up")).as("links of this network namespace").isEmpty();
    shell(
        "ip link set lo up; ip link add hub address 02:00:00:00:00:01 type bridge; ip addr add 10.77.0.1/16 dev hub; ip link set hub up");
  }

  public Host() throws IOException {
    holder = new ProcessBuilder("unshare", "--net", "sh", "-c", "echo; exec cat").start();
    assertThat(holder.getInputStream().read()).as("a new namespace").isPositive();
    shell(
        "ip link add %s up master hub type veth peer name eth0 netns %d"
            .formatted(link, holder.pid()));
    inside("ip link set lo up; ip addr add %s/16 dev eth0; ip link set eth0 up".formatted(address));
    inside("nft add table f; nft \"add chain f in { type filter hook input priority 0; }\"");
  }

  public ClusterPlan.Member place(String name) {
    String url = "http://" + address + ":";
    return new ClusterPlan.Member(name, url + 2379, url + PEER_PORT, url + 2381);
  }

  /// {@return the words in front of a command that is to run here}
  public String enter() {
    return "nsenter --net --target " + holder.pid();
  }

  /// No packet from there arrives.
  public void ignore(Host other) {
    rule(other, "drop");
  }

  /// The other cannot call here, but can be called.
  void ignoreCalls(Host other) {
    rule(other, "tcp dport " + PEER_PORT + " drop");
  }

  /// Connections with the other break at once, with all that was on its way.
  void reject(Host other) {
    rule(other, "tcp flags and rst == 0 reject with tcp reset");
  }

  void lose(Host other, int percent) {
    rule(other, "numgen random mod 100 lt " + percent + " drop");
  }

  /// Packets in both directions queue for up to 150 ms in front of a slow link, until this closes.
  AutoCloseable delay() {
    String queue = " root tbf rate 128kbit burst 1600 latency 150ms";
    shell("tc qdisc add dev " + link + queue);
    inside("tc qdisc add dev eth0" + queue);
    return () -> {
      shell("tc qdisc del dev " + link + " root");
      inside("tc qdisc del dev eth0 root");
    };
  }

  public void heal() {
    inside("nft flush chain f in");
  }

  private void rule(Host from, String what) {
    inside("nft add rule f in ip saddr " + from.address + " " + what);
  }

  private void inside(String commands) {
    shell(enter() + " sh -ec '" + commands + "'");
  }

  static String shell(String commands) {
    return ProgramRun.of(List.of("sh", "-ec", commands), Map.of(), Member.PATIENCE)
        .requireSuccess()
        .out();
  }

  @Override
  public void close() {
    holder.destroy();
  }
}
