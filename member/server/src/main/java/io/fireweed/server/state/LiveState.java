package io.fireweed.server.state;

import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.TxnRequest;
import io.fireweed.format.bbolt.Db;
import io.fireweed.format.bbolt.DbOptions;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.bbolt.SnapshotSink;
import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.raftlog.ConfState;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.RaftSnapshot;
import io.fireweed.format.schema.AlarmRow;
import io.fireweed.format.schema.ConfStateRow;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.schema.EtcdVersion;
import io.fireweed.format.schema.MetaKey;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.format.schema.hash.HashRpc;
import io.fireweed.format.wire.Bytes;
import io.fireweed.server.metrics.Metrics;
import io.fireweed.storage.apply.Answered;
import io.fireweed.storage.apply.ApplyRules;
import io.fireweed.storage.auth.PasswordHasher;
import io.fireweed.storage.backend.PinnedRows;
import io.fireweed.storage.membership.StoredMembership;
import io.fireweed.storage.mvcc.KeyIndex;
import io.fireweed.storage.mvcc.KeyRange;
import io.fireweed.storage.mvcc.KeyStore;
import io.fireweed.storage.mvcc.RangeQuery;
import io.fireweed.storage.mvcc.RangeRows;
import io.fireweed.storage.watch.ChangeListener;
import io.fireweed.storage.watch.History;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.LongSupplier;

/// The state of a member that runs: the stores over its db.
///
/// [#apply] works on memory alone; what has gathered is committed every hundred milliseconds or ten
/// thousand changes, by a thread of its own or, in virtual time, by whoever calls [#step]. Reads
/// see everything applied. What is lost in a crash is in the log, from the index on that the db
/// names: whoever opens the state applies it again.
///
/// When the db cannot be written, [#apply] fails and so does everything that waits; reads go on.
public final class LiveState implements StateMachine, Upkeep, History, AutoCloseable {
  private final WatchedDisk disk;
  private final Path path;
  private final StateOptions options;
  private final GuardedStores stores;
  private final CommitQueue queue;
  private final Committer committer;
  private final Turns turns;
  private final CompactionRunner compactions;
  private final CompactionHashes hashes;
  private final Installation installation;
  private final Applying applying;
  private final RangeReader ranges;
  private final AnswerRoom answerRoom = AnswerRoom.ofHeap();
  private final Metrics metrics;
  private final ReadMeter readMeter;

  /// Who works beside those who apply and read.
  private enum Workers {
    THREADS,
    CALLER
  }

  /// What is given to a state when it is opened.
  private record Setup(
      Disk disk,
      Path path,
      ApplyRules rules,
      PasswordHasher hasher,
      StateOptions options,
      StateMeters meters,
      Clocks clocks,
      Workers workers) {}

  private LiveState(Setup setup, WatchedDisk disk, Db db, Stores opened) {
    StateMeters meters = setup.meters();
    this.metrics = meters.metrics();
    OperationCounts counts = new OperationCounts(metrics.mvcc());
    SlowRequests slow = new SlowRequests(metrics.member().slowApplies(), meters.slowApply());
    this.readMeter = new ReadMeter(meters, counts, slow);
    this.disk = disk;
    this.path = setup.path();
    this.options = setup.options();
    this.stores = new GuardedStores(opened);
    this.queue = new CommitQueue(options, setup.clocks().nanoTime());
    this.hashes =
        new CompactionHashes(
            switch (setup.workers()) {
              case THREADS -> LiveState::inBackground;
              case CALLER -> Runnable::run;
            });
    this.compactions =
        new CompactionRunner(
            stores,
            queue,
            options,
            setup.rules().tombstones(),
            hashes,
            metrics.mvcc(),
            setup.clocks().wall());
    this.committer = new Committer(stores, queue, compactions, db, metrics.disk().commit());
    this.turns =
        switch (setup.workers()) {
          case THREADS -> new TurnThread(queue, committer);
          case CALLER -> new SteppedTurns(queue, committer);
        };
    this.installation =
        new Installation(
            disk,
            path,
            options,
            setup.rules(),
            setup.hasher(),
            stores,
            queue,
            committer,
            compactions,
            hashes);
    this.applying =
        new Applying(
            stores,
            queue,
            turns,
            compactions,
            new ApplyMeter(meters, counts, slow),
            answerRoom.appliedBytes());
    this.ranges = new RangeReader(stores);
  }

