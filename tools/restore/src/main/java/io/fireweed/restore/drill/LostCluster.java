package io.fireweed.restore.drill;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.HashKVResponse;
import io.fireweed.api.rpc.RangeRequest;
import io.fireweed.client.ClientOptions;
import io.fireweed.client.Endpoint;
import io.fireweed.client.EtcdClient;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.host.NamedOutput;
import io.fireweed.host.Retry;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Three members that serve, take load, are saved, and are destroyed: what a drill brings back if
/// it is given nothing.
final class LostCluster {
  private static final Duration CALL_LIMIT = Duration.ofSeconds(30);
  private static final Duration SAVE_LIMIT = Duration.ofMinutes(2);
  private static final Duration PAUSE = Duration.ofMillis(20);
  private static final RangeRequest ANY_KEY =
      RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("any")).build();

  private final EtcdProgram program;
  private final Disk disk;
  private final DrillWatch watch;
  private final WorkArea area;
  private final DrillPlan plan;
  private final Steps steps;

  /// Records the steps of the drill.
  @FunctionalInterface
  interface Steps {
    void add(DrillStep.Kind kind, StepResult result, long startNanos);
  }

  /// What is left: a snapshot, and what is known of it from elsewhere.
  ///
  /// @param hashKv what all members answered at that revision, unsigned
  record Remains(Path snapshot, long writes, long revision, long hashKv) {
    /// Adds what the snapshot does not hold as the members served it.
    void compare(SourceFacts facts, Differences differences) {
      differences.compare("revision served by the lost members", revision, facts.revision());
      differences.compare(
          "hashkv served by the lost members", hashKv, facts.hashKv().unsignedHash());
    }
  }

  LostCluster(
      EtcdProgram program,
      Disk disk,
      DrillWatch watch,
      WorkArea area,
      DrillPlan plan,
      Steps steps) {
    this.program = program;
    this.disk = disk;
    this.watch = watch;
    this.area = area;
    this.plan = plan;
    this.steps = steps;
  }

  /// {@return what is left of the cluster; nothing if it failed before it was destroyed, which the
  /// steps tell}
  Optional<Remains> live(Duration loadTime) throws IOException {
    watch.begin("starting three members of " + program.describe());
    long start = System.nanoTime();
    Path directory = area.directory().resolve("lost");
    disk.createDirectories(directory);
    TrialSockets sockets = area.newSockets();
    TrialCluster cluster = TrialCluster.launch(program, sockets, directory, area);
    Optional<StepResult.Unhealthy> trouble = cluster.awaitHealthy(plan.healthLimit());
    if (trouble.isPresent()) {
      steps.add(DrillStep.Kind.START_NEW, trouble.get(), start);
      cluster.stop();
      return Optional.empty();
    }
    steps.add(
        DrillStep.Kind.START_NEW, new StepResult.Passed("healthy: " + program.describe()), start);
    return liveOn(cluster, sockets, directory, loadTime);
  }

  private Optional<Remains> liveOn(
      TrialCluster cluster, TrialSockets sockets, Path directory, Duration loadTime)
      throws IOException {
    List<EtcdClient> clients = new ArrayList<>();
    try {
      for (TrialSockets.Member member : sockets.members()) {
        clients.add(
            EtcdClient.open(
                ClientOptions.of(List.of(Endpoint.parse(member.clientUrl())))
                    .withCallLimit(CALL_LIMIT)));
      }
      watch.begin("writing through all three for " + loadTime.toSeconds() + " s");
      long start = System.nanoTime();
      DrillLoad.Told load = new DrillLoad(clients).run(loadTime);
      steps.add(DrillStep.Kind.LOAD, load.result(), start);

      watch.begin("saving a snapshot");
      long saveStart = System.nanoTime();
      Path snapshot = area.directory().resolve("snapshot.db");
      Differences differences = new Differences();
      Remains remains = save(clients, load, snapshot, differences);
      StepResult saved =
          differences.result(
              "revision %d, %d bytes; hashkv %08x on all three"
                  .formatted(remains.revision(), Files.size(snapshot), remains.hashKv()));
      steps.add(DrillStep.Kind.SAVE, saved, saveStart);

      long lossStart = System.nanoTime();
      cluster.kill();
      disk.deleteTree(directory);
      steps.add(
          DrillStep.Kind.DESTROY,
          new StepResult.Passed("killed, and their directories deleted"),
          lossStart);
      return differences.isEmpty() ? Optional.of(remains) : Optional.empty();
    } catch (UnavailableException e) {
      steps.add(
          DrillStep.Kind.SAVE,
          new StepResult.Unhealthy(FailureText.of(e), cluster.lastWords()),
          System.nanoTime());
      cluster.stop();
      return Optional.empty();
    } finally {
      clients.forEach(EtcdClient::close);
    }
  }

  /// Every acknowledged write made one revision, so the revision tells whether one is missing.
  private static Remains save(
      List<EtcdClient> clients, DrillLoad.Told load, Path snapshot, Differences differences)
      throws IOException {
    EtcdClient first = clients.getFirst();
    long revision = saveAll(first, snapshot);
    long least = DrillLoad.FIRST_REVISION - 1 + load.acknowledged();
    if (revision < least || revision > least + load.unanswered()) {
      differences.add(
          new Difference.Value(
              "revision after " + load.acknowledged() + " acknowledged writes",
              Long.toString(least),
              Long.toString(revision)));
    }
    long hash = Integer.toUnsignedLong(hashKv(first, revision));
    for (EtcdClient client : clients) {
      long other = Integer.toUnsignedLong(hashKv(client, revision));
      differences.compare(
          "hashkv at revision " + revision + " of " + client.endpoints().getFirst(), hash, other);
    }
    return new Remains(snapshot, load.acknowledged(), revision, hash);
  }

  /// Saves what the member holds once it has applied all that was acknowledged anywhere.
  ///
  /// A write that was never answered may still arrive meanwhile: then the file is saved again.
  ///
  /// @return the revision of the file
  private static long saveAll(EtcdClient member, Path snapshot) throws IOException {
    Endpoint endpoint = member.endpoints().getFirst();
    long deadline = System.nanoTime() + SAVE_LIMIT.toNanos();
    while (true) {
      // This read is linearizable, so the member first catches up with the leader.
      long before = member.range(ANY_KEY).getHeader().getRevision();
      try (OutputStream out = new BufferedOutputStream(NamedOutput.open(snapshot), 1 << 16)) {
        member.snapshot(endpoint, out, SAVE_LIMIT);
      }
      long after = member.status(endpoint).getHeader().getRevision();
      if (before == after || System.nanoTime() > deadline) {
        return after;
      }
    }
  }

  /// A member that follows may have to apply the last writes first.
  private static int hashKv(EtcdClient client, long revision) throws IOException {
    Retry retry = Retry.every(PAUSE).within(CALL_LIMIT);
    while (true) {
      try {
        HashKVResponse answer = client.hashKv(client.endpoints().getFirst(), revision);
        return answer.getHash();
      } catch (NotFoundException behind) {
        if (retry.isOver()) {
          throw behind;
        }
        TrialCluster.pause(retry.nextPause());
      }
    }
  }
}
