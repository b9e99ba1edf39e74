package io.fireweed.it.history;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.WatchCreateRequest;
import io.fireweed.api.rpc.WatchResponse;
import io.fireweed.api.rpc.mvcc.Event;
import io.fireweed.api.rpc.mvcc.KeyValue;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// What etcd promises of a watch, held against what one was told.
public final class WatchRules {
  /// The nine promises.
  public enum Rule {
    /// Only keys and kinds of events that were asked for.
    FILTER,
    /// Revisions never go back.
    ORDERED,
    /// No event comes twice.
    UNIQUE,
    /// The events of one revision come in one response.
    ATOMIC,
    /// A progress notice comes after all events up to its revision, and before all later ones.
    BOOKMARKABLE,
    /// The first event is the first one from the revision on that was asked for.
    RESUMABLE,
    /// An event says that it created its key if, and only if, the key was not there.
    IS_CREATE,
    /// Between the first event and the last there are all that happened, as they happened.
    RELIABLE,
    /// The previous row is the one that the event replaced.
    PREV_KV
  }

  /// One watch on a range, from a revision on, until it ended.
  ///
  /// @param responses events and progress notices
  public record Session(WatchCreateRequest request, List<WatchResponse> responses) {}

  private record Place(long revision, ByteString key) {
    static Place of(Event event) {
      return new Place(event.getKv().getModRevision(), event.getKv().getKey());
    }
  }

  private final List<Event> truth;
  private final long compacted;
  private final Map<Place, KeyValue> replaced = new HashMap<>();

  /// @param truth every event that the watched keys ever had
  /// @param compacted the revision up to which events may lack their previous rows
  public WatchRules(List<Event> truth, long compacted) {
    this.truth = List.copyOf(truth);
    this.compacted = compacted;
    Map<ByteString, KeyValue> rows = new HashMap<>();
    for (Event event : truth) {
      KeyValue row = event.getKv();
      KeyValue before = isPut(event) ? rows.put(row.getKey(), row) : rows.remove(row.getKey());
      if (before != null) {
        replaced.put(Place.of(event), before);
      }
    }
  }

  /// {@return the rules that were broken, each with the first revision at which it was}
  public Map<Rule, Long> broken(Session session) {
    if (session.responses().isEmpty()) {
      return Map.of();
    }
    Reading reading = new Reading(session.request());
    session.responses().forEach(reading::response);
    return reading.broken;
  }

  private static boolean isPut(Event event) {
    return event.getType() == Event.EventType.PUT;
  }

  private static long revision(Event event) {
    return event.getKv().getModRevision();
  }

  /// One session, response by response.
  private final class Reading {
    private final WatchCreateRequest request;
    private final Deque<Event> due = new ArrayDeque<>();
    private final Set<Place> seen = new HashSet<>();
    private final Map<Rule, Long> broken = new EnumMap<>(Rule.class);
    private long last;
    private long bookmark;

    Reading(WatchCreateRequest request) {
      this.request = request;
      truth.stream()
          .filter(event -> isWanted(event) && revision(event) >= request.getStartRevision())
          .forEach(due::add);
    }

    void response(WatchResponse response) {
      if (response.getEventsCount() == 0) {
        bookmark = response.getHeader().getRevision();
        require(Rule.BOOKMARKABLE, bookmark, bookmark >= last && nextDue() > bookmark);
      } else {
        response.getEventsList().forEach(this::event);
        require(Rule.ATOMIC, last, nextDue() != last);
      }
    }

    private void event(Event event) {
      long at = revision(event);
      KeyValue before = replaced.get(Place.of(event));
      boolean isNext = event.toBuilder().clearPrevKv().build().equals(due.poll());
      require(seen.isEmpty() ? Rule.RESUMABLE : Rule.RELIABLE, at, isNext);
      require(Rule.FILTER, at, isWanted(event));
      require(Rule.ORDERED, at, at >= last);
      require(Rule.UNIQUE, at, seen.add(Place.of(event)));
      require(Rule.BOOKMARKABLE, at, at > bookmark);
      require(Rule.IS_CREATE, at, (event.getKv().getCreateRevision() == at) == (before == null));
      require(
          Rule.PREV_KV,
          at,
          event.hasPrevKv()
              ? request.getPrevKv() && event.getPrevKv().equals(before)
              : !request.getPrevKv() || before == null || at <= compacted);
      last = at;
    }

    private long nextDue() {
      return due.isEmpty() ? Long.MAX_VALUE : revision(due.peek());
    }

    private boolean isWanted(Event event) {
      Comparator<ByteString> order = ByteString.unsignedLexicographicalComparator();
      ByteString key = event.getKv().getKey();
      return order.compare(key, request.getKey()) >= 0
          && order.compare(key, request.getRangeEnd()) < 0
          && !request
              .getFiltersList()
              .contains(
                  isPut(event)
                      ? WatchCreateRequest.FilterType.NOPUT
                      : WatchCreateRequest.FilterType.NODELETE);
    }

    private void require(Rule rule, long revision, boolean holds) {
      if (!holds) {
        broken.putIfAbsent(rule, revision);
      }
    }
  }
}
