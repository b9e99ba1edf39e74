package io.fireweed.kubernetes.meta;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.ProtoWriter;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("undo")
class OwnershipTest {
  static Stream<Bytes> owned() {
    ProtoWriter metadata =
        new ProtoWriter()
            .utf8(1, "pod")
            .utf8(5, "u")
            .message(
                13,
                new ProtoWriter().utf8(1, "ReplicaSet").utf8(3, "web").utf8(4, "o").varint(6, 1))
            .utf8(14, "finalizer");
    ProtoWriter object = new ProtoWriter().message(1, metadata).utf8(2, "");
    return Stream.of(
        Bytes.ofUtf8("k8s\0")
            .plus(new ProtoWriter().utf8(1, "").message(2, object).utf8(3, "").toBytes()),
        Bytes.ofUtf8(
            """
            {"data":{"metadata":{"uid":"é"}},"metadata":{"labels":{"uid":"x"},"ownerReferences": \
            [{"controller":true,"kind":"ReplicaSet","name":"web","uid":"o"}] ,"uid":"u"},"spec":{}}
            """));
  }

  @ParameterizedTest
  @MethodSource("owned")
  void ownersGoOutAndComeBackToTheSameBytes(Bytes value) {
    assertThat(Metadata.find(value))
        .contains(
            new Metadata(
                "u",
                false,
                List.of(new Metadata.Owner("ReplicaSet", "web", "o", /* isController= */ true))));
    Bytes orphan = Ownership.without(value);
    assertThat(Metadata.find(orphan)).contains(new Metadata("u", false, List.of()));
    assertThat(Ownership.findRestored(orphan, value)).contains(value);
    assertThat(Ownership.findRestored(value, value)).isEmpty();
  }

  @Test
  void anObjectThatWasRewrittenKeepsItsChangesAndOneThatHasAnotherOwnerKeepsThat() {
    Bytes original =
        Bytes.ofUtf8("{\"metadata\":{\"uid\":\"u\",\"ownerReferences\":[{\"uid\":\"o\"},{}]}}");
    assertThat(
            Ownership.findRestored(
                    Bytes.ofUtf8("{\"metadata\":{\"uid\":\"u\"},\"status\":1}"), original)
                .map(Bytes::toUtf8))
        .contains(
            "{\"metadata\":{\"ownerReferences\":[{\"uid\":\"o\"},{}],\"uid\":\"u\"},\"status\":1}");
    assertThat(
            Ownership.findRestored(
                Bytes.ofUtf8(
                    "{\"metadata\":{\"uid\":\"u\",\"ownerReferences\":[{\"uid\":\"p\"}]}}"),
                original))
        .isEmpty();
    assertThat(Ownership.findRestored(Bytes.ofUtf8("{\"metadata\":{\"uid\":\"v\"}}"), original))
        .isEmpty();
  }

  @ParameterizedTest
  @MethodSource("owned")
  void aValueCutOrChangedAtAnyByteIsNoObjectOrLosesItsOwners(Bytes value) {
    for (int at = 0; at < value.length(); at++) {
      for (Bytes damaged :
          List.of(
              value.slice(0, at),
              changed(value, at, 1),
              changed(value, at, 0x80),
              changed(value, at, value.at(at)))) {
        Bytes orphan = Ownership.without(damaged);
        assertThat(Metadata.find(orphan).map(Metadata::owners).orElse(List.of())).isEmpty();

        Ownership.findRestored(orphan, value)
            .ifPresent(restored -> assertThat(Metadata.isOneObject(restored, value)).isTrue());
      }
    }
  }

  private static Bytes changed(Bytes value, int at, int bits) {
    byte[] bytes = value.toArray();
    bytes[at] ^= (byte) bits;
    return Bytes.of(bytes);
  }
}
