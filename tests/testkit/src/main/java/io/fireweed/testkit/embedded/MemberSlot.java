package io.fireweed.testkit.embedded;

import io.fireweed.format.disk.LocalDisk;
import io.fireweed.server.boot.RunningMember;
import io.fireweed.server.config.MemberConfig;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// One member of an [EmbeddedCluster]: directory and addresses, which last, and the program on
/// them, which comes and goes.
final class MemberSlot {
  private static final int ANSWER_MILLIS = 10_000;

  private record Run(RunningMember member, MortalDisk disk) {}

  private final String name;
  private final Path data;
  private final PeerRelay relay;
  private Optional<String> clientUrl = Optional.empty();
  private Optional<Run> run = Optional.empty();

  MemberSlot(String name, Path folder, PeerRelay relay) {
    this.name = name;
    this.data = folder.resolve(name);
    this.relay = relay;
  }

  /// {@return its part of `--initial-cluster`}
  String founder() {
    return name + "=" + relay.url();
  }

  Path data() {
    return data;
  }

  PeerRelay relay() {
    return relay;
  }

  String clientUrl() {
    return clientUrl.orElseThrow();
  }

  boolean isRunning() {
    return run.isPresent() && !run.get().member().ended().isDone();
  }

  /// {@return whether its cluster has heard of this start} Throws what it has failed with.
  boolean isReady() {
    return run.orElseThrow().member().ready().getNow(false);
  }

  /// Starts the program, and does not wait for the others.
  void open(List<String> flags) throws IOException, InterruptedException {
    for (int attempt = 1; run.isEmpty(); attempt++) {
      try {
        open(flags, Ports.free());
      } catch (IOException | RuntimeException failed) {
        if (attempt == Ports.ATTEMPTS_MAX || !Ports.isTaken(failed)) {
          throw failed;
        }
      }
    }
  }

  private void open(List<String> flags, Ports ports) throws IOException, InterruptedException {
    String url = clientUrl.orElseGet(ports::clientUrl);
    Stream<String> own =
        Stream.of(
            "--name=" + name,
            "--data-dir=" + data,
            "--listen-client-urls=" + url,
            "--advertise-client-urls=" + url,
            "--listen-peer-urls=" + ports.peerUrl(),
            "--initial-advertise-peer-urls=" + relay.url(),
            "--unsafe-no-fsync");
    MemberConfig config =
        MemberConfig.of(Stream.concat(own, flags.stream()).toArray(String[]::new));
    MortalDisk disk = new MortalDisk(new LocalDisk());
    run = Optional.of(new Run(RunningMember.open(disk, config), disk));
    clientUrl = Optional.of(url);
    relay.leadTo(ports.peer());
  }

  void stop() throws IOException {
    try {
      if (run.isPresent()) {
        run.get().member().close();
      }
    } finally {
      run = Optional.empty();
      relay.leadTo(0);
    }
  }

  void crash() {
    run.ifPresent(ending -> ending.disk().end());
    try {
      stop();
    } catch (IOException asExpected) {
      // It could not write its last words, which is what a crash is.
    }
  }

  /// {@return whether `/metrics` has this line} Unlike a status, that needs no login.
  boolean reports(String line) {
    try {
      URLConnection call =
          URI.create(clientUrl() + "/metrics").toURL().openConnection(Proxy.NO_PROXY);
      call.setConnectTimeout(ANSWER_MILLIS);
      call.setReadTimeout(ANSWER_MILLIS);
      call.setRequestProperty("Connection", "close");
      try (InputStream in = call.getInputStream()) {
        return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().anyMatch(line::equals);
      }
    } catch (IOException silent) {
      return false;
    }
  }
}
