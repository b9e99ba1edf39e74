package io.fireweed.agent.page;

import io.fireweed.agent.status.DrillRecord;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.MachineTitle;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.archive.pin.Pin;
import io.fireweed.archive.timeline.GenerationOutline;
import io.fireweed.archive.timeline.Outline;
import io.fireweed.archive.timeline.TimeBuckets;
import io.fireweed.format.text.Humanize;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// The timeline of a period. It is made from listings, so it needs no key to decrypt the backups.
record TimelineView(
    long from,
    long to,
    Instant first,
    Instant last,
    String history,
    List<Long> revisions,
    long readBytes,
    List<LaneView> lanes,
    List<Mark> marks) {
  static final Duration USUAL = Duration.ofHours(24);
  private static final Duration SHORTEST = Duration.ofMinutes(5);

  /// Marks with the same slot would be drawn on top of each other, so only the first is sent.
  private record Slot(MarkKind kind, String history, int bucket, boolean failed) {}

  enum MarkKind {
    BASE,
    PIN,
    DRILL,
    RESTORE
  }

  record LaneView(
      String id,
      GenerationOutline.State state,
      List<String> machines,
      Optional<Outline.Origin> origin,
      List<GenerationOutline.Part> stretches) {}

  record Mark(
      MarkKind kind, Instant time, long revision, String history, String told, boolean failed) {}

  static TimelineView of(Listing listing, Query query) {
    Listing.Found found = listing.require();
    Outline outline = found.outline();
    GenerationOutline lane = outline.require(query.find("history"));
    TimeBuckets buckets = buckets(outline, query);
    Set<Slot> taken = new HashSet<>();
    return new TimelineView(
        buckets.fromMillis(),
        buckets.toMillis(),
        first(outline),
        last(outline),
        lane.id(),
        outline.revisions(lane, buckets),
        outline.readBytes(
            lane,
            Instant.ofEpochMilli(buckets.fromMillis()),
            Instant.ofEpochMilli(buckets.toMillis())),
        outline.generations().stream()
            .map(one ->
                new LaneView(
                    one.id(),
                    one.state(),
                    one.generation().folders().stream()
                        .map(folder ->
                            MachineTitle.of(
                                folder.machine(),
                                MachineTitle.findMember(
                                    one.generation().folders(), folder.machine())))
                        .distinct()
                        .sorted()
                        .toList(),
                    outline.findOrigin(one),
                    one.parts()))
            .toList(),
        marks(found, lane)
            .filter(mark ->
                buckets.fromMillis() <= mark.time().toEpochMilli()
                    && mark.time().toEpochMilli() <= buckets.toMillis())
            .sorted(Comparator.comparing(Mark::time))
            .filter(mark ->
                mark.kind() == MarkKind.PIN
                    || taken.add(
                        new Slot(
                            mark.kind(),
                            mark.history(),
                            buckets.indexOf(mark.time().toEpochMilli()),
                            mark.failed())))
            .toList());
  }

  /// {@return the period that a request names, by default the last day of the backups}
  static TimeBuckets buckets(Outline outline, Query query) {
    Instant last = last(outline);
    Duration all = Duration.between(first(outline), last);
    Duration usual = Collections.max(List.of(SHORTEST, Collections.min(List.of(all, USUAL))));
    return query.buckets(last.minus(query.span(usual)), last);
  }

  /// {@return when the backups begin}
  static Instant first(Outline outline) {
    return outline.generations().stream()
        .map(GenerationOutline::first)
        .min(Comparator.naturalOrder())
        .orElseThrow();
  }

  /// {@return when the backups end}
  static Instant last(Outline outline) {
    return outline.generations().stream()
        .map(GenerationOutline::last)
        .max(Comparator.naturalOrder())
        .orElseThrow();
  }

  private static Stream<Mark> marks(Listing.Found found, GenerationOutline shown) {
    Outline outline = found.outline();
    UnaryOperator<String> laneOf =
        history -> outline.find(history).map(GenerationOutline::id).orElse(history);
    List<Mark> marks = new ArrayList<>();
    for (GenerationOutline lane : outline.generations()) {
      for (Folder folder : lane.generation().folders()) {
        for (ObjectName base : folder.all(ObjectKind.BASE)) {
          marks.add(
              mark(
                  MarkKind.BASE,
                  base.timeOrEpoch(),
                  base.to(),
                  lane.id(),
                  "Full snapshot of "
                      + Humanize.bytes(folder.sizeBytes(List.of(base)))
                      + ", saved by "
                      + folder.told()));
        }
      }
    }
    for (Pin pin : found.pins()) {
      Instant time =
          outline.find(pin.history()).map(lane -> lane.timeOf(pin.revision())).orElse(pin.time());
      marks.add(
          mark(
              MarkKind.PIN,
              time,
              pin.revision(),
              laneOf.apply(pin.history()),
              "Pin " + pin.name()));
    }
    for (RestoreRecord restore : found.restores()) {
      marks.add(
          mark(
              MarkKind.RESTORE,
              restore.time(),
              restore.revision(),
              laneOf.apply(restore.history()),
              "Restore of revision " + restore.revision()));
    }
    for (DrillRecord drill : found.drills().values()) {
      GenerationOutline lane =
          outline.generations().stream()
              .filter(one -> !one.first().isAfter(drill.time()))
              .findFirst()
              .orElse(shown);
      marks.add(
          new Mark(
              MarkKind.DRILL,
              drill.time(),
              drill.revision(),
              lane.id(),
              "Drill on "
                  + drill.namedBy(lane.generation().folders()).machineTitle()
                  + drill.failure().map(why -> " failed: " + why).orElse(" passed"),
              drill.failure().isPresent()));
    }
    return marks.stream();
  }

  private static Mark mark(
      MarkKind kind, Instant time, long revision, String history, String told) {
    return new Mark(kind, time, revision, history, told, /* failed= */ false);
  }
}
