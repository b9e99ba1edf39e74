package io.fireweed.it.kubeadm;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.fixtures.OwnJvm;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One machine, with its own network, processes, host name, `/etc` and `/var/lib`. All share
/// `/mnt`, and work in `/mnt/home`.
final class Machine implements AutoCloseable {
  private static final AtomicInteger LINKS = new AtomicInteger();

  final String name;
  final Path home;
  String address;

  private final Plane plane;
  private @Nullable Namespaces running;
  private @Nullable LoggedProcess kubelet;
  private String link = "";
  private int logCount;

  /// What the kubelet has done, and when.
  record Event(long millis, String what, String pod) {}

  Machine(Plane plane, String name, String address) throws IOException {
    this.plane = plane;
    this.name = name;
    this.address = address;
    this.home = Files.createDirectories(plane.folder.resolve(name));
    makeNew();
  }

  /// Leaves nothing of it but its name and address.
  void makeNew() throws IOException {
    close();
    for (String top : List.of("etc", "var")) {
      new LocalDisk().deleteTree(home.resolve(top));
    }
    Files.createDirectories(home.resolve("var/lib"));
    Files.createDirectories(home.resolve("etc/alternatives"));
    ProgramRun.of(
            List.of(
                "sh",
                "-c",
                "for f in passwd group nsswitch.conf ld.so.cache java*; do cp -a /etc/$f \"$0\" 2>/dev/null; done; :",
                home.resolve("etc").toString()),
            Map.of(),
            Namespaces.PATIENCE)
        .requireSuccess();
    Files.writeString(file("/etc/hosts"), "127.0.0.1 localhost " + name + "\n");
    Files.writeString(
        file("/etc/machine-id"), UUID.randomUUID().toString().replace("-", "") + "\n");
  }

  /// Cuts the power if it runs, and starts it again with its kubelet.
  void boot() throws IOException {
    close();
    running =
        new Namespaces(
            "mount --bind /etc/alternatives '%s/etc/alternatives' || :; mount --rbind '%<s/etc' /etc; mount --bind '%<s/var/lib' /var/lib; mount -t tmpfs run /run; mount --bind '%s' /mnt; hostname %s"
                .formatted(home, plane.shared, name));
    link = "to" + LINKS.incrementAndGet();
    plane.hub.inNetwork(
        "ip link add %s up master hub type veth peer name eth0 netns %d"
            .formatted(link, running.pid()));
    running.inNetwork(
        "ip link set lo up; ip addr add %s/24 dev eth0; ip link set eth0 up; ip route add default via 10.0.0.254"
            .formatted(address));
    String java =
        Stream.concat(
                OwnJvm.command().stream(),
                Stream.of(
                    "-Xmx48m",
                    "-XX:+UseSerialGC",
                    "-XX:TieredStopAtLevel=1",
                    "-XX:-UsePerfData",
                    "-cp",
                    OwnJvm.classPath(),
                    StandInKubelet.class.getName()))
            .map(ShellWord::of)
            .collect(Collectors.joining(" "));
    Files.deleteIfExists(home.resolve("kubelet.log"));
    kubelet = LoggedProcess.start(entering("exec " + java), home.resolve("kubelet.log"));
  }

  /// {@return where a path of this machine lies for the test}
  Path file(String path) {
    return home.resolve(path.substring(1));
  }

  List<String> entering(String script) {
    return Objects.requireNonNull(running)
        .entering(
            "cd /mnt/home; export PATH=%s:$PATH HOME=/var/lib KUBECONFIG=/etc/kubernetes/super-admin.conf KUBERC=off; unset http_proxy https_proxy HTTP_PROXY HTTPS_PROXY\n%s"
                .formatted(ShellWord.of(plane.path), script));
  }

  ProgramRun attempt(String script) {
    return ProgramRun.of(entering(script), Map.of(), Namespaces.PATIENCE);
  }

  /// {@return both streams of a script that has to succeed}
  String run(String script) {
    ProgramRun run = attempt(script);
    assertThat(run.exitCode())
        .as(() -> name + ": " + script + "\n" + run.out() + run.err() + plane.lastWords())
        .isZero();
    return run.out() + run.err();
  }

  LoggedProcess begin(String script) {
    return LoggedProcess.start(entering(script), home.resolve("call-" + ++logCount + ".log"));
  }

  /// Runs a script every second, until it succeeds.
  void await(String script) {
    run(
        "end=$(($(date +%%s) + 420)); while [ $(date +%%s) -lt $end ]; do if (%s) >/dev/null 2>&1; then exit; fi; sleep 1; done; %<s"
            .formatted(script));
  }

  List<Event> events() {
    return kubeletLog()
        .lines()
        .filter(line -> line.matches("\\d{13} \\S+ .*"))
        .map(line -> line.split(" ", 3))
        .map(words -> new Event(Long.parseLong(words[0]), words[1], words[2]))
        .toList();
  }

  long count(String what, String pod) {
    return events().stream()
        .filter(event -> event.what().equals(what) && event.pod().equals(pod))
        .count();
  }

  void awaitEvent(String what, String pod, long times) {
    Eventually.within(
        Namespaces.PATIENCE,
        () -> name + ": " + what + " " + pod + plane.lastWords(),
        () -> count(what, pod) >= times);
  }

  String kubeletLog() {
    return kubelet == null ? "" : kubelet.log();
  }

  String podLog(String pod) {
    try {
      return Bytes.of(Files.readAllBytes(file("/var/lib/pods/" + pod + ".log"))).toUtf8();
    } catch (IOException none) {
      return "";
    }
  }

  @Override
  public void close() {
    if (running != null) {
      plane.hub.inNetwork("ip link del " + link + " || :");
      running.close();
      running = null;
    }
    if (kubelet != null) {
      kubelet.close();
    }
  }
}
