package io.fireweed.archive.object;

import io.fireweed.format.wire.Bytes;
import java.time.Instant;
import java.util.Locale;

/// What a living member gave as its HashKV.
///
/// @param compactRevision 0 if it never compacted
public record Witness(long member, long revision, long compactRevision, int hash) {
  /// The field of a proof that counts the revisions from its own to the end of its segment.
  static final String TO_SEGMENT_END = "to-segment-end";

  /// What came of comparing it with the saved rows, when it was taken; the best first.
  public enum Verdict {
    /// Equal, and of another member than the base.
    EQUAL,
    /// Not compared.
    OPEN,
    DIFFERS,
    /// Equal, but of the member that the base came from.
    ALONE;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public static Witness of(Label label) {
    return new Witness(
        label.number("member"),
        label.number("to"),
        label.number("from"),
        (int) label.number("hash"));
  }

  public Label label(Bytes link, Verdict verdict, long serial, Instant time) {
    return label(ObjectKind.WITNESS, link, serial, time).with("verdict", verdict.word());
  }

  /// @param segment the one that holds the revision
  public Label proofLabel(ObjectName segment, Verdict verdict, Instant time) {
    return label(ObjectKind.PROOF, Bytes.fromHex(segment.end().link()), segment.serial(), time)
        .with(TO_SEGMENT_END, segment.to() - revision)
        .with("verdict", verdict.word());
  }

  public Label checksumLabel(Bytes link, long serial, Instant time) {
    return label(ObjectKind.CHECKSUM, link, serial, time);
  }

  private Label label(ObjectKind kind, Bytes link, long serial, Instant time) {
    return Label.of(kind, compactRevision, revision, serial, time)
        .with("link", link)
        .with("member", member)
        .with("hash", Integer.toUnsignedLong(hash));
  }
}
