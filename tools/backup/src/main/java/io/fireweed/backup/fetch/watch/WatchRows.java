package io.fireweed.backup.fetch.watch;

import io.fireweed.api.rpc.WatchCreateRequest;
import io.fireweed.api.rpc.WatchResponse;
import io.fireweed.api.rpc.mvcc.Event;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.rows.Row;
import io.fireweed.archive.rows.RowSource;
import io.fireweed.backup.connect.AnsweringMember;
import io.fireweed.backup.connect.LinearizableRead;
import io.fireweed.backup.connect.MemberFailure;
import io.fireweed.client.MemberWatch;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.NewerEtcdException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.schema.Revision;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/// Reads revisions from one watch over all keys, and converts the events into the member's rows.
///
/// A response ends with a whole revision unless it is marked as a fragment. Responses without
/// events are ignored, because etcd 3.4 can send a progress notification before the events that it
/// covers.
///
/// Fragments are asked for only when a response was too large. Go's etcd measures a fragment anew
/// for each event that it adds, so that 50,000 deletions cost a member 12 s instead of 0.3.
public final class WatchRows implements RowSource, AutoCloseable {

  private static final Duration LOOK_AGAIN = Duration.ofSeconds(1);

  /// How long to wait for a watch event. This is longer than it takes to detect a dead connection.
  private static final int MAX_SILENT_SECONDS = 40;

  private final LinearizableRead now;
  private final long from;

  /// Whether the watch may rightly deliver nothing. That happens if the saved revision is still the
  /// newest and has only deletions, which a compaction can remove.
  private final boolean mayStaySilent;

  private final BeforeFragments beforeFragments;

  /// The watch, which is opened only when the first revision is read, and starts at that revision.
  private Optional<MemberWatch> watch = Optional.empty();

  private final Deque<Event> events = new ArrayDeque<>();
  private boolean isFragment;

  /// Lets the caller switch to a snapshot before an oversized watch response is requested in
  /// fragments.
  @FunctionalInterface
  public interface BeforeFragments {
    /// Is called before the watch is reopened with fragmented responses.
    ///
    /// @throws SnapshotNeeded if fragments from the given revision on would cost the member too
    ///   much
    void at(long revision) throws IOException;
  }

  /// Prepares a watch that can deliver the last saved revision again, and all later revisions.
  ///
  /// @param saved the last saved revision; if the member has compacted exactly there, the watch may
  ///   omit that revision's deletions
  public WatchRows(LinearizableRead now, Position saved) {
    this(now, saved, _ -> {});
  }

  public WatchRows(LinearizableRead now, Position saved, BeforeFragments beforeFragments) {
    this.from = saved.revision();
    this.mayStaySilent = from == now.revision() && saved.tipPuts().isEmpty();
    this.now = now;
    this.beforeFragments = beforeFragments;
  }

  private static MemberWatch open(AnsweringMember member, long start, boolean inFragments) {
    WatchCreateRequest request =
        WatchCreateRequest.newBuilder()
            .setKey(AnsweringMember.LOWEST_KEY)
            .setRangeEnd(AnsweringMember.LOWEST_KEY)
            .setStartRevision(start)
            .setFragment(inFragments)
            .build();
    return member.guarded(() -> member.client().watchAt(member.endpoint(), request));
  }

  /// Passes the rows of one revision from the watch to the sink.
  ///
  /// @throws SnapshotNeeded if the revision is compacted, or the watch does not deliver it in time
  @Override
  public void read(long revision, Sink sink) throws IOException {
    for (long sub = 0; sub == 0 || isFragment || !events.isEmpty(); sub++) {
      if (!awaitEvent(revision)) {
        return;
      }
      long received = events.element().getKv().getModRevision();
      if (received > revision) {
        return;
      }
      if (received < revision) {
        throw new MemberFailure(
            now.member() + " repeated revision " + received + " instead of sending " + revision);
      }
      sink.take(row(events.remove(), new Revision(revision, sub)));
    }
  }

  /// Converts a watch event into the row that the member has in its db.
  ///
  /// @throws NewerEtcdException if the event has an unknown type or field, so that the row could be
  ///   wrong
  static Row row(Event event, Revision revision) {
    if (event.getType() == Event.EventType.UNRECOGNIZED
        || !event.getKv().getUnknownFields().asMap().isEmpty()) {
      throw new NewerEtcdException(
          "revision " + revision.main() + " has a kind of change that this Fireweed does not know",
          "until then, save snapshots with etcd's own etcdctl");
    }
    return Row.of(event, revision);
  }

  /// Waits for the next watch event. Returns false if the awaited revision has no event left to
  /// deliver.
  private boolean awaitEvent(long awaited) throws IOException {
    long compacted = now.compactRevision();
    for (int silent = 0; events.isEmpty(); silent++) {
      if (mayStaySilent && !isFragment && Math.max(1, compacted) == from) {
        return false;
      }
      if (compacted >= awaited && compacted > from) {
        throw SnapshotNeeded.by(compacted, from);
      }
      Optional<WatchResponse> response = next(awaited);
      if (response.isPresent()) {
        take(response.get());
      } else {
        compacted = now.compactRevisionNow();
      }
      if (silent > MAX_SILENT_SECONDS) {
        throw new SnapshotNeeded("the watch did not deliver revision " + awaited);
      }
    }
    return true;
  }

  private Optional<WatchResponse> next(long awaited) throws IOException {
    if (watch.isEmpty()) {
      watch = Optional.of(open(now.member(), awaited, false));
    }
    try {
      return watch.orElseThrow().next(LOOK_AGAIN);
    } catch (Fault failure) {
      if (!MemberWatch.needsFragments(failure)) {
        throw AnsweringMember.translated(failure);
      }
      close();
      beforeFragments.at(awaited);
      watch = Optional.of(open(now.member(), awaited, true));
      return Optional.empty();
    }
  }

  private void take(WatchResponse response) {
    if (response.getCompactRevision() > 0) {
      throw SnapshotNeeded.by(response.getCompactRevision(), from);
    }
    if (response.getCanceled()) {
      throw AnsweringMember.translated(
          new UnavailableException("watch of " + now.member() + ": " + response.getCancelReason()));
    }
    if (response.getEventsCount() > 0) {
      now.member().requireSame(response.getHeader());
      events.addAll(response.getEventsList());
      isFragment = response.getFragment();
    }
  }

  @Override
  public void close() {
    watch.ifPresent(MemberWatch::close);
  }
}
