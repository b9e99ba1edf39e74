package io.fireweed.server.guard;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Lets no request through to a service whose bytes are no message.
///
/// gRPC takes a marshaller's exception for a fault of the service: the client learns nothing, and a
/// line in the log of each such call tells the operator of something that is none of his. Here the
/// marshaller hands on a [NoMessage] instead, which ends the call where calls come in. It never
/// gets further, so nobody sees that it is no `Q`.
///
/// | method | answer: 13 (INTERNAL) and |
/// |---|---|
/// | takes one message | `grpc: error unmarshalling request: ` and why |
/// | takes a stream | `grpc: failed to unmarshal the received message: ` and why |
///
/// Source: measured on etcd 3.5.30; the reasons are `unexpected EOF`, and for all that is wrong
/// otherwise the words of Go's protobuf.
public final class ReadableRequests implements ServerInterceptor {
  private static final String ONE = "grpc: error unmarshalling request: ";
  private static final String OF_A_STREAM = "grpc: failed to unmarshal the received message: ";

  /// Bytes that are no message, or too many once they are unpacked.
  private record NoMessage(Status why) {}

  private ReadableRequests() {}

  /// {@return the service, for requests that can be read}
  public static ServerServiceDefinition of(ServerServiceDefinition service) {
    List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>();
    ServiceDescriptor.Builder descriptor =
        ServiceDescriptor.newBuilder(service.getServiceDescriptor().getName())
            .setSchemaDescriptor(service.getServiceDescriptor().getSchemaDescriptor());
    for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
      ServerMethodDefinition<?, ?> lenient = lenient(method);
      methods.add(lenient);
      descriptor.addMethod(lenient.getMethodDescriptor());
    }
    ServerServiceDefinition.Builder built = ServerServiceDefinition.builder(descriptor.build());
    methods.forEach(built::addMethod);
    return ServerInterceptors.intercept(built.build(), new ReadableRequests());
  }

  private static <Q, R> ServerMethodDefinition<Q, R> lenient(ServerMethodDefinition<Q, R> method) {
    MethodDescriptor<Q, R> known = method.getMethodDescriptor();
    return ServerMethodDefinition.create(
        known.toBuilder(lenient(known.getRequestMarshaller()), known.getResponseMarshaller())
            .build(),
        method.getServerCallHandler());
  }

  private static <Q> Marshaller<Q> lenient(Marshaller<Q> strict) {
    return new Marshaller<>() {
      @Override
      public InputStream stream(Q value) {
        return strict.stream(value);
      }

      @Override
      @SuppressWarnings("unchecked") // A NoMessage passes as a Q, as far as this class's listener.
      public Q parse(InputStream stream) {
        try {
          return strict.parse(stream);
        } catch (StatusRuntimeException unreadable) {
          return (Q) new NoMessage(why(unreadable));
        }
      }
    };
  }

  private static Status why(StatusRuntimeException unreadable) {
    if (unreadable.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED) {
      return unreadable.getStatus();
    }
    boolean cut =
        unreadable.getCause() instanceof InvalidProtocolBufferException broken
            && String.valueOf(broken.getMessage()).contains("ended unexpectedly");
    return Status.INTERNAL.withDescription(
        cut ? "unexpected EOF" : "proto: cannot parse invalid wire-format data");
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    MethodType type = call.getMethodDescriptor().getType();
    String words = type.clientSendsOneMessage() ? ONE : OF_A_STREAM;
    if (type == MethodType.UNARY) {
      // Nobody has anything to say before the message.
      return listener(
          next.startCall(call, headers), why -> call.close(status(words, why), new Metadata()));
    }
    FollowedCall<Q, R> followed = new FollowedCall<>(call);
    return listener(next.startCall(followed, headers), why -> followed.end(status(words, why)));
  }

  private static Status status(String words, Status why) {
    return why.getCode() == Status.Code.INTERNAL
        ? why.withDescription(words + why.getDescription())
        : why;
  }

  private static <Q> ServerCall.Listener<Q> listener(
      ServerCall.Listener<Q> service, Consumer<Status> refusal) {
    return new SimpleForwardingServerCallListener<>(service) {
      private boolean over;

      @Override
      public void onMessage(Q message) {
        if (message instanceof NoMessage(Status why)) {
          over = true;
          refusal.accept(why);
          super.onCancel();
        } else if (!over) {
          super.onMessage(message);
        }
      }

      @Override
      public void onHalfClose() {
        if (!over) {
          super.onHalfClose();
        }
      }

      @Override
      public void onReady() {
        if (!over) {
          super.onReady();
        }
      }

      @Override
      public void onCancel() {
        if (!over) {
          super.onCancel();
        }
      }

      @Override
      public void onComplete() {
        if (!over) {
          super.onComplete();
        }
      }
    };
  }
}
