package io.fireweed.server.state;

import io.fireweed.format.bbolt.Db;
import io.fireweed.format.bbolt.DbOptions;
import io.fireweed.format.bbolt.DbOptions.Durability;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.raftlog.RaftSnapshot;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.Membership;
import io.fireweed.format.schema.MetaKey;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.wal.EntryCursor;
import io.fireweed.format.wire.Origin;
import io.fireweed.storage.apply.ApplyRules;
import io.fireweed.storage.apply.MembershipReplay;
import io.fireweed.storage.backend.Backend;
import io.fireweed.storage.backend.DirectBackend;
import io.fireweed.storage.membership.MemberStore;
import io.fireweed.storage.membership.RaftConfiguration;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The db that came with a leader's snapshot: `<index, 16 hex>.snap.db` beside the member's own.
///
/// ```
/// received ▸ checked ▸ voters and members written ▸ renamed to db ▸ directory forced
/// ```
///
/// Until the rename the member's own db is whole, and the snapshot's index above its index tells
/// the next start that there is something left to do, which [#settle] does.
///
/// Voters are those of the snapshot, never guessed from rows. Members are those that its text
/// names: of etcd up to 3.5 the rows can be wrong, and newer releases make the text from the rows.
public final class ReceivedDb {
  private static final Logger LOG = LoggerFactory.getLogger(ReceivedDb.class);
  private static final String SUFFIX = ".snap.db";

  /// For a member that cannot go on without it.
  static final String HINT =
      "remove this member from its cluster and add it again, with an empty directory";

  private final Disk disk;
  private final Path db;
  private final Path file;
  private final RaftSnapshot snapshot;

  /// @param db the member's own
  ReceivedDb(Disk disk, Path db, RaftSnapshot snapshot) {
    this.disk = disk;
    this.db = db;
    this.file = db.resolveSibling("%016x".formatted(snapshot.index()) + SUFFIX);
    this.snapshot = snapshot;
  }

  /// Brings a member's db, which nobody has open, in line with the newest raft snapshot of its log:
  /// finishes an exchange that was cut off, and corrects members that a restore by etcd 3.4 has
  /// left. Does nothing to a db that is ahead.
  ///
  /// @param newest of the log, if it has one
  /// @return where the db stands then
  /// @throws CorruptException if the db that came with the snapshot is damaged
  public static StoredPlace settle(Disk disk, Path db, Optional<RaftSnapshot> newest)
      throws IOException {
    StoredPlace place = StoredPlace.read(disk, db);
    return newest.isPresent() && new ReceivedDb(disk, db, newest.get()).settle(place)
        ? StoredPlace.read(disk, db)
        : place;
  }

  /// {@return whether anything was changed}
  private boolean settle(StoredPlace place) throws IOException {
    if (Long.compareUnsigned(place.index(), snapshot.index()) < 0 && disk.exists(file)) {
      LOG.atInfo().addKeyValue("path", file).log("Recovering from snapshot backend");
      open(Durability.EACH_COMMIT).close();
      publish();
      return true;
    }
    if (place.index() == snapshot.index() && lacksMembers(place)) {
      correctInPlace();
      return true;
    }
    return false;
  }

  private boolean lacksMembers(StoredPlace place) {
    Optional<Membership> told = place.index() == 0 ? Optional.empty() : told();
    return told.isPresent() && names(told.get()) && !ids(told.get()).equals(place.members());
  }

  /// Writes anew what a db says of its members, if that is doubtful: from the newest raft snapshot
  /// of its log and the entries behind it. Nobody has the db open, and it belongs to that log.
  ///
  /// @param newest of the log, at or before the db's index
  /// @param behind the entries behind it
  /// @return where the db stands then
  public static StoredPlace settleMembers(
      Disk disk,
      Path db,
      StoredPlace place,
      RaftSnapshot newest,
      EntryCursor behind,
      ApplyRules rules)
      throws IOException {
    ReceivedDb last = new ReceivedDb(disk, db, newest);
    Optional<Membership> told =
        newest.index() == 0
            ? Optional.of(new Membership(List.of(), Set.of(), Optional.empty()))
            : last.told().filter(last::names);
    if (place.index() == 0 || place.word() == StoredPlace.Word.GOOD || told.isEmpty()) {
      return place;
    }
    try (Db own = Db.open(disk, db, DbOptions.existing());
        DirectBackend backend = Backend.open(own)) {
      MembershipReplay replay =
          new MembershipReplay(backend, rules, told.get(), newest.confState());
      while (behind.next() && behind.entry().index() <= place.index()) {
        replay.apply(behind.entry());
      }
      backend.commit();
    }
    StoredPlace settled = StoredPlace.read(disk, db);
    LOG.atInfo()
        .addKeyValue("path", db)
        .addKeyValue("found", hex(place.members()))
        .addKeyValue("members", hex(settled.members()))
        .log("took the members from the log");
    return settled;
  }

