package io.fireweed.backup.fetch.snapshot;

import io.fireweed.format.fault.Fault;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Retry;
import io.fireweed.host.Waiting;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A machine's turn to take a snapshot or to ask for a HashKV, so that a cluster serves one machine
/// at a time.
///
/// A turn is an empty object `turn-<end in milliseconds>-<owner>` in the store. Turns affect only
/// the cluster's load, never what is saved. So the store needs no locks, and no machine waits long.
public final class SnapshotTurn implements AutoCloseable {
  private static final Pattern NAME = Pattern.compile(".*/turn-(\\d{1,18})-([0-9a-f]+)");
  private static final Duration PAUSE = Duration.ofMillis(250);

  /// A machine waits for at most this many times the expected duration of a snapshot while other
  /// machines take theirs, and then takes its snapshot anyway.
  private static final int MAX_TURNS_AHEAD = 4;

  private final ObjectStore store;
  private final String folder;
  private final String owner;
  private final Duration length;
  private final InstantSource clock;
  private Optional<String> claim = Optional.empty();

  /// Prepares a turn to take a snapshot, without claiming it yet.
  ///
  /// @param owner a hexadecimal id that is the same in every run of this machine
  public SnapshotTurn(
      ObjectStore store, String cluster, String owner, long dbBytes, InstantSource clock) {
    this.store = store;
    this.folder = cluster + "/turns/";
    this.owner = owner;
    this.length = Duration.ofSeconds(10 + dbBytes / 25_000_000);
    this.clock = clock;
  }

  /// Tries to claim the turn to ask the cluster for a snapshot or a HashKV, without waiting.
  /// Returns whether this machine has the turn.
  public boolean tryToTake() throws IOException {
    if (claim.isEmpty()) {
      if (!rivals().isEmpty()) {
        return false;
      }
      claim =
          Optional.of(
              folder
                  + "turn-"
                  + Math.max(0, clock.instant().plus(length).toEpochMilli())
                  + "-"
                  + owner);
      store.put(claim.get(), Bytes.EMPTY);
    }
    String own = claim.get();
    List<String> rivals = rivals();
    // If two machines claim the turn for a snapshot at once, the machine with the later claim
    // withdraws, and the other waits until it has.
    if (rivals.stream().anyMatch(rival -> rival.compareTo(own) < 0)) {
      close();
    }
    return rivals.isEmpty();
  }

  /// {@return whether another machine currently has the turn to ask the cluster for a snapshot or a
  /// HashKV}
  public boolean isTaken() throws IOException {
    return !rivals().isEmpty();
  }

  public void await() throws IOException {
    Retry retry = Retry.every(PAUSE).within(length.multipliedBy(MAX_TURNS_AHEAD));
    while (!tryToTake() && !retry.isOver()) {
      Waiting.pause(retry.nextPause());
    }
  }

  private List<String> rivals() throws IOException {
    List<String> rivals = new ArrayList<>();
    for (ObjectStore.Entry entry : store.list(folder)) {
      Matcher name = NAME.matcher(entry.name());
      if (name.matches() && !claim.equals(Optional.of(entry.name()))) {
        long leftMillis = Long.parseLong(name.group(1)) - clock.millis();
        if (leftMillis > 0 && leftMillis <= 2 * length.toMillis() && !name.group(2).equals(owner)) {
          rivals.add(entry.name());
        } else if (name.group(2).equals(owner) && -leftMillis < Duration.ofDays(1).toMillis()) {
          remove(entry.name());
        }
      }
    }
    return rivals;
  }

  private void remove(String name) {
    try {
      store.delete(name);
    } catch (Fault | IOException kept) {
      // The store's credentials may forbid deletions. The object that reserves this machine's turn
      // then stays, and other machines ignore it after the time in its name.
    }
  }

  @Override
  public void close() {
    claim.ifPresent(this::remove);
    claim = Optional.empty();
  }
}
