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
/// Users and leases change without a revision, so it tells its objects too. It does so by their
/// digests: expiry keeps whatever a plan names, and the opening of a plan stays for ever.
///
/// @param moment what the operator has asked for, as it follows `--at`
/// @param digests of its base and of its last object; none in the plan of an earlier release
/// @param losses how it falls short of that moment
/// @param dropped the keys that are left out, if the operator has asked for that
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

  /// A point with all its keys.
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

  /// {@return those of its objects that a generation still has, the base first}
  public List<ObjectName> objectsIn(ClusterGeneration generation) {
    return digests.stream()
        .flatMap(digest -> generation.data().filter(name -> name.digest().equals(digest)).limit(1))
        .toList();
  }

  /// {@return whether its revision alone may give later users} Each change of them brings a base.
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

  /// {@return whether the newest point of a generation, at some revision, may have what this
  /// undoes}
  public boolean undoes(ClusterGeneration generation, long newest) {
    return revision < newest
        || (revision == newest && !moment.startsWith("rev:") && hasLaterBase(generation));
  }

  /// {@return what names it after `@` or `--at`} A revision outlives a pin, and needs no clock.
  public String word(ClusterGeneration generation) {
    return hasLaterBase(generation) ? ShellWord.of(moment) : "rev:" + revision;
  }
}
