package io.fireweed.host.verify;

import io.fireweed.format.bbolt.CheckReport;
import io.fireweed.format.bbolt.Checker;
import io.fireweed.format.bbolt.Finding;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.format.schema.check.SchemaCheck;
import io.fireweed.format.schema.check.SchemaFinding;
import io.fireweed.format.schema.check.SchemaReport;
import io.fireweed.format.schema.check.UnknownEncoding;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.format.schema.hash.StatusHash;
import io.fireweed.format.schema.hash.StatusVisitor;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// What every program asks before it answers from a db: may its content be believed?
///
/// The answer is that of [Verification], which `fireweed verify` prints, in a third of the time:
/// one walk over the pages, whose rows another thread looks at. Only where they look odd a second
/// walk tells what is wrong. What the file is asked for most comes from the same reading.
///
/// @param pages what is wrong with the structure
/// @param damage errors in the rows, the first of them, one line each
/// @param damageCount how many errors there are in pages and rows
/// @param contents what is in the file, as far as its rows can be read
/// @param unknownEncoding present if a newer release of etcd may explain the errors in its rows
public record Examination(
    Path file,
    CheckReport pages,
    List<String> damage,
    long damageCount,
    Optional<Contents> contents,
    Optional<UnknownEncoding> unknownEncoding) {
  private static final int SHOWN = 10;

  /// Whose keys are in a db.
  public enum Keyspace {
    /// Nothing was ever written.
    EMPTY,
    /// Some begin with `/registry/`: clients that hold on to revisions for weeks.
    KUBERNETES,
    OTHER
  }

  /// What is in a db.
  ///
  /// @param computedHashKv empty after [Examination#withoutHashKv]
  /// @param keyRowsHash like HashKV, but also over rows that a compaction has yet to remove
  public record Contents(
      StatusHash status, Optional<HashKv> computedHashKv, int keyRowsHash, Keyspace keyspace) {
    public HashKv hashKv() {
      return computedHashKv.orElseThrow();
    }
  }

  public Examination {
    damage = List.copyOf(damage);
  }

  /// Reads the newest state of a file; its digest is a question of its own.
  ///
  /// @throws CorruptException if the file changes meanwhile
  public static Examination of(SnapshotImage image) throws IOException {
    try (ReadTx tx = image.db().readDamaged(image.db().current())) {
      return of(tx);
    }
  }

  /// Makes the same checks, but leaves out the HashKV, for which a compacted db is read twice.
  public static Examination withoutHashKv(SnapshotImage image) throws IOException {
    try (ReadTx tx = image.db().readDamaged(image.db().current())) {
      return withoutHashKv(tx);
    }
  }

  /// The same for one state of a db.
  public static Examination withoutHashKv(ReadTx tx) throws IOException {
    return walk(tx, /* wantsHashKv= */ false);
  }

  /// Reads one state of a db.
  ///
  /// @throws CorruptException if the file changes meanwhile
  public static Examination of(ReadTx tx) throws IOException {
    return walk(tx, /* wantsHashKv= */ true);
  }

  private static Examination walk(ReadTx tx, boolean wantsHashKv) throws IOException {
    try (ExecutorService other = Executors.newSingleThreadExecutor()) {
      HandOver handOver = new HandOver();
      Future<Rows> following = other.submit(() -> follow(tx, handOver, wantsHashKv));
      CheckReport pages;
      try (handOver) {
        pages = Checker.check(tx, handOver);
      }
      Rows rows = waitFor(following, pages);
      if (!pages.isClean()) {
        List<String> lines = pages.findings().stream().map(Finding::line).toList();
        return of(tx, pages, lines, pages.findingCount(), Optional.empty());
      }
      return rows.oddity.isPresent()
          ? closer(tx, pages, rows)
          : of(tx, pages, List.of(), 0, rows.contents);
    }
  }

  /// Reads a file and its digest at the same time, and refuses it unless both are right.
  ///
  /// @return what is in it
  /// @throws CorruptException if the digest, a page or a row is not as it must be
  public static Contents require(SnapshotImage image) throws IOException {
    try (ExecutorService other = Executors.newSingleThreadExecutor()) {
      Future<SnapshotImage.Digest> digest = other.submit(image::digest);
      Examination examined = of(image);
      image.requireSound(Waiting.on(digest));
      return examined.requireSound();
    }
  }

  /// Reads a finished db back, and appends its digest. {@return what is in it}
  public static Examination seal(Disk disk, Path db) throws IOException {
    try (DiskFile file = disk.openWrite(db);
        ExecutorService other = Executors.newSingleThreadExecutor();
        SnapshotImage image = SnapshotImage.open(disk, db)) {
      Future<Bytes> digest = other.submit(() -> Sha256Trailer.of(image.db().image()));
      try {
        return of(image);
      } finally {
        file.write(Waiting.on(digest).buffer(), file.size());
      }
    }
  }

  public boolean isSound() {
    return damageCount == 0;
  }

  /// {@return what is in the file}
  ///
  /// @throws CorruptException if a page or a row is damaged
  public Contents requireSound() {
    requireKnownEncoding(file.toString());
    if (!isSound()) {
      throw new CorruptException(
          told(),
          Advice.of("see all of it with: ")
              .run("fireweed verify " + ShellWord.of(file))
              .and("; to look inside all the same: ")
              .run("fireweed ls " + ShellWord.of(file) + " --skip-hash-check"));
    }
    return contents.orElseThrow();
  }

  /// Refuses a db whose errors may only be the encoding of a newer etcd.
  ///
  /// @param db names it in the message
  public void requireKnownEncoding(String db) {
    if (unknownEncoding.isPresent()) {
      throw unknownEncoding.get().refusal(db, damage.getFirst());
    }
  }

  /// {@return what is wrong, the first lines of it}
  public String told() {
    StringBuilder text = new StringBuilder();
    text.append(file).append(": ").append(pages.isClean() ? "rows" : "structure");
    text.append(" damaged, with ").append(damageCount);
    text.append(damageCount == 1 ? " error:" : " errors:");
    damage.stream().limit(SHOWN).forEach(line -> text.append("\n  ").append(line));
    unknownEncoding.ifPresent(unknown -> text.append("\n  ").append(unknown.advice("the db")));
    return text.toString();
  }

  /// What the other thread found.
  ///
  /// @param oddity why the rows must be looked at closer
  private record Rows(Optional<Contents> contents, Optional<String> oddity) {}

  private static Rows follow(ReadTx tx, HandOver handOver, boolean wantsHashKv) {
    try (StatusVisitor status = new StatusVisitor(tx);
        SchemaCheck others = SchemaCheck.besidesKeys(tx)) {
      handOver.deliver(new BothVisitors(status, others));
      boolean isOdd = status.isSuspicious() || !others.finish().isSound();
      StatusHash counts = status.finish(tx.sizeBytes());
      Keyspace keyspace =
          counts.revision() == 0
              ? Keyspace.EMPTY
              : status.isKubernetes() ? Keyspace.KUBERNETES : Keyspace.OTHER;
      Optional<HashKv> hashKv = wantsHashKv ? Optional.of(status.hashKv(tx)) : Optional.empty();
      Contents contents = new Contents(counts, hashKv, status.keyRowsHash(), keyspace);
      return new Rows(Optional.of(contents), isOdd ? Optional.of("") : Optional.empty());
    } catch (CorruptException refused) {
      return new Rows(Optional.empty(), Optional.of(String.valueOf(refused.getMessage())));
    } catch (InternalError fault) {
      throw new CorruptException(tx.file() + ": file was shortened while it was read", fault);
    }
  }

  /// Where the pages are damaged they say it better than what came of their rows.
  private static Rows waitFor(Future<Rows> following, CheckReport pages) throws IOException {
    try {
      return Waiting.on(following);
    } catch (RuntimeException unneeded) {
      if (pages.isClean()) {
        throw unneeded;
      }
      return new Rows(Optional.empty(), Optional.empty());
    }
  }

  private static Examination closer(ReadTx tx, CheckReport pages, Rows rows) {
    SchemaReport report = SchemaCheck.check(tx);
    List<String> lines =
        report.findings().stream()
            .filter(finding -> finding.severity() == SchemaFinding.Severity.ERROR)
            .map(SchemaFinding::message)
            .toList();
    if (report.isSound() && rows.contents.isEmpty()) {
      return of(tx, pages, List.of(rows.oddity.orElseThrow()), 1, Optional.empty());
    }
    return new Examination(
        tx.file(), pages, lines, report.errorCount(), rows.contents, report.unknownEncoding());
  }

  private static Examination of(
      ReadTx tx, CheckReport pages, List<String> damage, long count, Optional<Contents> contents) {
    return new Examination(tx.file(), pages, damage, count, contents, Optional.empty());
  }
}
