package io.fireweed.server.proxy;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;

/// One call passed on to a member, never twice. In both directions the next message is read when
/// the other side has room. The deadline travels in gRPC's context.
final class Relay<Q, R> extends ServerCall.Listener<Q> {
  private final ServerCall<Q, R> client;
  private final ClientCall<Q, R> member;
  private final UnaryOperator<Q> inward;
  private final UnaryOperator<R> outward;
  private final AtomicBoolean requestDue = new AtomicBoolean();
  private final AtomicBoolean responseDue = new AtomicBoolean();
  private volatile Status refusal = Status.OK;

  Relay(
      ServerCall<Q, R> client,
      ClientCall<Q, R> member,
      UnaryOperator<Q> inward,
      UnaryOperator<R> outward) {
    this.client = client;
    this.member = member;
    this.inward = inward;
    this.outward = outward;
  }

  Relay<Q, R> start(Upstream.Caller caller) {
    member.start(new Responses(), caller.metadata());
    member.request(1);
    client.request(1);
    return this;
  }

  @Override
  public void onMessage(Q request) {
    Q passed;
    try {
      passed = inward.apply(request);
    } catch (StatusRuntimeException refused) {
      refusal = refused.getStatus();
      member.cancel("refused", null);
      return;
    }
    member.sendMessage(passed);
    requestDue.set(true);
    readRequest();
  }

  /// A single request is flushed by the half-close, which comes without being asked for.
  private void readRequest() {
    if (!client.getMethodDescriptor().getType().clientSendsOneMessage()
        && member.isReady()
        && requestDue.compareAndSet(true, false)) {
      client.request(1);
    }
  }

  private void readResponse() {
    if (client.isReady() && responseDue.compareAndSet(true, false)) {
      member.request(1);
    }
  }

  @Override
  public void onHalfClose() {
    if (refusal.isOk()) {
      member.halfClose();
    }
  }

  @Override
  public void onCancel() {
    member.cancel("the client has gone", null);
  }

  @Override
  public void onReady() {
    readResponse();
  }

  private final class Responses extends ClientCall.Listener<R> {
    @Override
    public void onHeaders(Metadata headers) {
      client.sendHeaders(new Metadata());
    }

    @Override
    public void onMessage(R response) {
      client.sendMessage(outward.apply(response));
      responseDue.set(true);
      readResponse();
    }

    @Override
    public void onReady() {
      readRequest();
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      client.close(refusal.isOk() ? Upstream.told(status) : refusal, new Metadata());
    }
  }
}