  private static void inBackground(Runnable hash) {
    var _ = Thread.ofPlatform().name("compaction-hash").daemon().start(hash);
  }

  /// Opens the db, which is made if it is not there, reads its rows, and begins to commit.
  ///
  /// @param path of the db; locked until [#close]
  /// @param hasher for the passwords in logs of 3.4
  /// @throws CorruptException if a page or row that is needed is damaged
  /// @throws io.fireweed.format.fault.RefusedException if another program has it open
  public static LiveState open(
      Disk disk, Path path, ApplyRules rules, PasswordHasher hasher, StateOptions options)
      throws IOException {
    return open(disk, path, rules, hasher, options, StateMeters.unread());
  }

  /// Opens the db as the other method does, and records what happens.
  public static LiveState open(
      Disk disk,
      Path path,
      ApplyRules rules,
      PasswordHasher hasher,
      StateOptions options,
      StateMeters meters)
      throws IOException {
    return open(
        new Setup(disk, path, rules, hasher, options, meters, Clocks.SYSTEM, Workers.THREADS));
  }

  /// Opens the db as the other methods do, without any thread: [#step] does what one would do, and
  /// whoever waits for something does it there and then. All calls by one thread, and the same ones
  /// at the same times write the same.
  ///
  /// @param nanoTime the clock by which commits are due
  public static LiveState openStepped(
      Disk disk,
      Path path,
      ApplyRules rules,
      PasswordHasher hasher,
      StateOptions options,
      LongSupplier nanoTime)
      throws IOException {
    return open(
        new Setup(
            disk,
            path,
            rules,
            hasher,
            options,
            StateMeters.unread(),
            Clocks.virtual(nanoTime),
            Workers.CALLER));
  }

  private static LiveState open(Setup setup) throws IOException {
    WatchedDisk disk = new WatchedDisk(setup.disk());
    Path path = setup.path();
    if (!disk.exists(path)) {
      // A db that a crash has left without its meta pages would pass for a damaged one.
      Path part = path.resolveSibling(path.getFileName() + AtomicFile.PART);
      disk.delete(part);
      Db.open(disk, part, DbOptions.create().with(setup.options().durability())).close();
      AtomicFile.publish(disk, part, path);
    }
    Db db = Db.open(disk, path, DbOptions.existing().with(setup.options().durability()));
    try {
      Stores opened = Stores.over(db, setup.rules(), setup.hasher());
      LiveState state = new LiveState(setup, disk, db, opened);
      Defragmentation.removeUnfinished(disk, path);
      state.compactions.begin(opened.applier());
      state.turns.begin();
      return state;
    } catch (IOException | RuntimeException refused) {
      try (db) {
        throw refused;
      }
    }
  }

  /// Does what is due, if anything is: one commit, or one step of a compaction. Only of a state
  /// that was opened for it.
  ///
  /// @return nanoseconds until there is more to do if nothing new comes, 0 for at once, or
  ///   [Long#MAX_VALUE]
  public long step() {
    if (turns instanceof SteppedTurns stepped) {
      return stepped.step();
    }
    throw new IllegalStateException("this state has a thread of its own");
  }

  /// Adds one who is told of changes, inside the lock, on the thread that applies. To be called
  /// before the first [#apply].
  public void listen(ChangeListener listener) {
    applying.listen(listener);
  }

  /// Adds one who is told of entries, in the same way.
  public void follow(EntryListener follower) {
    applying.follow(follower);
  }

  @Override
  public List<Answered> apply(List<Entry> entries) {
    return applying.apply(entries);
  }

  /// Takes over what the log says of the place where the db stands, as far as the db does not: who
  /// votes there, and rows of members that were remembered. Before the first entry is applied.
  public void settle(ConfState voters) {
    boolean _ =
        stores.change(() -> {
          stores.applier().settle(voters);
          return true;
        });
    queue.changed(1);
  }

  @Override
  public void install(RaftSnapshot received) throws IOException {
    if (Long.compareUnsigned(received.index(), appliedIndex()) > 0) {
      installation.run(received, applying::installed);
    }
  }

  @Override
  public void limit(long quotaBytes, Runnable outgrown) {
    applying.limit(
        new DbRoom(
            this::sizeBytes,
            quotaBytes,
            () -> look(tables -> tables.alarms().isSet(AlarmRow.Type.NOSPACE)),
            outgrown));
  }

  @Override
  public long revision() {
    return applying.revision();
  }

