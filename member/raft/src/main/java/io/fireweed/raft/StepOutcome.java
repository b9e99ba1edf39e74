package io.fireweed.raft;

/// What came of a message or a proposal.
public enum StepOutcome {
  DONE("ok"),
  /// Nobody leads, a transfer is under way, or forwarding is switched off.
  DROPPED("raft proposal dropped"),
  /// Too much is proposed and not applied yet; when some of that is, there is room again.
  FULL("raft proposal dropped"),
  /// An answer from a member that does not belong to the group.
  STRANGER("raft: cannot step as peer not found");

  private final String label;

  StepOutcome(String label) {
    this.label = label;
  }

  public String describe() {
    return label;
  }
}
