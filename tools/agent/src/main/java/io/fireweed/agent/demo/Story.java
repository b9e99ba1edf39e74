package io.fireweed.agent.demo;

import io.fireweed.backup.CaptureSession;
import io.fireweed.backup.job.BackupJob;
import io.fireweed.backup.job.BackupReport;
import io.fireweed.client.EtcdClient;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/// Plays the last hour of a small Kubernetes cluster within seconds. Backups are taken along the
/// way with a simulated clock, so that they seem to span that hour.
final class Story {
  private static final Duration SCENE = Duration.ofMinutes(2);
  private static final int SCENES = 30;

  /// The scene in which somebody deletes the wrong namespace.
  private static final int MISTAKE = 23;

  private static final List<String> NODES = List.of("node-1", "node-2", "node-3");
  private static final List<Application> APPLICATIONS =
      List.of(
          new Application("kube-system", "coredns", 2),
          new Application("shop", "web", 6),
          new Application("billing", "invoices", 2),
          new Application("shop", "cart", 4),
          new Application("monitoring", "metrics", 1),
          new Application("shop", "search", 3),
          new Application("billing", "payments", 3),
          new Application("shop", "checkout", 4),
          new Application("shop-test", "web", 1));

  private final EtcdClient client;
  private final InstantSource present;
  private final Random chance = new Random(1);
  private volatile Instant now;

  private record Application(String namespace, String name, int replicas) {}

  Story(EtcdClient client, InstantSource present) {
    this.client = client;
    this.present = present;
    this.now = present.instant().minus(SCENE.multipliedBy(SCENES));
  }

  void play(BackupJob job, Progress progress) throws IOException {
    InstantSource clock = () -> now;
    Workloads workloads = new Workloads(client, clock);
    createCluster(workloads);
    Instant start = now;
    try (CaptureSession backups = new CaptureSession(job, clock, Progress.NONE)) {
      for (int scene = 0; scene < SCENES; scene++) {
        progress.update("making a history", scene, SCENES, Progress.Unit.ITEMS);
        now = start.plus(SCENE.multipliedBy(scene));
        work(workloads, scene);
        BackupReport _ = backups.step();
        if (scene == MISTAKE) {
          now = now.plusSeconds(1);
          workloads.deleteNamespace("shop");
          BackupReport _ = backups.step();
        }
      }
      now = present.instant();
      BackupReport _ = backups.step();
    }
  }

  private void createCluster(Workloads workloads) {
    Stream.concat(Stream.of("kube-node-lease"), APPLICATIONS.stream().map(Application::namespace))
        .distinct()
        .forEach(workloads::namespace);
    NODES.forEach(workloads::node);
    APPLICATIONS.forEach(
        one -> workloads.application(one.namespace(), one.name(), "1.0", one.replicas()));
    client.put(Bytes.ofUtf8("/service/orders/leader"), Bytes.ofUtf8("pg-1"));
    client.put(
        Bytes.ofUtf8("/service/orders/config"),
        Bytes.ofUtf8(
            "{\"ttl\":30,\"loop_wait\":10,\"postgresql\":{\"parameters\":{\"max_connections\":200}}}"));
  }

  private void work(Workloads workloads, int scene) {
    for (int beats = 6 + chance.nextInt(6); beats > 0; beats--) {
      workloads.heartbeat(NODES.get(beats % NODES.size()));
    }
    Application one = APPLICATIONS.get(1 + scene % (APPLICATIONS.size() - 1));
    if (scene > MISTAKE && one.namespace().equals("shop")) {
      return;
    }
    if (scene % 5 == 3) {
      workloads.rollOut(one.namespace(), one.name(), "1." + scene / 5 + ".1", one.replicas());
    } else if (scene % 7 == 2) {
      workloads.configure(one.namespace(), one.name(), "debug");
    }
  }
}