  @Override
  public long compactRevision() {
    return applying.compactRevision();
  }

  @Override
  public long appliedIndex() {
    return applying.appliedIndex();
  }

  /// {@return who votes after it}
  public ConfState confState() {
    return stores.read(() -> stores.applier().confState());
  }

  @Override
  public long durableIndex() {
    return committer.durableIndex();
  }

  @Override
  public long awaitedCall() {
    return queue.isAwaited() ? disk.callUnderWay() : 0;
  }

  @Override
  public RangeRows range(RangeQuery query, Permit permit, AnswerRoom.Share share) {
    return readMeter.range(query, () -> ranges.range(query, permit, share));
  }

  @Override
  public AnswerRoom answerRoom() {
    return answerRoom;
  }

  @Override
  public Answered read(TxnRequest txn, Permit permit, AnswerRoom.Share share) {
    return readMeter.txn(txn, () -> ranges.read(txn, permit, share));
  }

  @Override
  public Optional<EtcdError> refusal(TxnRequest txn, Permit permit) {
    return stores.read(() -> stores.applier().refuse(txn, permit.check(stores.tables())));
  }

  @Override
  public <T> T look(Function<Tables, T> question) {
    return stores.read(() -> question.apply(stores.tables()));
  }

  @Override
  public void scan(long from, long to, RowSink sink) {
    try (PinnedRows rows = pin()) {
      rows.scan(from, to, (main, _, kind, row) -> sink.take(Applying.kindOf(kind), main, row));
    }
  }

  @Override
  public Optional<Bytes> rowAt(Bytes key, long revision) {
    return stores.read(() -> {
      KeyStore keys = stores.applier().keys();
      boolean isGone = revision < keys.compactRevision() || revision > keys.revision();
      long ref = isGone ? KeyIndex.NONE : keys.index().find(key.segment());
      long place = ref == KeyIndex.NONE ? ref : keys.index().rowAt(ref, revision);
      return place == KeyIndex.NONE
          ? Optional.empty()
          : Optional.of(keys.rows().row(keys.index().main(place), keys.index().sub(place)));
    });
  }

  private PinnedRows pin() {
    return stores.read(() -> stores.backend().pin());
  }

  /// Commits everything applied so far.
  ///
  /// @return the index up to which the db reflects the log now
  /// @throws io.fireweed.format.fault.UnavailableException if the db cannot be written
  public long flush() throws IOException {
    return await(queue.flush());
  }

  @Override
  public CompletableFuture<Void> compacted(long revision) {
    return compactions.finished(revision).thenAccept(_ -> {});
  }

  @Override
  public long sizeBytes() {
    return committer.sizeBytes();
  }

  @Override
  public long sizeInUseBytes() {
    return committer.sizeBytes() - committer.freeBytes();
  }

  /// {@return the readers of the db that have not ended}
  public int openReadCount() {
    return committer.db().readerCount();
  }

  @Override
  public int hash() throws IOException {
    long began = System.nanoTime();
    flush();
    try (PinnedRows rows = pin()) {
      return HashRpc.compute(rows.committed(), EtcdRelease.V3_7);
    } finally {
      metrics.mvcc().hash().observeSince(began);
    }
  }

  @Override
  public KeyspaceHash hashKv(long revision) throws IOException {
    // As in etcd, a compaction's hash outlasts later compactions, and does not count as a scan.
    Optional<HashKv> noted = hashes.find(revision).filter(_ -> revision > 0);
    if (noted.isPresent()) {
      return toHash(noted.get(), revision());
    }
    long current =
        stores.read(() -> {
          KeyStore keys = stores.applier().keys();
          keys.refuse(revision)
              .ifPresent(refused -> {
                throw new RefusedCall(refused);
              });
          return keys.revision();
        });
    long began = System.nanoTime();
    HashKv hash = computeHash(revision);
    metrics.mvcc().hashRev().observeSince(began);
    return toHash(hash, Math.max(current, hash.hashRevision()));
  }

  /// Where no key is alive, etcd hashes every row that is there, those too that a compaction has
  /// yet to delete. Members would differ by how far they are, so such a compaction is waited for.
  private HashKv computeHash(long revision) throws IOException {
    while (true) {
      flush();
      long target;
      try (PinnedRows rows = pin()) {
        HashKv hash = HashKv.compute(rows.committed(), Math.max(revision, 0));
        MetaRows meta = MetaRows.of(rows.committed());
        if (meta.scheduledCompact().equals(meta.finishedCompact())
            || isAnyKnownAlive(hash.hashRevision())) {
          return hash;
        }
        target = hash.compactRevision();
      } catch (NotFoundException compactedMeanwhile) {
        throw new RefusedCall(EtcdError.COMPACTED);
      }
      boolean _ = await(compactions.finished(target));
    }
  }

