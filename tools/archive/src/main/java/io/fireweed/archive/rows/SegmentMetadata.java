package io.fireweed.archive.rows;

import io.fireweed.archive.object.Label;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.wire.Bytes;
import java.util.Optional;

/// The [ClusterMetadata] as one segment or tick stores it, decoded only when asked for.
///
/// A segment of format 1 has all leases. One of format 2 has only changes, which apply to the
/// leases of the object before it in its chain; `docs/internals/repository.md` has the rules.
///
/// @param where the object, for messages
public record SegmentMetadata(Bytes encoded, Leases kind, String where) {
  private static final String CONTENT = "content";
  private static final String WHOLE_CONTENT = "whole-content";

  /// What the stored leases stand for.
  public enum Leases {
    ALL,
    CHANGES
  }

  public static SegmentMetadata of(ClusterMetadata metadata) {
    return new SegmentMetadata(metadata.encode(), Leases.ALL, "");
  }

  /// {@return the metadata with changes in place of its leases}
  public static SegmentMetadata of(ClusterMetadata metadata, LeaseTable changes) {
    return new SegmentMetadata(metadata.withLeases(changes).encode(), Leases.CHANGES, "");
  }

  static SegmentMetadata read(Label label, Bytes encoded, String where) {
    return new SegmentMetadata(
        encoded,
        label.format() == Label.FORMAT_OF_LEASE_CHANGES ? Leases.CHANGES : Leases.ALL,
        where);
  }

  /// {@return the digest of the metadata with all leases at the end of a segment, in hexadecimal}
  /// It is the same for all machines that have read the same, whatever each had to store.
  public static Optional<String> findWholeDigest(Label segment) {
    return segment.find(WHOLE_CONTENT).or(() -> segment.find(CONTENT));
  }

  /// {@return the label of the segment that stores this}
  ///
  /// @param wholeDigest the [ClusterMetadata#digest] with all leases
  public Label into(Label segment, Bytes wholeDigest) {
    return switch (kind) {
      case ALL -> segment.with(CONTENT, wholeDigest);
      case CHANGES ->
          segment
              .with(CONTENT, Sha256Trailer.of(encoded.segment()))
              .with(WHOLE_CONTENT, wholeDigest)
              .inFormat(Label.FORMAT_OF_LEASE_CHANGES);
    };
  }

  public boolean hasAllLeases() {
    return kind == Leases.ALL;
  }

  /// {@return the stored leases: all of them, or the changes}
  public LeaseTable leases() {
    return LeaseTable.decode(encoded, where);
  }

  /// {@return the members, their versions, the alarms and the compact revision}
  public ClusterMetadata withoutLeases() {
    return ClusterMetadata.decodeWithoutLeases(encoded, where);
  }
}
