package io.fireweed.backup.check.continuity;

import io.fireweed.archive.catalog.SurvivingRowCheck;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.rows.Users;
import io.fireweed.backup.check.continuity.SameClusterCheck.Question;
import io.fireweed.backup.connect.AnsweringMember;
import io.fireweed.backup.connect.AuthState;
import io.fireweed.backup.connect.LinearizableRead;
import io.fireweed.backup.fetch.snapshot.DownloadedSnapshot;
import io.fireweed.backup.fetch.snapshot.OpenedSnapshot;
import io.fireweed.client.Endpoint;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import io.fireweed.host.Room;
import io.fireweed.host.TemporaryFolders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;

/// Downloads a member's snapshot and compares it with the backups, where ordinary calls give too
/// little evidence: after a compaction, after members have vanished, and after users have changed.
/// Results are cached, since a waiting command asks often.
public final class SnapshotCheck {
  private static final Duration SMALL_LIMIT = Duration.ofMinutes(2);
  private static final Duration LARGE_LIMIT = Duration.ofMinutes(30);

  private final Map<CacheKey, Optional<String>> answers = new ConcurrentHashMap<>();
  private final Map<CacheKey, SurvivingRowCheck.Finding> survivors = new ConcurrentHashMap<>();
  private final Set<String> unchecked = new ConcurrentSkipListSet<>();

  /// The key under which a comparison is cached. It includes the raft term, because a member that
  /// is restarted on an old copy holds an election and must be compared again.
  private record CacheKey(Endpoint endpoint, long term, List<ObjectName> end) {
    CacheKey(LinearizableRead now, List<ObjectName> end) {
      this(now.member().endpoint(), now.status().getRaftTerm(), end);
    }
  }

  private interface Comparison<T> {
    T of(OpenedSnapshot taken, Scratch scratch) throws IOException;
  }

  /// {@return a message for each comparison with the backups that was needed but could not be made}
  public List<String> unchecked() {
    return List.copyOf(unchecked);
  }

  /// {@return why the member's cluster is not the one that was saved}
  Optional<String> findContradiction(Continuity continuity, Head head, SavedUsers saved)
      throws IOException {
    LinearizableRead now = continuity.now();
    VanishedMembers vanished = continuity.vanishedSince(head);
    if (!continuity.needsSnapshot(head)
        && !needsUsers(now, head)
        && !(vanished.areAny() && hasRoom(now))) {
      return Optional.empty();
    }
    CacheKey key = new CacheKey(now, List.of(head.base(), head.newest()));
    Optional<String> answer = answers.get(key);
    if (answer == null) {
      answer = compare(continuity, head, saved, vanished);
      answers.put(key, answer);
    }
    return answer;
  }

  /// {@return whether comparing the cluster's users and roles with the backups needs a snapshot,
  /// and the db is small enough for one}
  private boolean needsUsers(LinearizableRead now, Head head) throws IOException {
    if (head.findBaseUsers().filter(users -> users.areBeyond(0)).isEmpty()) {
      return false;
    }
    if (now.status().getVersion().startsWith("3.4.") || AuthState.isFromLists(head.accounts())) {
      return now.member().isSmall();
    }
    if (AuthState.findRevision(head.accounts(), now.member())
        .filter(revision -> SavedUsers.arePassedBy(revision, head))
        .isEmpty()) {
      return false;
    }
    if (now.member().isSmall() && hasRoom(now)) {
      return true;
    }
    noteUnchecked(
        now.member().isSmall() ? "TMPDIR has no room for a snapshot" : "its db has over 32 MiB");
    return false;
  }

  private void noteUnchecked(String cause) {
    unchecked.add(
        Advice.of(
                "the cluster has changed users or roles since the last full snapshot, and they were not compared with it: %s. If members were put back from copies, look at: "
                    .formatted(cause))
            .run("etcdctl user list")
            .text());
  }

