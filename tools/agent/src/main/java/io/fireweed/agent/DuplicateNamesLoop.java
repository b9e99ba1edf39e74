package io.fireweed.agent;

import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.api.rpc.AlarmRequest;
import io.fireweed.api.rpc.AlarmResponse;
import io.fireweed.api.rpc.StatusRequest;
import io.fireweed.client.EtcdClient;
import io.fireweed.client.Rpc;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Looks for [DuplicateNames] among the clusters of an agent.
final class DuplicateNamesLoop {
  private static final Duration PAUSE = Duration.ofSeconds(5);
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMinutes(1);

  /// Disarms the alarm `NONE` of no member, which changes nothing. Listing the alarms would not do,
  /// because Fireweed's server answers that without its log.
  private static final AlarmRequest NO_CHANGE =
      AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.DEACTIVATE).build();

  private final DuplicateNames names = new DuplicateNames();
  private final Worker worker = new Worker("names", this::compare, () -> {});
  private final Supplier<List<DuplicateNames.Named>> clusters;
  private final Agent.Log log;

  DuplicateNamesLoop(Supplier<List<DuplicateNames.Named>> clusters, Agent.Log log) {
    this.clusters = clusters;
    this.log = log;
  }

  void start() {
    worker.start();
  }

  void stop() {
    worker.stop();
  }

  List<AgentAlarm> alarms(String cluster) {
    return names.alarms(cluster);
  }

  private Duration compare() {
    Map<String, EtcdClient> clients = new HashMap<>();
    Map<String, Exception> failures = new HashMap<>();
    try {
      names.compare(
          clusters.get(),
          one -> advance(clients.computeIfAbsent(one.name(), _ -> EtcdClient.open(one.client()))),
          failures::put);
    } catch (RuntimeException failure) {
      failures.put("", failure);
    } finally {
      clients.values().forEach(EtcdClient::close);
    }
    failures.forEach((name, failure) ->
        log.accept(
            name,
            "note: cannot tell yet whether two names lead to one cluster: "
                + AgentAlarm.describe(failure)));
    return failures.isEmpty() ? PAUSE : PAUSE_AFTER_FAILURE;
  }

  /// The client asks the member that answered last, and that member has applied the entry.
  private static long advance(EtcdClient client) {
    AlarmResponse _ = client.ask(Rpc.ALARM, NO_CHANGE);
    return client.ask(Rpc.STATUS, StatusRequest.getDefaultInstance()).getRaftIndex();
  }
}
