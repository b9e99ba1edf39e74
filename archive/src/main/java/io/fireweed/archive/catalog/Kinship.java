package io.fireweed.archive.catalog;

import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.ObjectName.Joint;
import io.fireweed.archive.object.OpenObject;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.rows.SegmentReader;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds out whether folders hold one history, by their records and by their rows.
final class Kinship {
  /// Of the loose ends in a folder, the newest are looked at: older ones are those of killed runs.
  private static final int MAX_LOOSE_ENDS = 4;

  /// What the clocks of two machines may differ by.
  private static final Duration CLOCK_SLACK = Duration.ofMinutes(1);

  /// What is known of two folders.
  enum Verdict {
    SAME,
    UNKNOWN,
    CONTRADICTING
  }

  private final Catalog catalog;
  private final Map<Set<String>, Verdict> verdicts = new HashMap<>();

  Kinship(Catalog catalog) {
    this.catalog = catalog;
  }

  Verdict between(Folder one, Folder other) throws IOException {
    Set<String> pair = Set.copyOf(List.of(one.path() + one.id(), other.path() + other.id()));
    Verdict verdict = verdicts.get(pair);
    if (verdict == null) {
      verdict =
          denies(one, other) || denies(other, one) ? Verdict.CONTRADICTING : byRows(one, other);
      verdicts.put(pair, verdict);
    }
    return verdict;
  }

  private static boolean denies(Folder one, Folder other) {
    if (one.record().filter(record -> record.contradicts().containsKey(other.history())).isPresent()
        || Stream.of(one, other)
                .flatMap(folder -> folder.findClusterId().stream())
                .distinct()
                .count()
            > 1) {
      return true;
    }
    return one.head().map(Head::revision).equals(other.head().map(Head::revision))
        && one.head()
            .flatMap(Head::findFingerprint)
            .flatMap(
                print -> other.head().flatMap(Head::findFingerprint).filter(print::contradicts))
            .isPresent();
  }

  private Verdict byRows(Folder one, Folder other) throws IOException {
    if (one.findNewest().isEmpty() || other.findNewest().isEmpty()) {
      return Verdict.UNKNOWN;
    }
    ObjectName end = one.findNewest().orElseThrow();
    if (end.to() > other.findNewest().orElseThrow().to()) {
      return byRows(other, one);
    }
    Optional<ObjectName> holder =
        other.data().reversed().stream().filter(name -> holds(name, end.to())).findFirst();
    Verdict verdict = holder.isEmpty() ? Verdict.UNKNOWN : compare(one, end, other, holder.get());
    // Clusters that are empty, or were just restored, have no row to compare.
    boolean isBlank =
        holder.filter(name -> name.to() == end.to()).isPresent()
            && one.record().isPresent()
            && other.record().isPresent()
            && one.record()
                .get()
                .contradicts()
                .keySet()
                .equals(other.record().get().contradicts().keySet());
    boolean isVouched = vouches(one, other) || vouches(other, one);
    if (verdict != Verdict.UNKNOWN) {
      return verdict;
    }
    return isBlank || isVouched
        ? Verdict.SAME
        : wentBack(one, other) ? Verdict.CONTRADICTING : Verdict.UNKNOWN;
  }

  /// {@return whether one cluster stood at a lower revision long after the other had a higher}
  private static boolean wentBack(Folder lower, Folder higher) {
    long revision = lower.knownRevision();
    Instant before = lower.reached().minus(CLOCK_SLACK);
    return higher.data().stream()
        .anyMatch(
            name -> name.to() > revision && name.timeMillis() != 0 && name.time().isBefore(before));
  }

  /// A history that began by finding another's head to be true, and tells of the same past.
  private static boolean vouches(Folder one, Folder other) {
    return one.record().filter(record -> record.agrees().contains(other.history())).isPresent();
  }

  private static boolean holds(ObjectName name, long revision) {
    return name.to() == revision
        || (name.kind() == ObjectKind.SEGMENT && name.from() < revision && revision < name.to());
  }

  private Verdict compare(Folder one, ObjectName end, Folder other, ObjectName holder)
      throws IOException {
    Optional<Position> mine = findPosition(one, end, end.to());
    Optional<Position> theirs = findPosition(other, holder, end.to());
    return mine.flatMap(position -> theirs.flatMap(position::hasRowsOf))
        .map(isSame -> isSame ? Verdict.SAME : Verdict.CONTRADICTING)
        .orElse(Verdict.UNKNOWN);
  }

  private Optional<Position> findPosition(Folder folder, ObjectName name, long revision)
      throws IOException {
    if (name.to() == revision || !catalog.canOpen(name)) {
      Optional<Position> told =
          folder
              .head()
              .filter(head -> head.newest().equals(name) && name.to() == revision)
              .map(Head::position);
      return told.isPresent() ? told : catalog.findLabel(folder, name).map(Position::of);
    }
    try (OpenObject object = catalog.repository().open(folder.path(), name)) {
      SegmentReader reader = new SegmentReader(object, catalog.repository().keys());
      Position position = reader.readUpTo(revision, _ -> {});
      reader.finish(_ -> {});
      return Optional.of(position);
    } catch (CorruptException | NotFoundException | RefusedException unread) {
      return Optional.empty();
    }
  }

  /// {@return the folder, or its branches where clones of a machine saved different clusters}
  List<Folder> branches(Folder folder) throws IOException {
    List<ObjectName> data = folder.data();
    Set<Joint> continued =
        data.stream()
            .filter(name -> name.kind() == ObjectKind.SEGMENT && name.from() < name.to())
            .map(ObjectName::start)
            .collect(Collectors.toSet());
    folder.findNewest().ifPresent(newest -> continued.add(newest.end()));
    List<ObjectName> loose =
        data.reversed().stream().filter(name -> continued.add(name.end())).toList();
    for (ObjectName end :
        loose.stream()
            .sorted(Comparator.comparing(ObjectName::time).reversed())
            .limit(MAX_LOOSE_ENDS)
            .toList()) {
      Optional<ObjectName> holder =
          data.reversed().stream()
              .filter(name -> holds(name, end.to()) && !name.end().equals(end.end()))
              .findFirst();
      if (holder.isPresent()
          && compare(folder, end, folder, holder.get()) == Verdict.CONTRADICTING) {
        Set<Joint> branch = leadingTo(end, data);
        Set<Joint> trunk = leadingTo(holder.get(), data);
        List<Folder> all =
            new ArrayList<>(
                branches(
                    part(
                        folder,
                        folder.id(),
                        joint -> trunk.contains(joint) || !branch.contains(joint))));
        all.add(part(folder, folder.id() + "." + end.end().link(), branch::contains));
        return all;
      }
    }
    return List.of(folder);
  }

  private static Set<Joint> leadingTo(ObjectName end, List<ObjectName> data) {
    Set<Joint> joints = new HashSet<>(Set.of(end.end()));
    for (ObjectName name : data.reversed()) {
      if (name.kind() == ObjectKind.SEGMENT && joints.contains(name.end())) {
        joints.add(name.start());
      }
    }
    return joints;
  }

  private static Folder part(Folder folder, String id, Predicate<Joint> kept) {
    return new Folder(
        folder.path(),
        id,
        folder.without(name -> !name.kind().isRecord() && !kept.test(name.end())).objects(),
        folder.record(),
        folder.head().filter(head -> kept.test(head.newest().end())));
  }
}
