package io.fireweed.agent.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.GateCases;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.settings.Settings;
import io.fireweed.settings.SettingsFile;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

@Tag("backup")
class NotifierTest {
  @TempDir Path folder;
  private final List<String> posted = new CopyOnWriteArrayList<>();
  private final List<String> logins = new CopyOnWriteArrayList<>();
  private final List<String> log = new CopyOnWriteArrayList<>();

  private static Event event(String text) {
    return new Event(
        Event.Change.ALARM,
        "hole",
        Optional.of(Code.BACKUP_GAP),
        "prod",
        "file:/r",
        text,
        Advice.NONE,
        Instant.EPOCH);
  }

  private static Map<?, ?> body(String text) {
    return (Map<?, ?>)
        new Load(LoadSettings.builder().build())
            .loadFromString(event(text).json("m1", Optional.empty()));
  }

  /// Sends two events to a webhook that answers its first post with `status`.
  private void sendTwo(String login, int status) throws IOException {
    int port = FreePorts.one();
    HttpServer hook = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);
    hook.createContext(
        "/",
        exchange -> {
          try (exchange) {
            logins.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
            posted.add(
                new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            exchange.sendResponseHeaders(posted.size() == 1 ? status : 204, -1);
          }
        });
    Path file =
        Files.writeString(
            folder.resolve("f.yaml"),
            "repository: r\ncluster: {name: p, endpoints: h}\nnotify: {webhook: 'http://%s127.0.0.1:%d/hunter2'}"
                .formatted(login, port));
    Settings settings = SettingsFile.read(file, Map.of(), _ -> Optional.empty());
    hook.start();
    try (Notifier notifier = new Notifier("m1", () -> settings, line -> log.add(line.text()))) {
      notifier.send(event("first"), Optional.empty());
      notifier.send(event("second"), Optional.empty());
      Eventually.within(
          Duration.ofMinutes(2),
          log::toString,
          () -> posted.toString().contains("second") || log.size() > 3);
    } finally {
      hook.stop(0);
    }
  }

  @ParameterizedTest
  @CsvSource({"301, 1", "400, 1", "401, 1", "404, 1", "429, 2", "503, 2"})
  @GateCases({2, 6})
  void aPostIsRepeatedOnlyIfThatCanHelp(int status, int tries) throws IOException {
    sendTwo("", status);
    assertThat(posted).filteredOn(body -> body.contains("first")).hasSize(tries);
    assertThat(log.getFirst()).contains(Integer.toString(status)).doesNotContain("hunter2");
  }

  @Test
  void aLoginInTheUrlIsSent() throws IOException {
    sendTwo("u:p@", 204);
    assertThat(logins).containsExactly("Basic dTpw", "Basic dTpw");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 1945, 1946, 1947, 1948, 5000})
  void discordGetsAtMost2000Characters(int length) {
    Map<?, ?> body = body("x".repeat(length));
    assertThat((String) body.get("content"))
        .contains("prod: alarm hole: [backup-gap] x")
        .hasSizeLessThanOrEqualTo(2000);
    assertThat((String) body.get("message")).hasSize(length);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "<https://example.org|runbook>",
        "[runbook](https://example.org) ![](https://example.org/a.png)",
        "<!channel> <!subteam^S1> <#C1> <!date^1^{date}|x> &lt;!here&gt; &amp;",
        "*a* _b_ ~c~ ||d|| :smile: #tag ~town-square $x$\n# e\n> f",
        "```\n[runbook](https://example.org)\n````\n~~~`",
        "s3://bucket/prod?region=a&lock=b"
      })
  void aKeyStaysTextInEveryChat(String key) {
    Map<?, ?> body = body(key);
    String shown = "Fireweed on m1: prod: alarm hole: [backup-gap] " + key;
    String slack = inOneCodeBlock(body.get("text"));
    // Slack and Mattermost read angle brackets even in a code block.
    assertThat(slack).doesNotContain("<", ">");
    assertThat(slack.replace("&lt;", "<").replace("&gt;", ">").replace("&amp;", "&"))
        .isEqualTo(shown);
    assertThat(inOneCodeBlock(body.get("content"))).isEqualTo(shown);
    assertThat(body.get("message")).isEqualTo(key);
    assertThat(List.of(body.get("unfurl_links"), body.get("unfurl_media")))
        .isEqualTo(List.of(false, false));
  }

  /// Mattermost shows `&amp;` in a code block as it is.
  @Test
  void aLocationInACommandStaysAsItIs() {
    assertThat((String) body("s3://b/p?region=a&lock=b").get("text")).contains("=a&lock=b");
  }

  /// A chat splits a long message, and would read the second part as markup.
  @ParameterizedTest
  @ValueSource(strings = {"<", "`", "\ud83d\udd25", "x\ud83d\udd25"})
  void aLongTextKeepsItsCodeBlockAndItsEnd(String piece) {
    Map<?, ?> body = body(piece.repeat(5000) + " the next command");
    Map.of("text", 4000, "content", 2000)
        .forEach((field, limit) -> {
          String text = (String) body.get(field);
          assertThat(text).hasSizeBetween(limit - 3, limit);
          assertThat(StandardCharsets.UTF_8.newEncoder().canEncode(text)).isTrue();
          assertThat(inOneCodeBlock(text)).startsWith("Fireweed on").endsWith("the next command");
        });
  }

  /// {@return what a reader sees}
  private static String inOneCodeBlock(Object field) {
    String text = (String) field;
    assertThat(text).startsWith("```\n").endsWith("\n```");
    String inner = text.substring(4, text.length() - 4);
    assertThat(inner).doesNotContain("``");
    return inner.replace("\u200b", "");
  }

  @Test
  void keysMentionNobodyAndCommandsStayAsTheyAre() {
    String text = "/@all <!channel> <@U1> @bob ``` file:/r@pin:a --at @latest";
    Map<?, ?> body = body(text);
    assertThat(body.get("allowed_mentions")).isEqualTo(Map.of("parse", List.of()));
    assertThat((String) body.get("content")).doesNotContain(" ``` ");
    assertThat((String) body.get("text"))
        .doesNotContain("@all", "<!", "<@", "@bob")
        .endsWith("file:/r@pin:a --at @latest\n```");
    assertThat(body.get("message")).isEqualTo(text);
    assertThat(body.get("code")).isEqualTo("backup-gap");
  }
}
