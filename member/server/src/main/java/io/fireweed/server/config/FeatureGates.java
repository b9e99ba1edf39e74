package io.fireweed.server.config;

import java.util.Map;

/// Features that can be switched, `--feature-gates`.
///
/// @param given those that the operator has switched on or off
public record FeatureGates(Map<Gate, Boolean> given) {
  /// A switch, its name in etcd, and how it stands if nobody says.
  public enum Gate {
    STOP_GRPC_SERVICE_ON_DEFRAG("StopGRPCServiceOnDefrag", Stage.ALPHA, false),
    INITIAL_CORRUPT_CHECK("InitialCorruptCheck", Stage.ALPHA, true),
    COMPACT_HASH_CHECK("CompactHashCheck", Stage.ALPHA, false),
    TXN_MODE_WRITE_WITH_SHARED_BUFFER("TxnModeWriteWithSharedBuffer", Stage.BETA, true),
    LEASE_CHECKPOINT("LeaseCheckpoint", Stage.ALPHA, false),
    LEASE_CHECKPOINT_PERSIST("LeaseCheckpointPersist", Stage.ALPHA, false),
    SET_MEMBER_LOCAL_ADDR("SetMemberLocalAddr", Stage.ALPHA, false),
    FAST_LEASE_KEEP_ALIVE("FastLeaseKeepAlive", Stage.BETA, true),
    PRIORITY_REQUEST("PriorityRequest", Stage.ALPHA, false);

    private final String text;
    private final Stage stage;
    private final boolean initially;

    Gate(String text, Stage stage, boolean initially) {
      this.text = text;
      this.stage = stage;
      this.initially = initially;
    }

    /// {@return its name in etcd}
    public String text() {
      return text;
    }

    /// {@return how far along it is}
    public Stage stage() {
      return stage;
    }

    /// {@return whether it is on if nobody says}
    public boolean initially() {
      return initially;
    }
  }

  /// How far along a feature is.
  public enum Stage {
    ALPHA,
    BETA
  }

  public FeatureGates {
    given = Map.copyOf(given);
  }

  /// {@return how gates stand if nobody says}
  public static FeatureGates initial() {
    return new FeatureGates(Map.of());
  }

  /// {@return whether a gate is on}
  public boolean enabled(Gate gate) {
    return given.getOrDefault(gate, gate.initially());
  }

  /// {@return whether the operator has switched a gate, by its name or by its stage}
  public boolean isGiven(Gate gate) {
    return given.containsKey(gate);
  }
}
