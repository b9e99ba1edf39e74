package io.fireweed.server.rpc;

import io.fireweed.api.error.EtcdError;
import io.fireweed.server.auth.Need;
import io.fireweed.server.auth.Rights;
import io.fireweed.server.member.Member;
import io.fireweed.server.state.Permit;
import io.fireweed.server.state.RefusedCall;
import io.fireweed.storage.apply.Answered;
import io.fireweed.storage.apply.ApplyResult;
import io.fireweed.storage.auth.AuthStore.Caller;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/// How a call with one reply is handled.
final class Calls {
  private Calls() {}

  /// Answers with what `work` leads to, or with why it does not.
  static <R> void answer(StreamObserver<R> call, Supplier<CompletableFuture<R>> work) {
    Ending.guarded(call, () -> Ending.after(work.get(), call, reply -> reply));
  }

  /// Goes on with a call after a read barrier, if its caller has the rights then: for what needs a
  /// quorum anyway, and is not checked by a read of keys or when an entry is applied.
  static <R> CompletableFuture<R> permitted(
      Member member, Rights rights, Need need, Function<Caller, CompletableFuture<R>> work) {
    Permit permit = rights.permit(need);
    return member
        .readBarrier()
        .thenComposeAsync(_ -> work.apply(rights.check(permit)), Context.current()::run);
  }

  /// {@return what the entry did}
  ///
  /// @throws RefusedCall if it was refused
  static Answered accepted(Answered answered) {
    if (answered.result() instanceof ApplyResult.Rejected(EtcdError error)) {
      throw new RefusedCall(error);
    }
    return answered;
  }
}
