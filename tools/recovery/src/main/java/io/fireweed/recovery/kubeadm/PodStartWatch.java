package io.fireweed.recovery.kubeadm;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.AdviceSink;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.UnavailableException;
import java.time.Duration;

/// Watches the start of etcd's pod. It distinguishes a slow kubelet from an etcd that keeps
/// exiting, because only the latter suggests a damaged data directory.
public final class PodStartWatch {
  private static final String KUBELET_HINT = "see what holds it up: journalctl -u kubelet";
  private static final Advice ETCD_HINT =
      Advice.of(
              "read the pod's log under /var/log/pods. If its directory is damaged, this replaces it, and loses the writes that only it has: ")
          .run("fireweed node join --directory ignore");

  /// etcd counts as running steadily after its process was seen this many times in a row. An etcd
  /// that exits at each start is seen only now and then.
  private static final int STEADY_CHECKS = 3;

  private final AdviceSink say;
  private Duration since;
  private int runningCheckCount;
  private boolean hasStarted;
  private boolean hasReportedDelay;

  /// The evidence of etcd that one check has found.
  public enum Sign {
    NONE,
    NEW_LOG,
    PROCESS
  }

  /// @param now the time at which the kubelet got the manifest, by the same clock as in [#see]
  public PodStartWatch(Duration now, AdviceSink say) {
    this.since = now;
    this.say = say;
  }

  /// @throws UnavailableException if etcd has not run steadily for [StaticPods#START_LIMIT]
  public void see(Sign sign, Duration now) {
    runningCheckCount = sign == Sign.PROCESS ? runningCheckCount + 1 : 0;
    if (runningCheckCount >= STEADY_CHECKS || (sign != Sign.NONE && !hasStarted)) {
      hasReportedDelay &= hasStarted;
      hasStarted = true;
      since = now;
    }
    String problem = hasStarted ? "etcd keeps exiting" : "the kubelet has not started etcd yet";
    Advice hint = hasStarted ? ETCD_HINT : Advice.of(KUBELET_HINT);
    if (now.minus(since).compareTo(StaticPods.START_LIMIT) > 0) {
      throw new UnavailableException(
          Code.COMMAND_FAILED,
          "after " + StaticPods.START_LIMIT.toMinutes() + " minutes, " + problem,
          hint);
    }
    if (now.minus(since).toMinutes() > 0 && !hasReportedDelay) {
      hasReportedDelay = true;
      say.accept(
          Advice.of(
                  (hasStarted ? "warning: " + Code.COMMAND_FAILED.tag(problem) : "note: " + problem)
                      + "; ")
              .and(hint));
    }
  }
}
