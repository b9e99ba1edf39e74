package io.fireweed.server.proxy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.AuthRoleGetResponse;
import io.fireweed.api.rpc.Compare;
import io.fireweed.api.rpc.DeleteRangeRequest;
import io.fireweed.api.rpc.LeaseTimeToLiveResponse;
import io.fireweed.api.rpc.PutRequest;
import io.fireweed.api.rpc.RangeRequest;
import io.fireweed.api.rpc.SnapshotRequest;
import io.fireweed.api.rpc.WatchCreateRequest;
import io.fireweed.api.rpc.auth.Permission;
import io.fireweed.api.rpc.lock.UnlockRequest;
import io.grpc.Status;
import java.util.Comparator;
import java.util.function.UnaryOperator;

/// Puts a prefix before the keys of requests and takes it from those of responses.
///
/// Keys are found by the schema, so that no message is forgotten: every field of bytes that is
/// called `key`, `keys`, `name` or `range_end`, at any depth.
record Namespace(ByteString prefix) {
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  /// @throws StatusRuntimeException if the request cannot be kept inside
  <M> M inward(M request) {
    if (!prefix.isEmpty() && request instanceof SnapshotRequest) {
      throw Status.FAILED_PRECONDITION
          .withDescription(
              "grpcproxy: a snapshot holds keys outside --namespace; take it from a member")
          .asRuntimeException();
    }
    return changed(request, this::enter);
  }

  <M> M outward(M response) {
    return changed(response, this::leave);
  }

  @SuppressWarnings("unchecked") // A message's builder builds one of its class.
  private <M> M changed(M message, UnaryOperator<Message> change) {
    return prefix.isEmpty() ? message : (M) walk((Message) message, change);
  }

  private static Message walk(Message message, UnaryOperator<Message> change) {
    Message changed = change.apply(message);
    Message.Builder builder = changed.toBuilder();
    for (FieldDescriptor field : changed.getDescriptorForType().getFields()) {
      if (field.getType() != FieldDescriptor.Type.MESSAGE) {
        continue;
      }
      if (field.isRepeated()) {
        for (int i = 0; i < changed.getRepeatedFieldCount(field); i++) {
          builder.setRepeatedField(
              field, i, walk((Message) changed.getRepeatedField(field, i), change));
        }
      } else if (changed.hasField(field)) {
        builder.setField(field, walk((Message) changed.getField(field), change));
      }
    }
    return builder.build();
  }

  private static Message withKeys(
      Message message, UnaryOperator<ByteString> key, UnaryOperator<ByteString> end) {
    Message.Builder builder = message.toBuilder();
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (field.getType() == FieldDescriptor.Type.BYTES
          && message.getField(field) instanceof ByteString bytes) {
        if (field.getName().equals("key") || field.getName().equals("name")) {
          builder.setField(field, key.apply(bytes));
        } else if (field.getName().equals("range_end") && !bytes.isEmpty()) {
          builder.setField(field, end.apply(bytes));
        }
      }
    }
    return builder.build();
  }

  private Message enter(Message message) {
    return withKeys(
        message,
        key -> prefix.concat(key.isEmpty() ? forEmptyKey(message) : key),
        end -> end.equals(ZERO) ? end() : prefix.concat(end));
  }

  private static ByteString forEmptyKey(Message message) {
    return switch (message) {
      case RangeRequest _, PutRequest _, DeleteRangeRequest _, Compare _, UnlockRequest _ ->
          throw EtcdError.EMPTY_KEY.status().asRuntimeException();
      case WatchCreateRequest _ -> ZERO;
      default -> ByteString.EMPTY;
    };
  }

  private Message leave(Message message) {
    return switch (message) {
      case LeaseTimeToLiveResponse lease ->
          lease.toBuilder()
              .clearKeys()
              .addAllKeys(
                  lease.getKeysList().stream()
                      .filter(key -> key.startsWith(prefix))
                      .map(this::strip)
                      .toList())
              .build();
      case AuthRoleGetResponse role ->
          role.toBuilder()
              .clearPerm()
              .addAllPerm(role.getPermList().stream().filter(this::reachesInside).toList())
              .build();
      default -> withKeys(message, this::strip, this::strip);
    };
  }

  /// Only a permission can begin or end outside: from inside it is open on that side.
  private ByteString strip(ByteString key) {
    return key.startsWith(prefix) ? key.substring(prefix.size()) : ZERO;
  }

  private boolean reachesInside(Permission right) {
    Comparator<ByteString> order = ByteString.unsignedLexicographicalComparator();
    return right.getKey().startsWith(prefix)
        || (order.compare(right.getKey(), prefix) < 0
            && (right.getRangeEnd().equals(ZERO)
                || order.compare(right.getRangeEnd(), prefix) > 0));
  }

  /// The prefix is UTF-8, where no byte is 0xff.
  private ByteString end() {
    byte[] end = prefix.toByteArray();
    end[end.length - 1]++;
    return ByteString.copyFrom(end);
  }
}
