package io.fireweed.agent.monitor;

import io.fireweed.agent.status.Coverage;
import io.fireweed.archive.object.EtcdWarning;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Notices when the warnings about one cluster's etcd begin and end. Each is announced once,
/// however many repositories have noted it.
public final class WarningWatch {
  private final Map<EtcdWarning.Kind, EtcdWarning> raised = new EnumMap<>(EtcdWarning.Kind.class);

  /// {@return an event for each warning that has begun or ended since the last call}
  ///
  /// @param coverages the cluster's status in each repository
  public List<Event> changes(List<Coverage> coverages, Instant now) {
    List<Event> events = new ArrayList<>();
    for (EtcdWarning.Kind kind : EtcdWarning.Kind.values()) {
      Optional<EtcdWarning> present =
          coverages.stream()
              .flatMap(coverage -> coverage.warnings().stream())
              .filter(warning -> warning.kind() == kind)
              .findFirst();
      EtcdWarning before =
          present.isEmpty() ? raised.remove(kind) : raised.putIfAbsent(kind, present.get());
      if (present.isPresent() && before == null) {
        events.add(event(Event.Change.WARNING, present.get(), coverages.getFirst(), now));
      } else if (present.isEmpty() && before != null) {
        events.add(event(Event.Change.RESOLVED, before, coverages.getFirst(), now));
      }
    }
    return events;
  }

  private static Event event(Event.Change change, EtcdWarning warning, Coverage at, Instant now) {
    return new Event(
        change,
        warning.kind().word(),
        Optional.of(warning.kind().code()),
        at.cluster(),
        at.repository(),
        warning.text(),
        change == Event.Change.WARNING ? warning.hint() : "",
        now);
  }
}
