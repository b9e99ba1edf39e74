package io.fireweed.store.remote;

import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.UnavailableException;
import java.time.Duration;
import java.util.Optional;

/// What a failed request comes to.
///
/// @param pause the least that the store wants before the next try
/// @param answer absent if the store itself has not answered
public record Setback(
    Fault fault,
    Outlook outlook,
    Duration pause,
    Optional<Answer> answer,
    Explanation explanation) {
  /// The HTTP status and the error code with which a store has rejected a request.
  public record Answer(int status, String code) {}

  /// What a store adds to its error, for a person. No decision depends on it.
  ///
  /// @param message empty if there is none
  /// @param requestId by which the provider finds the request in its logs; empty if there is none
  public record Explanation(String message, String requestId) {
    public static final Explanation NONE = new Explanation("", "");
  }

  /// Whether another try may end otherwise.
  public enum Outlook {
    PASSING,
    /// Only if the store was a moment behind, or if the next try has a new token.
    DOUBTFUL,
    LASTING
  }

  public static Setback of(Fault fault) {
    return new Setback(
        fault,
        fault instanceof UnavailableException ? Outlook.PASSING : Outlook.LASTING,
        Duration.ZERO,
        Optional.empty(),
        Explanation.NONE);
  }

  public Setback explainedBy(Explanation given) {
    return new Setback(fault, outlook, pause, answer, given);
  }
}
