package io.fireweed.testkit.members;

import com.google.protobuf.InvalidProtocolBufferException;
import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.InternalRaftRequest;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Who may read after each entry of a log, worked out without any code of the product.
///
/// Knows the requests that [RightsClients] make: there is one user, with one right that comes and
/// goes.
final class RightsModel {
  private final CommittedLog log;
  private final NavigableMap<Long, Standing> byIndex =
      new TreeMap<>(Map.of(0L, new Standing(false, false, 0)));

  /// By the letters of a token: the entry that gave it.
  private final Map<String, Long> logins = new HashMap<>();

  private long seen;

  /// @param loggedOutAt the last entry that ended all of the user's tokens
  private record Standing(boolean isEnabled, boolean isGranted, long loggedOutAt) {}

  RightsModel(CommittedLog log) {
    this.log = log;
  }

  /// {@return how a read may end at any entry from `first` to `last`: with an error, or none}
  ///
  /// @param letters of its token, if it has one
  Set<Optional<EtcdError>> outcomes(Optional<String> letters, long first, long last) {
    catchUp();
    Set<Optional<EtcdError>> outcomes = new HashSet<>();
    for (Standing standing : byIndex.subMap(byIndex.floorKey(first), true, last, true).values()) {
      outcomes.add(refusal(standing, letters));
    }
    return outcomes;
  }

  /// {@return the entry that gave a token}
  long loginOf(String letters) {
    catchUp();
    return logins.getOrDefault(letters, 0L);
  }

  private Optional<EtcdError> refusal(Standing standing, Optional<String> letters) {
    if (!standing.isEnabled()) {
      return Optional.empty();
    }
    if (letters.isEmpty()) {
      return Optional.of(EtcdError.USER_EMPTY);
    }
    if (logins.getOrDefault(letters.get(), 0L) <= standing.loggedOutAt()) {
      return Optional.of(EtcdError.INVALID_AUTH_TOKEN);
    }
    return standing.isGranted() ? Optional.empty() : Optional.of(EtcdError.PERMISSION_DENIED);
  }

  private void catchUp() {
    for (Entry entry : log.entries().tailMap(seen, false).values()) {
      apply(entry);
      seen = entry.index();
    }
  }

  private void apply(Entry entry) {
    if (entry.type() != EntryType.NORMAL || entry.data().isEmpty()) {
      return;
    }
    InternalRaftRequest request;
    try {
      request = InternalRaftRequest.parseFrom(entry.data().toArray());
    } catch (InvalidProtocolBufferException broken) {
      throw new AssertionError("entry " + entry.index() + " cannot be read", broken);
    }
    Standing now = byIndex.lastEntry().getValue();
    long index = entry.index();
    if (request.hasAuthenticate()) {
      logins.put(request.getAuthenticate().getSimpleToken(), index);
    } else if (request.hasAuthEnable()) {
      byIndex.put(index, new Standing(true, now.isGranted(), now.loggedOutAt()));
    } else if (request.hasAuthDisable()) {
      byIndex.put(index, new Standing(false, now.isGranted(), index));
    } else if (request.hasAuthUserChangePassword()) {
      byIndex.put(index, new Standing(now.isEnabled(), now.isGranted(), index));
    } else if (request.hasAuthRoleGrantPermission() || request.hasAuthRoleRevokePermission()) {
      boolean isGranted = request.hasAuthRoleGrantPermission();
      byIndex.put(index, new Standing(now.isEnabled(), isGranted, now.loggedOutAt()));
    }
  }
}
