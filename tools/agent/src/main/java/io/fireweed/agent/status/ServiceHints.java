package io.fireweed.agent.status;

import io.fireweed.host.RunsIn;
import java.util.Map;

/// Hints about the agent's own service, which is a systemd unit or a pod.
///
/// A pod's manifest passes the pod's name in `POD_NAME` and `POD_NAMESPACE`. Without those
/// variables, the hints assume the namespace and label of Fireweed's DaemonSet.
public final class ServiceHints {
  public static final ServiceHints HERE = new ServiceHints(System.getenv());

  private final boolean isPod;
  private final String pod;

  ServiceHints(Map<String, String> environment) {
    isPod = RunsIn.of(environment) == RunsIn.POD;
    pod =
        "-n "
            + environment.getOrDefault("POD_NAMESPACE", "kube-system")
            + " "
            + environment.getOrDefault("POD_NAME", "-l app.kubernetes.io/name=fireweed");
  }

  public String readLog() {
    return "read the agent's log: "
        + (isPod ? "kubectl logs " + pod : "journalctl -u fireweed-agent");
  }

  public String restart() {
    return "start the agent again: "
        + (isPod ? "kubectl delete pod " + pod : "systemctl restart fireweed-agent");
  }
}
