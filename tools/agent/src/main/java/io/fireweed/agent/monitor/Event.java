package io.fireweed.agent.monitor;

import io.fireweed.agent.status.Coverage;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.text.Json;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Something that the agent reports to the operator, in the log and through the webhook.
///
/// @param kind the name of the alarm or warning, or `burst` for a pin
/// @param code the cause of the alarm or warning; empty for a pin
public record Event(
    Change change,
    String kind,
    Optional<Code> code,
    String cluster,
    String repository,
    String text,
    Advice hint,
    Instant time) {
  public enum Change {
    ALARM,
    WARNING,
    RESOLVED,
    PINNED;

    String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// {@return the event in one line, without its cluster and repository}
  public String told() {
    return change.word() + " " + kind + ": " + code.map(cause -> cause.tag(text)).orElse(text);
  }

  /// {@return the line of [#told], followed by a line with the hint if there is one}
  public Advice printed() {
    return Advice.of(told()).and(hint.isEmpty() ? Advice.NONE : Advice.of("\nhint: ").and(hint));
  }

  /// {@return the body of a webhook call} Slack and Mattermost show the field `text`, and Discord
  /// shows `content`. An event may quote a key that looks like markup, so both are [ChatText]. The
  /// field `message` has the text unchanged.
  ///
  /// @param copy the state of the protected copy, if this machine maintains one
  String json(String machine, Optional<Coverage> copy) {
    String shown = "Fireweed on " + machine + ": " + cluster + ": " + printed().text();
    Stream<Map.Entry<String, String>> fields =
        Stream.of(
            Map.entry("text", ChatText.forSlackAndMattermost(shown)),
            Map.entry("event", change.word()),
            Map.entry("kind", kind),
            Map.entry("cluster", cluster),
            Map.entry("repository", repository),
            Map.entry("machine", machine),
            Map.entry("message", text),
            Map.entry("time", format(time)),
            Map.entry("code", code.map(Code::word).orElse("")),
            Map.entry("content", ChatText.forDiscord(shown)));
    Json json = new Json().beginObject();
    Stream.concat(fields, copy.stream().flatMap(Event::fieldsOfCopy))
        .forEachOrdered(field -> json.name(field.getKey()).value(field.getValue()));
    json.name("allowed_mentions").beginObject().name("parse").beginArray().end().end();
    json.name("unfurl_links").value(false).name("unfurl_media").value(false);
    return json.end().toString();
  }

  private static Stream<Map.Entry<String, String>> fieldsOfCopy(Coverage copy) {
    return Stream.of(
        Map.entry("copy_time", copy.copied().map(Event::format).orElse("")),
        Map.entry("drill_time", copy.drill().map(drill -> format(drill.time())).orElse("")),
        Map.entry(
            "drill_result",
            copy.drill().map(drill -> drill.failure().isEmpty() ? "passed" : "failed").orElse("")));
  }

  private static String format(Instant moment) {
    return moment.truncatedTo(ChronoUnit.MILLIS).toString();
  }
}
