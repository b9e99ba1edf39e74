package io.fireweed.backup.connect;

import io.fireweed.client.ClientOptions;
import io.fireweed.client.Endpoint;
import io.fireweed.client.EtcdClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/// The connections to a cluster's members, kept from one look at the cluster to the next.
public final class MemberConnections implements AutoCloseable {
  /// How a client was asked for.
  private sealed interface Key {
    record Opened(ClientOptions options) implements Key {}

    record Derived(EtcdClient from, List<Endpoint> endpoints) implements Key {}
  }

  private final Map<Key, EtcdClient> kept = new HashMap<>();
  private final Set<Key> used = new HashSet<>();

  /// No longer handed out, but a part of this step may still hold them.
  private final List<EtcdClient> retired = new ArrayList<>();

  EtcdClient open(ClientOptions options) {
    return client(new Key.Opened(options), () -> EtcdClient.open(options));
  }

  /// {@return a client like another, for other endpoints}
  EtcdClient to(EtcdClient from, List<Endpoint> endpoints) {
    return client(new Key.Derived(from, List.copyOf(endpoints)), () -> from.to(endpoints));
  }

  /// Only a login tells whether 3.4 has authentication on, so a token is not kept.
  private EtcdClient client(Key key, Supplier<EtcdClient> dial) {
    used.add(key);
    EtcdClient client = kept.computeIfAbsent(key, _ -> dial.get());
    client.forgetToken();
    return client;
  }

  /// Makes the next call open a new connection. The old client would back off longer after each
  /// failure.
  void retire(EtcdClient client) {
    if (kept.values().remove(client)) {
      retired.add(client);
    }
  }

  public void retireAll() {
    retired.addAll(kept.values());
    kept.clear();
  }

  /// Closes what is retired, or was not asked for since the last call.
  public void tidy() {
    Map.copyOf(kept)
        .forEach(
            (key, client) -> {
              if (!used.contains(key)) {
                retire(client);
              }
            });
    used.clear();
    retired.forEach(EtcdClient::close);
    retired.clear();
  }

  @Override
  public void close() {
    retireAll();
    tidy();
  }
}