  private void correctInPlace() throws IOException {
    try (Db own = Db.open(disk, db, DbOptions.existing());
        DirectBackend backend = Backend.open(own)) {
      correct(backend);
      backend.commit();
    }
  }

  /// Opens it for writing, and writes what the snapshot says beside it. Doing it again changes
  /// nothing.
  ///
  /// @throws CorruptException if it is damaged, or of another place in the log
  Db open(Durability durability) throws IOException {
    if (!disk.exists(file)) {
      throw new RefusedException(
          "failed to find database snapshot file (snap: snapshot file doesn't exist): " + file,
          HINT);
    }
    Db opened = Db.open(disk, file, DbOptions.existing().with(durability));
    try {
      requireIndex(opened);
      try (DirectBackend backend = Backend.open(opened)) {
        correct(backend);
        backend.commit();
      }
      return opened;
    } catch (IOException | RuntimeException refused) {
      try (opened) {
        throw refused;
      }
    }
  }

  private void requireIndex(Db opened) throws IOException {
    try (ReadTx tx = opened.read()) {
      long index = MetaRows.of(tx).consistentIndex().orElse(0);
      if (index != snapshot.index()) {
        throw new CorruptException(
            "%s: consistent index %d expected, as in the snapshot that it came with, found %d"
                .formatted(file, snapshot.index(), index));
      }
    }
  }

  private void correct(DirectBackend backend) {
    MemberStore members = MemberStore.open(backend);
    Optional<Membership> told = told();
    if (told.isPresent() && names(told.get())) {
      members.correct(told.get());
    } else if (!names(members.membership())) {
      throw new CorruptException(
          "%s: members %s expected, as raft has them, found %s in the snapshot and %s in the db"
              .formatted(
                  file,
                  hex(snapshot.confState().members()),
                  told.map(membership -> hex(ids(membership))).orElse("nothing readable"),
                  hex(ids(members.membership()))));
    }
    members.readmit(snapshot.confState().members());
    RaftConfiguration.open(backend, members.members()).correct(snapshot.confState(), backend);
    backend
        .bucket(EtcdBucket.META)
        .put(MetaKey.TERM.bytes(), MetaRows.encodeNumber(snapshot.term()));
  }

  /// {@return what the snapshot's text says; nothing if it cannot be read, as 3.7 never does}
  private Optional<Membership> told() {
    Origin where = new Origin("raft snapshot at " + snapshot.index(), 0);
    try {
      return Optional.of(Membership.decode(snapshot.data().segment(), where));
    } catch (CorruptException unreadable) {
      LOG.atWarn()
          .addKeyValue("snapshot-index", snapshot.index())
          .addKeyValue("error", unreadable.getMessage())
          .log("the members are taken from the db, as the text of the snapshot is unreadable");
      return Optional.empty();
    }
  }

  /// {@return whether everybody is named whom raft knows}
  private boolean names(Membership membership) {
    return ids(membership).containsAll(snapshot.confState().members());
  }

  private static Set<Long> ids(Membership membership) {
    return membership.members().stream()
        .map(member -> member.id().value())
        .collect(Collectors.toSet());
  }

  private static String hex(Set<Long> ids) {
    return ids.stream().map(MemberId::new).sorted().toList().toString();
  }

  /// Lets it take the place of the member's own db, durably.
  void publish() throws IOException {
    disk.replace(file, db);
    Path directory = db.toAbsolutePath().getParent();
    if (directory != null) {
      disk.forceDirectory(directory);
    }
  }

  /// Deletes what came before it and was never used.
  void deleteOlder() throws IOException {
    Path directory = db.toAbsolutePath().getParent();
    if (directory == null) {
      return;
    }
    String own = String.valueOf(file.getFileName());
    for (Path other : disk.list(directory)) {
      String name = String.valueOf(other.getFileName());
      if (name.length() == own.length() && name.endsWith(SUFFIX) && name.compareTo(own) < 0) {
        disk.delete(other);
      }
    }
  }

  /// {@return where it stands before it is published}
  Path file() {
    return file;
  }
}
