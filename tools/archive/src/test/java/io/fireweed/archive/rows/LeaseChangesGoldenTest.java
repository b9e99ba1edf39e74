package io.fireweed.archive.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.format.fault.UnsupportedException;
import io.fireweed.format.wire.Bytes;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The recorded label and cluster metadata of a segment of format 2.
@Tag("backup")
class LeaseChangesGoldenTest {
  private static final Bytes LABEL =
      Bytes.ofUtf8(
          """
          fireweed 2 segment
          from 7
          to 7
          serial 3
          time 0
          content e3f48c2df871f649d7f1d2c67430440089ceaa9d295a449fd1550c45c1f9ae1a
          whole-content abababababababababababababababababababababababababababababababab
          sha256 44d7056aae4f421da68f974eaa1f16844af26baafd91487e6e52a91c1152d993
          """);
  private static final Bytes METADATA =
      Bytes.fromHex("0a0e08ffffffffffffffffff0110d8040a0308a1010a0608b20110901c2807");
  private static final Map<Long, Long> CHANGES =
      Map.of(-1L, 600L, 0xa1L, LeaseTable.ENDED, 0xb2L, 3600L);

  @Test
  void isWrittenAsRecorded() {
    ClusterMetadata whole = new ClusterMetadata(Map.of(), List.of(), List.of(), new TreeMap<>(), 7);
    SegmentMetadata stored = SegmentMetadata.of(whole, LeaseTable.of(CHANGES));
    Label start = Label.of(ObjectKind.SEGMENT, 7, 7, 3, Instant.EPOCH);

    assertThat(stored.encoded()).isEqualTo(METADATA);
    assertThat(stored.into(start, Bytes.fromHex("ab".repeat(32))).encode(Keys.NONE))
        .isEqualTo(LABEL);
  }

  @Test
  void changesTheLeasesOfTheObjectBeforeIt() {
    Label label = Label.decode(LABEL, "segment", Keys.NONE, "fixture");
    SegmentMetadata stored = SegmentMetadata.read(label, METADATA, "fixture");

    assertThat(stored.hasAllLeases()).isFalse();
    assertThat(stored.withoutLeases().compactRevision()).isEqualTo(7);
    assertThat(SegmentMetadata.findWholeDigest(label)).contains("ab".repeat(32));
    assertThat(LeaseTable.of(Map.of(5L, 60L, 0xa1L, 60L, 0xb2L, 60L)).with(stored.leases()))
        .isEqualTo(Map.of(-1L, 600L, 5L, 60L, 0xb2L, 3600L));
  }

  @Test
  void noOtherObjectHasThisFormatAndNoSegmentALaterOne() {
    for (Label label : List.of(Label.of("tick").inFormat(2), Label.of("segment").inFormat(3))) {
      assertThatThrownBy(() -> Label.decode(label.encode(Keys.NONE), label.kind(), Keys.NONE, "x"))
          .isInstanceOf(UnsupportedException.class);
    }
  }
}
