package io.fireweed.server.cluster;

import com.google.protobuf.ByteString;
import java.util.List;

/// What the leader says of a lease.
///
/// @param grantedSeconds its whole time
/// @param leftSeconds whole seconds until it ends
/// @param keys attached to it, if they were asked for
public record AnsweredLease(long grantedSeconds, long leftSeconds, List<ByteString> keys) {
  public AnsweredLease {
    keys = List.copyOf(keys);
  }
}
