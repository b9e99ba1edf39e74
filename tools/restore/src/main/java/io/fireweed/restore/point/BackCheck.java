package io.fireweed.restore.point;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.schema.Amendment;
import io.fireweed.format.schema.AuthRows;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.wire.Bytes;
import io.fireweed.restore.history.History;
import io.fireweed.restore.later.JobSearch;
import io.fireweed.restore.later.LaterBackups;
import io.fireweed.restore.later.LaterRows;
import io.fireweed.restore.later.UsersChoice;
import io.fireweed.restore.later.UsersDecision;
import io.fireweed.restore.later.UsersDifference;
import io.fireweed.restore.locks.DroppedLocks;
import io.fireweed.restore.locks.LockPolicy;
import io.fireweed.restore.locks.LockSearch;
import io.fireweed.restore.locks.StaleLocks;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Compares an earlier point with what happened afterwards, for every command that goes back in
/// time. It decides on stale locks and users, and tells the listener.
///
/// Later backups that cannot be read stop nothing, because their damage may be the very reason for
/// going back. Each comparison that is missed then counts as a loss.
public final class BackCheck {
  private final BackOptions options;
  private final Optional<Predicate<Bytes>> part;
  private final PointListener listener;
  private final Instant now;
  private final SortedMap<String, List<String>> missedByCause = new TreeMap<>();

  /// @param part the keys that are restored, if not all are. A part has no users
  public BackCheck(
      BackOptions options, Optional<Predicate<Bytes>> part, PointListener listener, Instant now) {
    this.options = options;
    this.part = part;
    this.listener = listener;
    this.now = now;
  }

  /// Compares a revision of a db with its newest. A db has no earlier users.
  BackDecisions of(OpenPoint point) throws IOException {
    History db = point.history();
    if (point.revision() == db.revision()) {
      return BackDecisions.NONE;
    }
    StaleLocks stale = new LockSearch(selection()).inFile(db, point.revision());
    tell(stale);
    return told(
        new BackDecisions(
            new Amendment(stale.droppedRows(options.locks()), Optional.empty()),
            Optional.empty(),
            Optional.empty(),
            JobSearch.in(
                db, point.revision(), selection(), LaterRows.inFile(db, point.revision()), now),
            List.of()));
  }

  /// @param earlier a restore that this call repeats, whose locks it takes over
  BackDecisions of(RepositoryPoint point, Moment asked, Optional<EarlierRestore> earlier)
      throws IOException {
    // The newest point of a cluster that was replaced is an earlier point too.
    boolean isNewest =
        asked instanceof Moment.Latest
            && new ClusterGenerations(point.catalog())
                .findSuccessor(point.built().generation())
                .isEmpty();
    return isNewest
        ? BackDecisions.NONE
        : told(decide(point.catalog(), point.built(), point.scratch(), earlier));
  }

  /// Only a restore reports its Jobs and losses here. A plan prints them itself.
  private BackDecisions told(BackDecisions decisions) {
    if (!decisions.jobs().isEmpty()) {
      listener.hear(new PointRemark.JobsRunAgain(decisions.jobs()));
    }
    decisions.losses().forEach(text -> listener.hear(new PointRemark.Missing(text)));
    return decisions;
  }

  /// Compares a point of a repository with the later backups.
  ///
  /// @throws RefusedException if the users differ or a key may be a lock or data, and the operator
  ///   has not chosen
  public BackDecisions of(Catalog catalog, BuiltPoint point, Scratch scratch) throws IOException {
    return decide(catalog, point, scratch, Optional.empty());
  }

  private BackDecisions decide(
      Catalog catalog, BuiltPoint point, Scratch scratch, Optional<EarlierRestore> earlier)
      throws IOException {
    boolean drops = options.locks().drops();
    Optional<EarlierRestore> withLocks =
        earlier.filter(one -> drops && one.decisions().locks().isPresent());
    Optional<UsersDifference> users;
    StaleLocks stale;
    List<String> jobs;
    try (LaterBackups later = new LaterBackups(catalog, point, scratch, listener.progress())) {
      users = part.isEmpty() ? compareUsers(later) : Optional.empty();
      stale =
          withLocks.isPresent()
              ? findRecent(withLocks.get(), catalog, point, scratch)
              : compareLocks(later);
      jobs = compareJobs(later);
    } finally {
      listener.stepsEnded();
    }
    Set<Revision> leftOut;
    Optional<DroppedLocks> locks;
    if (withLocks.isPresent()) {
      tellRepeated(withLocks.get(), stale);
      leftOut = withLocks.get().decisions().amendment().leftOut();
      locks = withLocks.get().decisions().locks();
    } else {
      tell(stale);
      leftOut = stale.droppedRows(options.locks());
      locks = drops ? Optional.of(DroppedLocks.of(stale)) : Optional.empty();
    }
    Optional<AuthRows> rows =
        users.filter(_ -> wants(UsersChoice.NEWEST)).map(UsersDifference::newest);
    Optional<UsersDecision> decision = users.map(one -> one.decide(options.users().orElseThrow()));
    // Another base may have the same users with other salts.
    if (rows.isPresent() && earlier.filter(one -> one.hasUsersLike(rows.get())).isPresent()) {
      BackDecisions first = earlier.orElseThrow().decisions();
      return new BackDecisions(
          new Amendment(leftOut, first.amendment().users()), locks, first.users(), jobs, losses());
    }
    return new BackDecisions(new Amendment(leftOut, rows), locks, decision, jobs, losses());
  }

