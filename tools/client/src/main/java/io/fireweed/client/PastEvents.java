package io.fireweed.client;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.WatchCreateRequest;
import io.fireweed.api.rpc.WatchResponse;
import io.fireweed.api.rpc.mvcc.Event;
import io.fireweed.format.fault.Fault;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/// Reads revisions from a cluster's own history. It watches all keys, because only then does the
/// last revision have an event that ends the reading.
///
/// @param needsEarlierValues which cost the member a read for each write
/// @param patience how long each answer may take
public record PastEvents(EtcdClient client, boolean needsEarlierValues, Duration patience) {
  private static final ByteString ALL_KEYS = ByteString.copyFrom(new byte[1]);

  /// {@return whether some revisions can be read, and have only keys with these prefixes}
  public boolean areAllUnder(long first, long last, List<String> prefixes) {
    List<ByteString> starts = prefixes.stream().map(ByteString::copyFromUtf8).toList();
    AtomicBoolean isUnder = new AtomicBoolean(true);
    return read(
            first,
            last,
            event -> {
              isUnder.set(starts.stream().anyMatch(event.getKv().getKey()::startsWith));
              return isUnder.get();
            })
        && isUnder.get();
  }

  /// Hands over the events of some revisions for as long as `goesOn` says so.
  ///
  /// @return false if they are compacted, the user may not read all keys, or nobody answers
  public boolean read(long first, long last, Predicate<Event> goesOn) {
    if (last < first) {
      return true;
    }
    try (Watching watching = client.watch()) {
      watching.add(
          WatchCreateRequest.newBuilder()
              .setKey(ALL_KEYS)
              .setRangeEnd(ALL_KEYS)
              .setStartRevision(first)
              .setPrevKv(needsEarlierValues)
              .setFragment(true)
              .build());
      while (watching.next(patience).orElse(null) instanceof WatchNews.Told told
          && !told.response().getCanceled()) {
        WatchResponse response = told.response();
        long revision = 0;
        for (Event event : response.getEventsList()) {
          revision = event.getKv().getModRevision();
          if (revision > last || !goesOn.test(event)) {
            return true;
          }
        }
        if (revision == last && !response.getFragment()) {
          return true;
        }
      }
      return false;
    } catch (Fault unanswered) {
      return false;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
