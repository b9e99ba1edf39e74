package io.fireweed.kubernetes.value;

import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import io.fireweed.format.wire.ProtoReader;
import java.lang.foreign.MemorySegment;
import java.util.Base64;

/// A part of the array that holds a value. So its address is its offset in the value.
record Span(MemorySegment segment) {
  ProtoReader reader() {
    return new ProtoReader(segment, new Origin("protobuf", segment.address()));
  }

  Bytes bytes() {
    return Bytes.of(segment);
  }

  boolean isEmpty() {
    return segment.byteSize() == 0;
  }

  String base64() {
    return Base64.getEncoder().encodeToString(bytes().toArray());
  }
}
