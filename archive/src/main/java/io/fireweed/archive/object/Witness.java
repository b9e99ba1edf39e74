package io.fireweed.archive.object;

import io.fireweed.format.wire.Bytes;
import java.time.Instant;
import java.util.Locale;

/// What a living member gave as its HashKV.
///
/// @param compactRevision 0 if it never compacted
public record Witness(long member, long revision, long compactRevision, int hash) {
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
    return Label.of(ObjectKind.WITNESS, compactRevision, revision, serial, time)
        .with("link", link)
        .with("member", member)
        .with("hash", Integer.toUnsignedLong(hash))
        .with("verdict", verdict.word());
  }
}
