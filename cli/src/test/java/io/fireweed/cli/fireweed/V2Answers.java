package io.fireweed.cli.fireweed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fireweed.cli.command.CommandLine;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.Terminal;
import io.fireweed.cli.etcdutl.EtcdUtl;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// What etcd answers and what `fireweed v2 export` prints, in one form: a line for each node.
final class V2Answers {
  private static final ObjectMapper JSON = new ObjectMapper();

  private V2Answers() {}

  static JsonNode parse(String text) throws IOException {
    return JSON.readTree(text);
  }

  static List<String> ofEtcd(String answer) throws IOException {
    return parse(answer)
        .path("node")
        .path("nodes")
        .valueStream()
        .flatMap(V2Answers::below)
        .toList();
  }

  static Stream<String> below(JsonNode node) {
    String line = line(node, node.path("key").asText(), node.path("value").asText(), "Index");
    return Stream.concat(
        Stream.of(line), node.path("nodes").valueStream().flatMap(V2Answers::below));
  }

  static List<String> ofExport(FireweedRun run) throws IOException {
    return parse(run.out())
        .path("nodes")
        .valueStream()
        .map(node -> line(node, text(node, "key_base64"), text(node, "value_base64"), "_index"))
        .toList();
  }

  static List<String> listed(FireweedRun run) throws IOException {
    return ofExport(run).stream().filter(line -> !line.contains("/_")).toList();
  }

  static String text(JsonNode node, String base64) {
    return new String(
        Base64.getDecoder().decode(node.path(base64).asText()), StandardCharsets.UTF_8);
  }

  private static String line(JsonNode node, String key, String value, String index) {
    return "%s %s %s %s %s"
        .formatted(
            key,
            node.path("created" + index),
            node.path("modified" + index),
            node.has("expiration") ? Instant.parse(node.path("expiration").asText()) : "never",
            node.path("dir").asBoolean() ? "dir" : "= " + value);
  }

  /// Runs `etcdutl backup`.
  static FireweedRun backup(Path from, Path to, String... flags) {
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    PrintStream stream = new PrintStream(said, true, StandardCharsets.UTF_8);
    Stream<String> words = Stream.of("backup", "--data-dir=" + from, "--backup-dir=" + to);
    int code =
        new CommandLine(
                EtcdUtl.program(), Dialect.ETCD, new Terminal(stream, stream, false, Map.of()))
            .run(Stream.concat(words, Stream.of(flags)).toArray(String[]::new));
    return new FireweedRun(code, "", said.toString(StandardCharsets.UTF_8));
  }
}
