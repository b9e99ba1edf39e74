package io.fireweed.recovery.node;

import java.util.List;
import java.util.Optional;

/// What the operator has told a machine.
///
/// @param plan the id of a plan, or its file
/// @param peerUrls of a member that no plan and no cluster knows
public record Orders(
    Role role,
    Optional<String> plan,
    Optional<String> history,
    Decisions decisions,
    Directory directory,
    List<String> peerUrls,
    Access access,
    Kin kin) {
  public Orders {
    peerUrls = List.copyOf(peerUrls);
  }

  /// The verb.
  public enum Role {
    RECOVER,
    RESTORE,
    JOIN
  }

  /// What becomes of a directory that is further than the repository, but cannot be compared with
  /// it.
  public enum Directory {
    ASK,
    USE,
    IGNORE
  }

  /// Which cluster may be joined, or waited for.
  public enum Kin {
    OF_THE_BACKUPS,
    ANY
  }

  /// Whether other machines see what this one writes.
  public enum Access {
    SHARED,
    /// A copy that was brought by hand.
    COPY
  }
}
