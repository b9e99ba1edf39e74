package io.fireweed.server.auth;

import io.fireweed.format.wire.Bytes;
import io.fireweed.server.state.EntryListener;
import io.fireweed.server.state.StateReads;
import io.fireweed.storage.apply.Answered;
import io.fireweed.storage.apply.ApplyResult;
import io.fireweed.storage.auth.AuthStore.Caller;
import io.fireweed.storage.auth.LoggedOut;
import java.util.Optional;
import java.util.function.LongFunction;

/// What stands for a password that was found right.
///
/// A token is given out when the entry that asks for it is applied, by every member for itself.
public sealed interface Tokens extends EntryListener permits SimpleTokens, JwtTokens, NoTokens {
  /// {@return what goes into the entry, so that all members give out the same; may be empty}
  Bytes draw();

  /// {@return the token that the entry led to} May take a millisecond.
  ///
  /// @throws io.fireweed.server.state.RefusedCall if none is given out
  String tokenFor(ApplyResult.Authenticated user);

  /// {@return whose token it is, if it is good}
  ///
  /// @param authRevision the current one
  Optional<Caller> find(String token, long authRevision);

  /// {@return [#find] by the auth revision, quick enough for the lock of the state}
  default LongFunction<Optional<Caller>> holder(String token) {
    return authRevision -> find(token, authRevision);
  }

  /// {@return whether the token may come from a login that this state has not reached}
  boolean isAhead(String token, StateReads state);

  /// An entry asked for a token.
  void give(ApplyResult.Authenticated user);

  /// These tokens are good no more.
  void end(LoggedOut whose);

  /// What was applied between is not known: a password may have changed, or a user be gone.
  @Override
  default void installed() {
    end(new LoggedOut.Everybody());
  }

  @Override
  default void applied(Answered answered) {
    switch (answered.result()) {
      case ApplyResult.Authenticated user -> give(user);
      case ApplyResult.AuthChanged(_, LoggedOut whose) -> end(whose);
      default -> {}
    }
  }
}
