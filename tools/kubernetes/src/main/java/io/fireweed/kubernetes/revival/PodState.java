package io.fireweed.kubernetes.revival;

import io.fireweed.kubernetes.value.Node;
import java.util.List;

/// What a stored pod says about its containers.
///
/// @param isOnNode whether a kubelet has been given the pod
/// @param isFinished whether its containers have ended for good
/// @param isCountedByJob whether its Job has yet to count how it ended
record PodState(
    boolean isOnNode,
    boolean isFinished,
    boolean isMirror,
    boolean neverRestarts,
    boolean isCountedByJob) {
  /// For an object that is no pod.
  static final PodState NONE = of(new Fields(Node.NULL));

  static PodState of(Fields pod) {
    return new PodState(
        !pod.text("spec", "nodeName").isEmpty(),
        List.of("Succeeded", "Failed").contains(pod.text("status", "phase")),
        !pod.text("metadata", "annotations", "kubernetes.io/config.mirror").isEmpty(),
        pod.text("spec", "restartPolicy").equals("Never"),
        pod.items("metadata", "finalizers")
            .anyMatch(one -> one.text().equals("batch.kubernetes.io/job-tracking")));
  }
}
