package io.fireweed.archive.point.write;

import io.fireweed.archive.catalog.BackupChain;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.point.choose.ReplayPlan;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.point.replay.TickRows;
import io.fireweed.archive.rows.ClusterMetadata;
import io.fireweed.archive.rows.KeyFilter;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.schema.EtcdVersion;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.verify.CheckedDb;
import io.fireweed.host.verify.Examination;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// A point as a db file without a SHA-256, with how far it is verified and what it lacks.
///
/// @param ticks the rows beyond the chain; valid until the scratch directory is used again
/// @param guessedLeases the ids of the leases whose TTL in the db is a guess
/// @param provenRevision the newest proven revision up to this point; 0 if there is none
/// @param agreedRevision the newest revision whose hash any member confirmed, even the member that
///   gave the base
/// @param version the etcd version of the member that gave the base
/// @param splits the losses which say that other members may have continued differently
/// @param losses what is known to be missing; the point is not what was asked for
/// @param hasMetDamage whether lost or damaged files may be the cause of the losses
/// @param warnings what was damaged or guessed, without a loss of revisions
/// @param checkpoint present if a later point can be made from this file
/// @param sourceChecksum the checksum of the replayed rows, if the replay began with a member's db
/// @param part present if the db has only an excerpt of the point
public record BuiltPoint(
    Path file,
    ClusterGeneration generation,
    ReplayPlan plan,
    Optional<TickRows> ticks,
    CheckedDb db,
    ClusterMetadata metadata,
    Set<Long> guessedLeases,
    String version,
    long provenRevision,
    long agreedRevision,
    List<String> splits,
    List<Advice> losses,
    boolean hasMetDamage,
    List<String> warnings,
    Optional<Checkpoint> checkpoint,
    OptionalInt sourceChecksum,
    Optional<Part> part) {
  /// What a db with an excerpt cannot say itself.
  ///
  /// @param keys those of which it lacks none
  /// @param keyCount of the whole point
  public record Part(KeyFilter keys, long keyCount) {}

  public BuiltPoint {
    guessedLeases = Set.copyOf(guessedLeases);
    splits = List.copyOf(splits);
    losses = List.copyOf(losses);
    warnings = List.copyOf(warnings);
  }

  /// {@return this point with further losses}
  public BuiltPoint lacking(List<Advice> more) {
    return withLosses(Stream.concat(losses.stream(), more.stream()).distinct().toList());
  }

  /// {@return this point without the losses that do not matter for its use}
  public BuiltPoint excusing(Predicate<Advice> isExcused) {
    return withLosses(losses.stream().filter(isExcused.negate()).toList());
  }

  private BuiltPoint withLosses(List<Advice> all) {
    return new BuiltPoint(
        file,
        generation,
        plan,
        ticks,
        db,
        metadata,
        guessedLeases,
        version,
        provenRevision,
        agreedRevision,
        splits,
        all,
        hasMetDamage,
        warnings,
        checkpoint,
        sourceChecksum,
        part);
  }

  public Examination examination() {
    return db.examination();
  }

  public Examination.Contents contents() {
    return examination().contents().orElseThrow();
  }

  /// {@return how many keys live at this point}
  public long keyCount() {
    return part.isPresent() ? part.get().keyCount() : contents().status().userKeyCount();
  }

  /// {@return whether the db would have a key if this point had it}
  public boolean covers(Bytes key) {
    return part.isEmpty() || part.get().keys().accepts(key);
  }

  public long revision() {
    return plan.revision();
  }

  /// {@return the base and the segments of this point, without its ticks}
  public BackupChain chain() {
    return plan.chain();
  }

  /// Stores the rows that came from ticks as an ordinary segment, and returns its name. Does
  /// nothing for a point without ticks.
  ///
  /// @param prefix what stands before the segment's name in the store
  public Optional<ObjectName> storeTicks(String prefix, Scratch scratch) throws IOException {
    return ticks.isEmpty()
        ? Optional.empty()
        : Optional.of(ticks.get().store(prefix, metadata, scratch));
  }

  /// {@return the etcd version at the last run before this point, if all members that reported a
  /// version agreed}
  public Optional<EtcdVersion> findMembersVersion() {
    List<String> told =
        metadata.versions().isEmpty()
            ? List.of(version)
            : metadata.versions().values().stream().distinct().toList();
    return told.size() == 1 ? EtcdVersion.find(told.getFirst()) : Optional.empty();
  }

  /// {@return whether this point has everything that was asked for}
  public boolean isComplete() {
    return losses.isEmpty();
  }

  /// {@return whether this point's generation has a head, so that a loss of the newest objects
  /// would show}
  public boolean hasHead() {
    return generation.folders().stream().anyMatch(folder -> folder.head().isPresent());
  }

  public boolean isProven() {
    return provenRevision == revision() && splits.isEmpty();
  }
}