  /// If a compaction has passed the revision meanwhile, nothing is known. The hash is then computed
  /// again, because a call for the newest revision must not be refused.
  private boolean isAnyKnownAlive(long revision) {
    RangeQuery count =
        new RangeQuery(
            KeyRange.all(),
            revision,
            0,
            RangeQuery.Order.NONE,
            RangeQuery.Target.KEY,
            RangeQuery.Content.COUNT,
            RangeQuery.Bounds.NONE);
    try (AnswerRoom.Share share = answerRoom.share()) {
      return ranges.range(count, Permit.GIVEN, share).count() > 0;
    } catch (RefusedCall refused) {
      if (refused.error() != EtcdError.COMPACTED) {
        throw refused;
      }
      return false;
    }
  }

  /// {@return the hashes that the last compactions left, of everything up to each of them}
  public List<KeyspaceHash> compactionHashes() {
    long current = revision();
    return hashes.all().stream().map(hash -> toHash(hash, current)).toList();
  }

  private static KeyspaceHash toHash(HashKv hash, long current) {
    return new KeyspaceHash(hash.hash(), hash.hashRevision(), hash.compactRevision(), current);
  }

  /// Reads go on meanwhile, and so does [#apply], until too much waits for the next commit.
  @Override
  public void defragment() throws IOException {
    boolean _ =
        committer.between(() -> {
          new Defragmentation(disk, path, options, stores, queue, metrics.disk()).run(committer);
          return true;
        });
  }

  @Override
  public DbImage image() throws IOException {
    flush();
    return image(pin());
  }

  @Override
  public RaftImage raftImage() throws IOException {
    PinnedRows rows = committer.between(this::pinForOthers);
    try {
      ReadTx tx = rows.committed();
      MetaRows meta = MetaRows.of(tx);
      ConfState voters = meta.confState().map(ConfStateRow::state).orElse(ConfState.EMPTY);
      long index = meta.consistentIndex().orElse(0);
      if (index == 0 || voters.voters().isEmpty()) {
        throw new IllegalStateException(path + ": nothing was applied that another member needs");
      }
      RaftSnapshot raft =
          new RaftSnapshot(StoredMembership.of(tx).encode(), voters, index, meta.term().orElse(0));
      return new RaftImage(raft, image(rows));
    } catch (RuntimeException refused) {
      try (rows) {
        throw refused;
      }
    }
  }

  /// Commits everything, and pins it as it was without a storage version. The row is back with the
  /// next commit; a crash before leaves a db that any release takes for one of 3.5.
  private PinnedRows pinForOthers() throws IOException {
    Bytes key = MetaKey.STORAGE_VERSION.bytes();
    boolean hidden = stores.change(() -> stores.backend().bucket(EtcdBucket.META).delete(key));
    committer.commit(List.of());
    PinnedRows rows = pin();
    if (hidden) {
      queue.changed(stores.change(applying::renewStorageVersion));
    }
    return rows;
  }

  private DbImage image(PinnedRows rows) {
    return new DbImage() {
      @Override
      public long sizeBytes() {
        return rows.committed().sizeBytes();
      }

      @Override
      public String storageVersion() {
        return MetaRows.of(rows.committed()).storageVersion().map(EtcdVersion::toString).orElse("");
      }

      @Override
      public void copyTo(SnapshotSink sink) throws IOException {
        long began = System.nanoTime();
        long _ = rows.committed().copyTo(sink);
        metrics.disk().backendSnapshot().observeSince(began);
      }

      @Override
      public void close() {
        rows.close();
      }
    };
  }

  private <T> T await(CompletableFuture<T> answer) throws IOException {
    try {
      return turns.await(answer);
    } catch (CompletionException failed) {
      if (failed.getCause() instanceof IOException trouble) {
        throw new IOException(trouble.getMessage(), trouble);
      }
      if (failed.getCause() instanceof RuntimeException refused) {
        throw refused;
      }
      throw failed;
    }
  }

  /// Commits what is applied, if the disk lets it, and closes the db.
  @Override
  public void close() {
    turns.end();
    stores.close();
  }
}