  /// {@return how the member's cluster compares with backups whose last revision it has compacted}
  SurvivingRowCheck.Finding survivorsOf(LinearizableRead now, CompactedEnd end) throws IOException {
    CacheKey key = new CacheKey(now, end.lastObjects());
    SurvivingRowCheck.Finding found = survivors.get(key);
    if (found == null) {
      found = compare(now, end);
      survivors.put(key, found);
    }
    return found;
  }

  private static boolean hasRoom(LinearizableRead now) throws IOException {
    long bytes = 2 * now.status().getDbSize();
    Path folder = TemporaryFolders.withRoom(bytes);
    return Files.isWritable(folder) && Room.fits(folder, bytes);
  }

  private SurvivingRowCheck.Finding compare(LinearizableRead now, CompactedEnd end)
      throws IOException {
    if (!end.isReadable() || !hasRoom(now)) {
      return SurvivingRowCheck.Finding.UNSHOWN;
    }
    return bySnapshot(
        now,
        (taken, scratch) ->
            end.compare(
                taken,
                scratch,
                cause ->
                    unchecked.add(
                        "the cluster was not compared with the keys that this machine saved last: "
                            + cause)),
        SurvivingRowCheck.Finding.UNSHOWN);
  }

  private Optional<String> compare(
      Continuity continuity, Head head, SavedUsers saved, VanishedMembers vanished)
      throws IOException {
    AnsweringMember member = continuity.now().member();
    // The users and roles are listed before the snapshot is taken, so that the snapshot's auth
    // revision reveals any change in between.
    Optional<Bytes> lists =
        head.findBaseUsers()
            .filter(users -> users.areBeyond(0) && AuthState.isFromLists(head.accounts()))
            .flatMap(_ -> AuthState.findListsFor(head, member));
    return bySnapshot(
        continuity.now(),
        (taken, _) ->
            new SameClusterCheck()
                .answer(
                    Question.SAVED_USERS,
                    () ->
                        lacksUsers(taken.users(), head, saved)
                            || (lists.isPresent()
                                && hasOtherLists(
                                    head, lists.get(), taken.users(), continuity.keys())),
                    Differences.USERS_GONE)
                .answer(
                    Question.LIVE_KEYS,
                    () -> taken.hasOtherLiveKeys(continuity.keys(), head),
                    Differences.inLiveKeys(head))
                .answer(Question.VANISHED_MEMBERS, () -> vanished.findUnknownTo(taken))
                .findDifference(),
        Optional.of("the db of " + member + " is damaged, and cannot be compared"));
  }

  private boolean lacksUsers(Users now, Head head, SavedUsers saved) throws IOException {
    try {
      return saved.areLostIn(now, head);
    } catch (CorruptException | NotFoundException | RefusedException unread) {
      // The saved full snapshot is encrypted, archived or damaged. Retrying would not help, so the
      // comparison of users is reported as skipped.
      noteUnchecked(FailureText.of(unread));
      return false;
    }
  }

  private static <T> T bySnapshot(LinearizableRead now, Comparison<T> comparison, T ifDamaged)
      throws IOException {
    AnsweringMember member = now.member();
    try (Scratch scratch = new Scratch(TemporaryFolders.withRoom(2 * member.first().getDbSize()))) {
      DownloadedSnapshot live =
          DownloadedSnapshot.save(
              member.client(),
              member.endpoint(),
              member.isSmall() ? SMALL_LIMIT : LARGE_LIMIT,
              scratch.disk(),
              scratch.fresh("cluster.db"),
              Progress.NONE);
      live.examination().requireKnownEncoding("the db of " + member);
      if (live.examination().contents().isEmpty()) {
        return ifDamaged;
      }
      try (OpenedSnapshot taken = new OpenedSnapshot(live, scratch.disk(), now.asked())) {
        return comparison.of(taken, scratch);
      }
    }
  }

  /// {@return whether the cluster has the same auth revision as the last full snapshot, but other
  /// users or roles}
  private static boolean hasOtherLists(Head head, Bytes lists, Users now, Keys keys) {
    return head.findBaseUsers().orElseThrow().authRevision() == now.revision()
        && !AuthState.canLeadTo(head.accounts(), lists, now.isEnabled(), keys);
  }
}
