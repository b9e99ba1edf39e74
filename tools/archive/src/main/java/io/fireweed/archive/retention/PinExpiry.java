package io.fireweed.archive.retention;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.pin.Pin;
import io.fireweed.archive.pin.Pins;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Ends pins by the time that [Window] goes by, so that a wrong clock only makes them last longer.
///
/// A pin ends when the clock has reached its end, and the backups of one folder of its cluster have
/// gone on for its whole lifetime, in [SureTime].
///
/// A pin may outlast the backups after it. Where serials are missing, those have expired, and that
/// stretch counts in full. So no jump of a clock may vanish in such a stretch: the backups on both
/// sides of it stay for as long as the pin does.
///
/// @param catalog with all objects of the clusters whose pins may end
public record PinExpiry(Catalog catalog, Instant now) {
  /// From one backup to the next, as far as that lies after the time of a pin.
  private record Step(ObjectName from, ObjectName to, Duration length) {
    boolean spansExpired() {
      return to.serial() > from.serial() + 1;
    }

    boolean isJumpBack() {
      return SureTime.isLong(length.negated());
    }
  }

  /// Deletes the pins that have ended, and returns them.
  public List<Pin> removeEnded() throws IOException {
    Pins pins = new Pins(catalog.repository());
    List<Pin> ended = pins.list().pins().stream().filter(this::hasEnded).toList();
    for (Pin pin : ended) {
      boolean _ = pins.remove(pin.cluster(), pin.name());
    }
    return ended;
  }

  boolean hasEnded(Pin pin) {
    if (!pin.isDue(now)) {
      return false;
    }
    Duration lifetime = Duration.between(pin.time(), pin.until().orElseThrow());
    return catalog.folders().stream()
        .filter(folder -> folder.cluster().equals(pin.cluster()))
        .anyMatch(folder -> age(pin, folder).compareTo(lifetime) >= 0);
  }

  /// {@return the backups of a folder that show where its clock may have jumped since a pin}
  static Set<ObjectName> aroundJumps(Pin pin, Folder folder) {
    if (pin.until().isEmpty() || !folder.cluster().equals(pin.cluster())) {
      return Set.of();
    }
    List<Step> steps = steps(pin, folder).stream().filter(step -> !step.spansExpired()).toList();
    return Stream.concat(
            steps.stream().filter(Step::isJumpBack),
            steps.stream()
                .filter(step -> SureTime.isLong(step.length()))
                .sorted(Comparator.comparing(Step::length).reversed())
                .limit(SureTime.DOUBTED_LONG_STEPS))
        .flatMap(step -> Stream.of(step.from(), step.to()))
        .collect(Collectors.toSet());
  }

  /// A jump back takes no time away, because the jump ahead before it has added none.
  private static Duration age(Pin pin, Folder folder) {
    SureTime time = new SureTime();
    for (Step step : steps(pin, folder)) {
      if (step.isJumpBack()) {
        continue;
      }
      if (step.spansExpired()) {
        time.addUndoubted(step.length());
      } else {
        time.add(step.length());
      }
    }
    return Collections.max(List.of(Duration.ZERO, time.passed()));
  }

  /// The record of the history never expires, so it stands for the first backups. What the pin
  /// names, or what has a lower revision, was not saved after the pin, whatever its date is.
  private static List<Step> steps(Pin pin, Folder folder) {
    List<ObjectName> dated =
        Stream.concat(folder.all(ObjectKind.HISTORY).stream().limit(1), folder.data().stream())
            .filter(name -> name.time().isPresent())
            .toList();
    List<Step> steps = new ArrayList<>();
    for (int at = dated.size() - 1; at > 0; at--) {
      ObjectName from = dated.get(at - 1);
      ObjectName to = dated.get(at);
      if (to.to() < pin.revision() || pin.objects().contains(to)) {
        break;
      }
      steps.add(new Step(from, to, Duration.between(notBefore(pin, from), notBefore(pin, to))));
    }
    return steps.reversed();
  }

  private static Instant notBefore(Pin pin, ObjectName name) {
    return name.isAfter(pin.time()) ? name.timeOrEpoch() : pin.time();
  }
}
