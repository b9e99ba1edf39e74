package io.fireweed.restore.plan;

import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.format.text.ShellWord;
import io.fireweed.restore.locks.DroppedLocks;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The earlier point to which a plan goes back.
///
/// A revision does not identify the point, because users and leases change without a new revision.
/// So the point's objects are recorded too, but by their digests instead of their names: expiry
/// keeps every object that a plan names, and a plan's definition is never deleted.
///
/// @param moment the value that the operator has given to `--at`
/// @param digests the digests of the point's base and last object; empty in a plan of an earlier
///     release
/// @param losses sentences about what the point lacks of the state at that moment
/// @param dropped the keys that `--drop-stale-locks` leaves out
public record Rewind(
    long revision,
    String moment,
    List<String> digests,
    List<String> losses,
    Optional<DroppedLocks> dropped) {
  private static final String DROPPED = "at-dropped-locks";

  public Rewind {
    digests = List.copyOf(digests);
    losses = List.copyOf(losses);
  }

  /// Creates a rewind that leaves out no keys.
  public Rewind(long revision, String moment, List<String> digests, List<String> losses) {
    this(revision, moment, digests, losses, Optional.empty());
  }

  static Optional<Rewind> find(Label label) {
    return label
        .find("at")
        .map(_ -> label.number("at"))
        .map(
            revision ->
                new Rewind(
                    revision,
                    label.find("at-moment").orElse("rev:" + revision),
                    label.all("at-object"),
                    label.all("at-loss"),
                    label.find(DROPPED).map(_ -> new DroppedLocks(label.bytes(DROPPED)))));
  }

  Label into(Label label) {
    return label
        .with("at", revision)
        .withAll("at-moment", digests.isEmpty() ? List.of() : List.of(moment))
        .withAll("at-object", digests)
        .withAll("at-loss", losses)
        .withAll(DROPPED, dropped.map(locks -> locks.bits().toHex()).stream().toList());
  }

  Rewind dropping(DroppedLocks locks) {
    return new Rewind(revision, moment, digests, losses, Optional.of(locks));
  }

  /// {@return the point's objects that a generation still has, the base first}
  public List<ObjectName> objectsIn(ClusterGeneration generation) {
    return digests.stream()
        .flatMap(digest -> generation.data().filter(name -> name.digest().equals(digest)).limit(1))
        .toList();
  }

  /// {@return whether a later base has the same revision as this point} The revision alone may then
  /// select later users and roles, because each change of them causes a new base.
  private boolean hasLaterBase(ClusterGeneration generation) {
    Instant own =
        objectsIn(generation).stream()
            .map(ObjectName::timeOrEpoch)
            .findFirst()
            .orElse(Instant.EPOCH);
    return !digests.isEmpty()
        && generation
            .data()
            .anyMatch(
                name ->
                    name.kind() == ObjectKind.BASE && name.to() == revision && name.isAfter(own));
  }

  /// {@return whether a generation's newest point, which has the revision `newest`, may contain
  /// changes that this rewind undoes}
  public boolean undoes(ClusterGeneration generation, long newest) {
    return revision < newest
        || (revision == newest && !moment.startsWith("rev:") && hasLaterBase(generation));
  }

  /// {@return the text that names this point after `@` or `--at`} The revision is used wherever it
  /// is unambiguous, because a pin can be removed and a time depends on clocks.
  public String word(ClusterGeneration generation) {
    return hasLaterBase(generation) ? ShellWord.of(moment) : "rev:" + revision;
  }
}
