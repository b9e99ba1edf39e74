package io.fireweed.agent;

import io.fireweed.agent.monitor.AlarmWatch;
import io.fireweed.agent.monitor.Event;
import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.agent.status.Coverage;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Fault;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Keeps the agent of a pod waiting, with an alarm, until it can use its work directory. If the
/// agent exited instead, nobody would notice, because the pod stays ready while its member serves.
///
/// @param subject names the cluster and the repository in the alarm
/// @param stopping ends the wait
record WorkDirectoryWait(
    Coverage subject, InstantSource clock, CountDownLatch stopping, Consumer<Event> events) {
  static final Duration PAUSE = Duration.ofSeconds(10);

  /// An action that needs the work directory, and that can be repeated after a failure.
  interface Action {
    void run() throws IOException;
  }

  /// Repeats the action until it succeeds. Returns false if the agent was stopped first.
  boolean repeat(Action action, Duration pause) throws IOException {
    AlarmWatch watch = new AlarmWatch();
    try {
      do {
        List<AgentAlarm> alarms = attempt(action);
        watch.changes(subject.with(alarms), clock.instant()).forEach(events);
        if (alarms.isEmpty()) {
          return true;
        }
      } while (!stopping.await(pause.toMillis(), TimeUnit.MILLISECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return false;
  }

  private static List<AgentAlarm> attempt(Action action) throws IOException {
    try {
      action.run();
      return List.of();
    } catch (Fault failure) {
      if (!failure.code().equals(Optional.of(Code.WORK_DIR_UNUSABLE))) {
        throw failure;
      }
      return List.of(
          new AgentAlarm(
              AgentAlarm.Kind.FAILING,
              Code.WORK_DIR_UNUSABLE,
              "this pod makes no backups: " + AgentAlarm.describe(failure),
              Advice.of(
                  "the volume needs free space, and the pod's fsGroup must be able to write all its files; see \"Enlarge the volumes\" and \"Change the user\" in docs/helm/operate.md")));
    }
  }
}
