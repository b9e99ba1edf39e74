package io.fireweed.agent.monitor;

import io.fireweed.format.text.JsonQuoting;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Something that an operator is told when it happens.
///
/// @param kind the word of an alarm, or `burst`
public record Event(
    Change change,
    String kind,
    String cluster,
    String repository,
    String text,
    String hint,
    Instant time) {
  /// What has happened.
  public enum Change {
    ALARM,
    RESOLVED,
    PINNED;

    String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// {@return it in one line, without where it happened}
  public String told() {
    return change.word() + " " + kind + ": " + text;
  }

  /// {@return the body of a webhook} Slack and Mattermost show its `text`.
  String json(String machine) {
    return Stream.of(
            Map.entry(
                "text",
                "Fireweed on "
                    + machine
                    + ": "
                    + cluster
                    + ": "
                    + told()
                    + (hint.isEmpty() ? "" : "\nhint: " + hint)),
            Map.entry("event", change.word()),
            Map.entry("kind", kind),
            Map.entry("cluster", cluster),
            Map.entry("repository", repository),
            Map.entry("machine", machine),
            Map.entry("message", text),
            Map.entry("time", time.truncatedTo(ChronoUnit.MILLIS).toString()))
        .map(
            field ->
                JsonQuoting.PRINTED.quote(field.getKey())
                    + ":"
                    + JsonQuoting.PRINTED.quote(field.getValue()))
        .collect(Collectors.joining(",", "{", "}"));
  }
}
