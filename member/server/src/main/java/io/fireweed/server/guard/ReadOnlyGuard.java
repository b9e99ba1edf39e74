package io.fireweed.server.guard;

import io.fireweed.api.rpc.AlarmRequest;
import io.fireweed.api.rpc.TxnRequest;
import io.fireweed.net.http.HttpAnswer;
import io.fireweed.net.http.HttpBody;
import io.fireweed.net.http.HttpRoutes;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Refuses every call that could change what a member holds.
///
/// What may pass is listed, so that a new method is refused until somebody has thought about it.
public final class ReadOnlyGuard implements ServerInterceptor {
  private static final String WORDS = "etcdserver: this member is read-only";

  /// With a code that clients do not try again at.
  private static final Status REFUSAL = Status.FAILED_PRECONDITION.withDescription(WORDS);

  /// A renewal and a login change nothing that is stored.
  private static final Map<String, Set<String>> READS =
      Map.of(
          "etcdserverpb.KV", Set.of("Range", "RangeStream", "Txn"),
          "etcdserverpb.Watch", Set.of("Watch"),
          "etcdserverpb.Lease", Set.of("LeaseTimeToLive", "LeaseLeases", "LeaseKeepAlive"),
          "etcdserverpb.Cluster", Set.of("MemberList"),
          "etcdserverpb.Maintenance", Set.of("Alarm", "Status", "Hash", "HashKV", "Snapshot"),
          "etcdserverpb.Auth",
              Set.of("AuthStatus", "Authenticate", "UserGet", "UserList", "RoleGet", "RoleList"),
          "v3electionpb.Election", Set.of("Leader", "Observe"));

  /// {@return the answer for the paths of the v2 API, which no member of ours has}
  public static HttpRoutes v2() {
    return (_, reply) -> {
      reply.send(HttpAnswer.error(404, WORDS + ", and has no v2 API"));
      return HttpBody.ignored();
    };
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String service = String.valueOf(call.getMethodDescriptor().getServiceName());
    String method = String.valueOf(call.getMethodDescriptor().getBareMethodName());
    if (!service.startsWith("grpc.") && !READS.getOrDefault(service, Set.of()).contains(method)) {
      call.close(REFUSAL, new Metadata());
      return new ServerCall.Listener<>() {};
    }
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
      private boolean refused;

      @Override
      public void onMessage(Q message) {
        if (refused) {
          return;
        }
        refused = writes(message);
        if (refused) {
          call.close(REFUSAL, new Metadata());
        } else {
          super.onMessage(message);
        }
      }

      @Override
      public void onHalfClose() {
        if (!refused) {
          super.onHalfClose();
        }
      }
    };
  }

  private static boolean writes(Object request) {
    return switch (request) {
      case TxnRequest txn ->
          Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
              .anyMatch(
                  op -> op.hasRequestTxn() ? writes(op.getRequestTxn()) : !op.hasRequestRange());
      case AlarmRequest alarm -> alarm.getAction() != AlarmRequest.AlarmAction.GET;
      default -> false;
    };
  }
}
