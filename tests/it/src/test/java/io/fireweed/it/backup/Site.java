package io.fireweed.it.backup;

import io.fireweed.api.rpc.MaintenanceGrpc;
import io.fireweed.api.rpc.MoveLeaderRequest;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.bbolt.Db;
import io.fireweed.format.bbolt.DbOptions;
import io.fireweed.format.bbolt.WriteBucket;
import io.fireweed.format.bbolt.WriteTx;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.it.cluster.Cluster;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.cluster.Member;
import io.fireweed.it.served.Client;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// A cluster that can be lost and brought back at its old addresses, with its old id.
final class Site implements AutoCloseable {
  private final Path folder;
  private final Cluster cluster;
  private Client client;

  Site(Path folder, Kind kind, int size, String... more) throws IOException {
    kind.programs();
    List<String> flags = new ArrayList<>(List.of("--pre-vote", "--bcrypt-cost=4"));
    if (size == 1) {
      flags.addAll(List.of("--heartbeat-interval=10", "--election-timeout=50"));
    }
    flags.addAll(List.of(more));
    this.folder = Files.createTempDirectory(folder, "site");
    this.cluster = Cluster.planned(ClusterPlan.of(size), this.folder, flags);
    IntStream.range(0, size).forEach(_ -> cluster.place(kind));
    start();
  }

  void start() {
    members().forEach(member -> member.start(cluster.present(), "new"));
    members().forEach(member -> member.running().awaitReady(Member.PATIENCE));
    client = member(0).connect().patientFor(Member.PATIENCE);
  }

  /// Ends all members, and takes their data.
  void lose() throws IOException {
    close();
    for (Member member : members()) {
      new LocalDisk().deleteTree(member.directory());
    }
  }

  /// Brings back exactly the keys of a point, also those that a restore takes for stale locks.
  void restore(Saver saver, String moment, String bump) throws IOException {
    String token = cluster.present().token();
    restore(saver, moment, List.of("--bump", bump, "--token", token, "--drop-stale-locks=false"));
  }

  void restore(Saver saver, String moment, List<String> flags) throws IOException {
    lose();
    Stream<String> places =
        Stream.of(
            "--members", cluster.present().initialCluster(), "--output-dir", folder.toString());
    saver
        .read("restore", moment, Stream.concat(places, flags.stream()).toArray(String[]::new))
        .requireSuccess();
    start();
  }

  /// {@return a client of the first member}
  Client client() {
    return client;
  }

  /// Grants the leases from 1 to `count`, many at a time.
  void grant(int count, long seconds) {
    try (ExecutorService threads = Executors.newFixedThreadPool(64)) {
      LongStream.rangeClosed(1, count)
          .mapToObj(id -> CompletableFuture.runAsync(() -> client.grant(id, seconds), threads))
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  void etcdctl(String words) {
    member(0).running().etcdctl(words.split(" ", -1)).requireSuccess();
  }

  List<Member> members() {
    return cluster.members();
  }

  Member member(int index) {
    return members().get(index);
  }

  long id(int index) {
    return member(index).status().getHeader().getMemberId();
  }

  Member leader() {
    return cluster.awaitLeader();
  }

  void lead(int index) {
    Eventually.within(
        Member.PATIENCE,
        member(index)::lastWords,
        () -> {
          Member leader = leader();
          if (leader != member(index)) {
            try (Client old = leader.connect()) {
              old.patientFor(Duration.ofSeconds(2))
                  .call(
                      MaintenanceGrpc.getMoveLeaderMethod(),
                      MoveLeaderRequest.newBuilder().setTargetID(id(index)).build());
            }
          }
          return leader == member(index);
        });
  }

  /// Moves the leadership of three members, or kills one and starts it again.
  void changeLeader(Random random) {
    if (random.nextBoolean()) {
      lead((members().indexOf(leader()) + 1 + random.nextInt(2)) % 3);
    } else {
      Member victim = random.nextBoolean() ? leader() : member(random.nextInt(3));
      victim.kill();
      victim.restart();
      victim.awaitReady();
    }
  }

  List<String> urls() {
    return members().stream().map(member -> member.place().clientUrl()).toList();
  }

  /// Changes the `key` bucket of a member behind its back.
  void change(int index, Consumer<WriteBucket> change) throws IOException {
    member(index).catchUp();
    member(index).stop();
    try (Db db = Db.open(new LocalDisk(), db(index), DbOptions.existing());
        WriteTx tx = db.begin()) {
      change.accept(tx.requireBucket(EtcdBucket.KEY.bytes()));
      tx.commit();
    }
    member(index).restart();
    member(index).awaitReady();
  }

  Path db(int index) {
    return member(index).directory().resolve("member/snap/db");
  }

  @Override
  public void close() {
    client.close();
    cluster.close();
  }
}
