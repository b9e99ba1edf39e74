package io.fireweed.recovery.kubeadm;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.AdviceSink;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.UnavailableException;
import java.time.Duration;

/// Follows the start of etcd's pod. It tells a kubelet that is slow from an etcd that keeps
/// exiting, because only the second is a reason to doubt the data directory.
public final class PodStartWatch {
  private static final String KUBELET_HINT = "see what holds it up: journalctl -u kubelet";
  private static final Advice ETCD_HINT =
      Advice.of(
              "read the pod's log under /var/log/pods. If its directory is damaged, this replaces it, and loses the writes that only it has: ")
          .run("fireweed node join --directory ignore");

  /// An etcd that exits at each start is seen now and then, but not this often in a row.
  private static final int STEADY_LOOKS = 3;

  private final AdviceSink say;
  private Duration since;
  private int looksRunning;
  private boolean hasStarted;
  private boolean hasSaid;

  /// What one look has found of etcd.
  public enum Sign {
    NONE,
    NEW_LOG,
    PROCESS
  }

  /// @param now when the kubelet got the manifest, by the clock of [#see]
  public PodStartWatch(Duration now, AdviceSink say) {
    this.since = now;
    this.say = say;
  }

  /// @throws UnavailableException if etcd has not run steadily for [StaticPods#START_LIMIT]
  public void see(Sign sign, Duration now) {
    looksRunning = sign == Sign.PROCESS ? looksRunning + 1 : 0;
    if (looksRunning >= STEADY_LOOKS || (sign != Sign.NONE && !hasStarted)) {
      hasSaid &= hasStarted;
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
    if (now.minus(since).toMinutes() > 0 && !hasSaid) {
      hasSaid = true;
      say.accept(
          Advice.of(
                  (hasStarted ? "warning: " + Code.COMMAND_FAILED.tag(problem) : "note: " + problem)
                      + "; ")
              .and(hint));
    }
  }
}