  private Optional<UsersDifference> compareUsers(LaterBackups later) throws IOException {
    Optional<UsersDifference> difference = Optional.empty();
    Optional<String> unread;
    try {
      difference = UsersDifference.find(later);
      unread = later.takeShortfall();
      if (unread.isEmpty() && later.lackNewestUsers()) {
        unread = Optional.of("users or roles have changed since the newest full snapshot");
      }
    } catch (Fault | IOException failure) {
      unread = Optional.of(LaterBackups.whyUnread(failure));
    }
    if (!wants(UsersChoice.THEN)) {
      unread.ifPresent(why -> miss("deleted users and old passwords may work again", why));
    }
    if (difference.isPresent()) {
      listener.stepsEnded();
      listener.hear(new PointRemark.UsersDiffer(difference.get().changes(), options.users()));
      if (options.users().isEmpty()) {
        throw new Finding(
                Code.USERS_DIFFER,
                "cannot go back yet: the users or roles of this point differ from those of the newest backup",
                "to keep today's users, roles and passwords, run the command again with --users newest\nhint: if those changes are what you want to undo, run it again with --users then")
            .refusal();
      }
    }
    return difference;
  }

  private StaleLocks compareLocks(LaterBackups later) throws IOException {
    StaleLocks stale = StaleLocks.NONE;
    Optional<String> unread;
    try {
      stale = new LockSearch(selection()).inBackups(later);
      unread = later.takeShortfall();
    } catch (Fault | IOException failure) {
      unread = Optional.of(LaterBackups.whyUnread(failure));
    }
    if (unread.isPresent() && options.locks() == LockPolicy.KEEP) {
      return new StaleLocks(stale.locks(), unread);
    }
    unread.ifPresent(why -> miss("old locks may return to their former holders", why));
    if (options.locks().drops() && stale.hasVanished()) {
      miss(
          "the keys that are left out as vanished may be data, which --drop-stale-locks=false keeps",
          "the backups have a gap, in which those keys were deleted");
    }
    return stale;
  }

  private List<String> compareJobs(LaterBackups later) throws IOException {
    BuiltPoint point = later.point();
    if (!later.haveLaterRows()) {
      return List.of();
    }
    try (History db = History.open(later.disk(), point.examination(), History.Trust.NONE)) {
      return JobSearch.in(db, db.revision(), selection(), later.rowsUpTo(later.newest()), now);
    } catch (Fault | IOException failure) {
      miss("Jobs that have finished may run again", LaterBackups.whyUnread(failure));
      return List.of();
    }
  }

  private void miss(String danger, String cause) {
    missedByCause.computeIfAbsent(cause, _ -> new ArrayList<>()).add(danger);
  }

  private List<Advice> losses() {
    return missedByCause.entrySet().stream()
        .map(missed ->
            Advice.of(
                "%s, because the point could not be compared with the newest backup: %s; check that before you let clients in"
                    .formatted(String.join(", and ", missed.getValue()), missed.getKey())))
        .toList();
  }

  private StaleLocks findRecent(
      EarlierRestore earlier, Catalog catalog, BuiltPoint point, Scratch scratch)
      throws IOException {
    // Once the new cluster runs, its own clients take locks.
    return catalog.hasBackupsOf(earlier.record().clusterId())
        ? StaleLocks.NONE
        : LockSearch.inRecentChanges(
            catalog, point, earlier.record().time(), scratch, listener.progress());
  }

  /// @throws RefusedException if a lock has moved that the earlier restore has kept
  private void tellRepeated(EarlierRestore earlier, StaleLocks recent) {
    StaleLocks moved = recent.beyond(earlier.decisions().locks().orElseThrow());
    Optional<Finding> found =
        moved.findWarning(
            Advice.of("to leave those keys out too, restore every member with another --token"));
    if (!moved.locks().isEmpty()) {
      throw found.orElseThrow().refusal();
    }
    recent.requireChoice(options.locks());
    earlier.findToldAsRepeated().ifPresent(text -> listener.hear(new PointRemark.Repeated(text)));
    found.ifPresent(warning -> listener.hear(new PointRemark.LocksKept(warning)));
  }

  /// @throws RefusedException if a key may be a lock or data, and the operator has not chosen
  private void tell(StaleLocks stale) {
    stale.requireChoice(options.locks());
    switch (options.locks()) {
      case KEEP ->
          stale
              .findWarning(
                  Advice.of(
                      "to leave those keys out, go back without --drop-stale-locks=false and without --bump none"))
              .ifPresent(warning -> listener.hear(new PointRemark.LocksKept(warning)));
      case DROP, DROP_OR_ASK ->
          stale
              .findToldAsDropped()
              .ifPresent(text -> listener.hear(new PointRemark.LocksDropped(text)));
    }
  }

  private boolean wants(UsersChoice choice) {
    return options.users().equals(Optional.of(choice));
  }

  private Predicate<Bytes> selection() {
    return part.orElse(_ -> true);
  }
}
