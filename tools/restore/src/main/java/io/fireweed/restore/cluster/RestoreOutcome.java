package io.fireweed.restore.cluster;

import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.wire.Bytes;
import java.nio.file.Path;

/// How a restore ended.
public sealed interface RestoreOutcome {
  /// {@return the report}
  ///
  /// @throws CorruptException if the digest of the source has kept it from being restored
  default RestoreReport requireRestored(Path source) {
    return switch (this) {
      case Restored(RestoreReport report) -> report;
      case DigestMissing missing -> throw missing.refusal(source);
      case DigestMismatch mismatch -> throw mismatch.refusal(source);
    };
  }

  /// All members are in their directories.
  record Restored(RestoreReport report) implements RestoreOutcome {}

  /// The snapshot has no digest, but the plan asks for one. Nothing is left behind.
  record DigestMissing() implements RestoreOutcome {
    /// {@return this as a failure of a command}
    public CorruptException refusal(Path source) {
      return new CorruptException(
          source + " has no SHA-256 at its end, so it is truncated or not a saved snapshot",
          "if this is a copy of a member's db, add --skip-hash-check");
    }
  }

  /// The digest at the end of the snapshot is not that of its bytes. Nothing is left behind.
  ///
  /// @param stored what the file ends in
  /// @param computed what its bytes give
  /// @param offset where the digest begins, bytes
  record DigestMismatch(Bytes stored, Bytes computed, long offset) implements RestoreOutcome {
    /// {@return this as a failure of a command}
    public CorruptException refusal(Path source) {
      return new CorruptException(
          source
              + ": offset "
              + offset
              + ": SHA-256 expected "
              + stored.toHex()
              + ", found "
              + computed.toHex(),
          "the file changed after it was saved; use another copy");
    }
  }
}
