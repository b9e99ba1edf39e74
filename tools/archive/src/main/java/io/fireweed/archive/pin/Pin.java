package io.fireweed.archive.pin;

import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A point that retention keeps, because a file under `plans/` names its objects.
///
/// @param history the id of the folder from which the point is built
/// @param until when the pin expires; nothing if it stays until it is removed
public record Pin(
    String cluster,
    String name,
    Maker maker,
    String history,
    long revision,
    Instant time,
    Optional<Instant> until,
    List<ObjectName> objects) {
  static final String KIND = "pin";

  /// Who made a pin.
  public enum Maker {
    OPERATOR,
    /// An agent, after a burst of deletes.
    AGENT
  }

  public Pin {
    objects = List.copyOf(objects);
  }

  static Pin of(Label label) {
    return new Pin(
        label.text("cluster"),
        label.text("name"),
        label.find("automatic").isPresent() ? Maker.AGENT : Maker.OPERATOR,
        label.text("history"),
        label.number("revision"),
        label.time("time"),
        label.find("until").map(_ -> label.time("until")),
        label.all("object").stream()
            .map(text -> label.with("object", text).name("object"))
            .toList());
  }

  Label label() {
    Label label =
        Label.of(KIND)
            .with("cluster", cluster)
            .with("name", name)
            .withAll("automatic", maker == Maker.AGENT ? List.of("1") : List.of())
            .with("history", history)
            .with("revision", revision)
            .with("time", time)
            .withAll("object", objects.stream().map(ObjectName::text).toList());
    return until.map(end -> label.with("until", end)).orElse(label);
  }

  /// {@return whether a clock has reached its end} That alone ends no pin, because it may be wrong.
  public boolean isDue(Instant now) {
    return until.filter(end -> !end.isAfter(now)).isPresent();
  }
}
