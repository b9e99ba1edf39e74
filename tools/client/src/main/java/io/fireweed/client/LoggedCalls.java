package io.fireweed.client;

import io.fireweed.host.CallLog;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;

/// Writes each call to one member into the [CallLog]. It never looks at a message.
record LoggedCalls(Endpoint endpoint) implements ClientInterceptor {
  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    ClientCall<Q, A> call = next.newCall(method, options);
    if (!CallLog.isOn()) {
      return call;
    }
    String name = "etcd " + method.getBareMethodName() + " at " + endpoint;
    long beganNanos = System.nanoTime();
    return new SimpleForwardingClientCall<Q, A>(call) {
      @Override
      public void start(Listener<A> listener, Metadata headers) {
        if (method.getType() != MethodDescriptor.MethodType.UNARY) {
          CallLog.ended(name, beganNanos, "the stream begins");
        }
        super.start(
            new SimpleForwardingClientCallListener<A>(listener) {
              @Override
              public void onClose(Status status, Metadata trailers) {
                CallLog.ended(name, beganNanos, status.isOk() ? "ok" : CallFaults.reason(status));
                super.onClose(status, trailers);
              }
            },
            headers);
      }
    };
  }
}
