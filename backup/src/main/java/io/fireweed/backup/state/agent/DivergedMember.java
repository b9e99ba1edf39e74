package io.fireweed.backup.state.agent;

import io.fireweed.format.schema.MemberId;
import io.fireweed.format.wire.Bytes;
import java.util.List;

/// A member whose HashKV is not that of the others.
///
/// @param revision the first at which it differs; if `isCompacted`, the oldest that can be asked
/// @param keys some that differ there; they must not go into a head or a metric
public record DivergedMember(
    MemberId member,
    String name,
    String other,
    long revision,
    boolean isCompacted,
    List<Bytes> keys) {
  public DivergedMember {
    keys = List.copyOf(keys);
  }

  /// {@return what is wrong, without keys}
  public String told() {
    return "the data of member %s (%s) differs from %s %s"
        .formatted(
            Bytes.ofUtf8(name),
            member,
            Bytes.ofUtf8(other),
            isCompacted
                ? "at revision " + revision + " or before, where a compaction hides the first"
                : "from revision " + revision + " on");
  }
}
