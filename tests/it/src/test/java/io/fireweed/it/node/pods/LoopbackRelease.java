package io.fireweed.it.node.pods;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.client.ClientOptions;
import io.fireweed.client.UserLogin;
import io.fireweed.fixtures.EarlierRelease;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.JavaTraces;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.host.Retry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// The pods of one release, with their common configuration.
final class LoopbackRelease implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofSeconds(Integer.getInteger("patience", 240));
  static final UserLogin ROOT = new UserLogin("root", "sesame");

  final EtcdPrograms etcd = EtcdPrograms.assume(System.getProperty("pods.etcd", "3.6"));
  final Path folder;
  final Path configuration;

  /// Where the optional Secret with the recovery kit is mounted.
  final Path identity;

  /// The part of the configuration that the next [#scale] writes about the repository.
  String repositorySettings;

  /// The release whose script and `fireweed` a pod gets at its next start, if not this one's.
  Optional<EarlierRelease> image = Optional.empty();

  private final List<LoopbackPod> all = new ArrayList<>();
  private int replicas;

  LoopbackRelease(Path folder, String repositorySettings) throws IOException {
    this.folder = Files.createDirectories(folder);
    this.configuration = folder.resolve("fireweed.yaml");
    this.identity = folder.resolve("identity");
    this.repositorySettings = repositorySettings;
  }

  LoopbackPod pod(int ordinal) {
    return all.get(ordinal);
  }

  List<LoopbackPod> pods() {
    return List.copyOf(all.subList(0, replicas));
  }

  /// Changes the number of pods. Those that go keep their volumes.
  void scale(int count) throws IOException {
    while (all.size() < count) {
      all.add(new LoopbackPod(this, all.size()));
    }
    replicas = count;
    stop(all.subList(count, all.size()));
    String text =
        """
        cluster: {name: prod, endpoints: %s, user: root, password: %s}
        member: {name: '${POD_NAME}', data-dir: '${POD_NAME}/data', pods: %s}
        backup: {work-dir: '${POD_NAME}/fireweed', every: 10s%s}
        drill: {every: off}
        """
            .formatted(
                pods().stream().map(pod -> "'" + pod.clientUrl + "'").toList(),
                ROOT.password(),
                pods().stream().map(pod -> "'" + pod.name + "=" + pod.peerUrl + "'").toList(),
                count == 1 ? ", same-disk: accept" : "");
    new LocalDisk()
        .replace(
            Files.writeString(folder.resolve("next.yaml"), text + repositorySettings),
            configuration);
    pods().forEach(LoopbackPod::start);
  }

  void stop(List<LoopbackPod> some) {
    some.forEach(LoopbackPod::terminate);
    some.forEach(LoopbackPod::awaitEnd);
  }

  void loseVolumes(List<LoopbackPod> some) throws IOException {
    stop(some);
    for (LoopbackPod pod : some) {
      pod.deleteVolume();
    }
    some.forEach(LoopbackPod::start);
  }

  ClientOptions client() {
    return ClientOptions.of(pods().stream().map(pod -> pod.clientUrl).toArray(String[]::new))
        .withLogin(ROOT);
  }

  void awaitReady() throws InterruptedException {
    for (LoopbackPod pod : pods()) {
      await(pod.name + " is ready", pod::isReady);
    }
  }

  void awaitNoAlarm() throws InterruptedException {
    for (LoopbackPod pod : pods()) {
      await(
          pod.name + " has no alarm",
          () -> pod.exec("status").out().contains(": covered, says this"));
    }
  }

  void await(String what, BooleanSupplier condition) throws InterruptedException {
    assertThat(Retry.every(Duration.ofSeconds(1)).within(PATIENCE).until(condition))
        .as(what)
        .isTrue();
  }

  @Override
  public void close() {
    stop(all);

    all.forEach(pod -> JavaTraces.requireNone("node run", pod.log()));
  }
}
