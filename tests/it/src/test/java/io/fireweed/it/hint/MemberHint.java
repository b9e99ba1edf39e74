package io.fireweed.it.hint;

/// The advised commands that need a machine in the right state, so that [TriedHints] only parses
/// them. `HintsIT` runs each as it is printed, and a rule fails if the sources advise another.
public enum MemberHint {
  BACKUP("backup"),
  SAVE("save"),
  RECOVER("node recover"),
  RECOVER_LOST("node recover --lost"),
  RECOVER_WITHOUT("node recover --lost --without"),
  RECOVER_HISTORY("node recover --history"),
  RESTORE_ALONE("node restore --lost"),
  JOIN("node join"),
  JOIN_ANEW("node join --directory"),
  JOIN_AT("node join --peer-urls"),
  JOIN_FROM_COPY("node join --from"),
  WAIT("node wait"),
  WAIT_FOR_ALL("node wait --all"),
  STOP("node stop"),
  START("node start"),
  START_HISTORY("node start --history"),
  START_ANY("node start --accept-other-history");

  private final String words;

  MemberHint(String words) {
    this.words = words;
  }

  /// {@return its verb and flags, without those that name the configuration or the keys}
  public String words() {
    return words;
  }
}
