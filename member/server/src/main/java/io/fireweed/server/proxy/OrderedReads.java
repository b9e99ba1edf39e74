package io.fireweed.server.proxy;

import io.fireweed.api.rpc.RangeRequest;
import io.fireweed.api.rpc.RequestOp;
import io.fireweed.api.rpc.TxnRequest;
import java.util.List;

/// Keeps revisions from running backwards between members, by making every read linearizable.
final class OrderedReads {
  private OrderedReads() {}

  @SuppressWarnings("unchecked") // Each case gives what it took.
  static <Q> Q of(Q request) {
    return (Q)
        switch (request) {
          case RangeRequest range -> range.toBuilder().setSerializable(false).build();
          case RequestOp op when op.hasRequestRange() ->
              op.toBuilder().setRequestRange(of(op.getRequestRange())).build();
          case TxnRequest txn ->
              txn.toBuilder()
                  .clearSuccess()
                  .addAllSuccess(all(txn.getSuccessList()))
                  .clearFailure()
                  .addAllFailure(all(txn.getFailureList()))
                  .build();
          default -> request;
        };
  }

  private static List<RequestOp> all(List<RequestOp> operations) {
    return operations.stream().map(OrderedReads::of).toList();
  }
}
