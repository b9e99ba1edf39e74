package io.fireweed.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.mvcc.Event;
import io.fireweed.it.served.Ask;
import io.fireweed.it.served.Client;
import io.fireweed.it.served.WatchStream;
import java.util.ArrayList;
import java.util.List;

/// Every event since some revision, as a server tells them when it is asked afterwards.
public final class Chronicle {
  private final List<Event> events = new ArrayList<>();
  private long last;

  /// @param after the last revision that is of no interest
  public Chronicle(long after) {
    this.last = after;
  }

  /// Adds what has happened since the last call. {@return the revision up to which it is whole}
  public long readOn(Client client) {
    long revision = client.revision();
    try (WatchStream stream = client.watch()) {
      stream.created(Ask.watch("\0").setRangeEnd(Ask.OPEN).setStartRevision(last + 1));
      while (last < revision) {
        for (Event event : stream.events(1)) {
          long at = event.getKv().getModRevision();
          assertThat(at).as("revisions without holes").isBetween(last, last + 1);
          events.add(event);
          last = at;
        }
      }
    }
    return last;
  }

  public List<Event> events() {
    return List.copyOf(events);
  }
}
