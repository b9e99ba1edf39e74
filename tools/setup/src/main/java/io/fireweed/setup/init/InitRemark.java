package io.fireweed.setup.init;

import io.fireweed.format.fault.Advice;
import io.fireweed.recovery.machine.Machine;

/// What a workflow has just done or noticed. It is reported at once, because a later step may fail.
public sealed interface InitRemark {
  record Note(String text) implements InitRemark {}

  record Warning(Advice text) implements InitRemark {}

  /// A line of progress from the guard, or from the wait for etcd's static pod.
  record OfStaticPod(Advice text) implements InitRemark {}

  record ConfigurationWritten() implements InitRemark {}

  record ConfigurationKept() implements InitRemark {}

  /// The configuration of a protected copy has got a new source and destination.
  record PlacesReplaced() implements InitRemark {}

  /// The keys for writing were added to an existing configuration.
  record KeysAdded() implements InitRemark {}

  record RepositoryReady(RepositoryPlace place, boolean isEncrypted) implements InitRemark {}

  /// The manifests of kubeadm describe this machine's member.
  record MemberFound(Machine machine) implements InitRemark {}

  record GuardEnabled() implements InitRemark {}

  /// A disk that is emptied while the kubelet runs would still found an empty cluster.
  record GuardMissing() implements InitRemark {}

  /// The cluster holds Kubernetes, whose API servers need an agent with this configuration.
  record ApiServersElsewhere(String configuration) implements InitRemark {}

  record Saved(long revision) implements InitRemark {}

  record AgentStarted() implements InitRemark {}
}
