package io.fireweed.it.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fireweed.cli.command.CommandLine;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.Terminal;
import io.fireweed.cli.fireweed.Fireweed;
import io.fireweed.fixtures.ControlPlane;
import io.fireweed.fixtures.ControlPlane.Option;
import io.fireweed.fixtures.Eventually;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `fireweed ls` and `get` show what `kubectl get` shows, for objects that were created as users
/// create them.
@Tag("undo")
@Tag("release")
class ObjectsIT {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  /// Renewed all the time; stored in a version of another shape.
  private static final String NOT_COMPARED =
      "/registry/(leases/kube-system|apiextensions.k8s.io)/.*";

  /// The API server converts these from their beta versions.
  private static final String CONVERTED =
      "/registry/(deviceclasses|resource(claim|claimtemplate|slice)s|volumeattributesclasses)/.*"
          + "\\.apiVersion: ours \".*/v1beta[12]\", theirs \".*/v1\"";

  /// What the API server fills in when it reads. docs/internals/testing.md names all of this.
  private static final String ADDED_ON_READING =
      "/registry/(persistentvolumeclaims/.*\\.status\\.phase"
          + "|statefulsets/.*\\.volumeClaimTemplates\\[0]\\.(apiVersion|kind)): ours , theirs .*";

  /// Texts that YAML has to treat with care, and parts of such texts.
  private static final List<String> PIECES =
      List.of(
          " ",
          " ",
          "  ",
          "\n",
          "\n",
          "\t",
          "'",
          "\"",
          "\\",
          ":",
          "#",
          "-",
          "?",
          ",",
          "[",
          "{",
          "*",
          "!",
          "|",
          ">",
          "%",
          "@",
          "---",
          "...",
          ".",
          "_",
          "+",
          "0",
          "1",
          "08",
          "59",
          "e5",
          "0x",
          "0b",
          "a",
          "B",
          "no",
          "Null",
          "~",
          ".inf",
          "2026-01-31",
          "T10:00:00Z",
          "ü",
          "🌸",
          "\u0001",
          "some words that are long enough to reach the margin");

  @TempDir Path folder;

  @Test
  void everyKindIsShownAsKubectlShowsIt() throws Exception {
    try (ControlPlane plane = ControlPlane.start(folder, Option.CONTROLLERS)) {
      define(plane);
      plane.kubectlReading(resource("objects.yaml"), "apply", "-f", "-");
      String resources =
          String.join(
              ",", plane.kubectl("api-resources", "--verbs=create,list", "-o", "name").split("\n"));
      Eventually.within(
          PATIENCE,
          () -> "the controllers have made their objects",
          () ->
              List.of("replicasets", "controllerrevisions", "endpoints", "endpointslices").stream()
                  .noneMatch(
                      kind -> plane.kubectl("get", kind, "-n", "shop", "-o", "name").isEmpty()));
      plane.stopControllers();

      Map<String, JsonNode> theirs = new HashMap<>();
      for (JsonNode object : list(plane, resources)) {
        theirs.putIfAbsent(identity(object), object);
      }
      String snapshot = save(plane);
      List<String> differences = new ArrayList<>();
      Set<String> kinds = new TreeSet<>();
      for (String line :
          fireweed("ls", snapshot, "--values", "--show-secrets", "-w", "json").split("\n")) {
        JsonNode row = JSON.readTree(line);
        String key = row.get("key").asText();
        assertThat(row.has("object")).as(line).isTrue();
        JsonNode ours = row.get("object");
        JsonNode expected = theirs.get(identity(ours));
        if (expected == null || key.matches(NOT_COMPARED)) {
          continue;
        }
        List<String> found = JsonDifferences.of(key, ours, expected);
        differences.addAll(found);
        if ((kinds.add(ours.get("kind").asText()) || key.contains("shop")) && found.isEmpty()) {
          assertSameYaml(plane, snapshot, key, expected);
        }
      }
      assertThat(differences)
          .filteredOn(found -> !found.matches(ADDED_ON_READING) && !found.matches(CONVERTED))
          .isEmpty();
      assertThat(theirs.values().stream().map(object -> object.get("kind").asText()).distinct())
          .hasSize(resources.split(",").length - 1) // Events are served by two groups.
          .filteredOn(kind -> !kinds.contains(kind))
          .containsExactly("CustomResourceDefinition");
    }
  }

  @Test
  void randomTextsInCborAreLaidOutAsKubectlLaysThemOut() throws Exception {
    try (ControlPlane plane =
        ControlPlane.start(folder, Option.EVERY_FEATURE, Option.ENCRYPTED_SECRETS)) {
      define(plane);
      plane.kubectl("create", "secret", "generic", "till", "--from-literal=pin=123");
      ObjectNode cart =
          JSON.createObjectNode().put("apiVersion", "shop.test/v1").put("kind", "Cart");
      cart.putObject("metadata").put("name", "random");
      List.of(0.5, -2.25, 1e-9, 65504.5, 1234567.5, 1e30).forEach(cart.putArray("reals")::add);
      List.of(0L, -1L, 300L, Long.MIN_VALUE, Long.MAX_VALUE).forEach(cart.putArray("whole")::add);
      Random random = new Random(1);
      // The API server reads no list of more than 1024 items from CBOR.
      for (int i = 0; i < 4000; i++) {
        cart.withArray("texts" + i % 4).addObject().put(text(random), text(random));
      }
      cart.putObject("keys").putArray("long key ".repeat(20)).add(1).addNull();
      List.of("a10", "a2", "a02", "a_", "aB", "a.", "A", "1", "a")
          .forEach(cart.putObject("order")::putNull);
      plane.kubectlReading(cart.toString(), "create", "-f", "-");

      String snapshot = save(plane);
      JsonNode row = JSON.readTree(fireweed("get", snapshot, "cart/random", "-w", "json"));
      JsonNode expected = list(plane, "carts").get(0);
      assertThat(row.get("value_base64").asText()).as("CBOR").startsWith("2dn3");
      assertThat(JsonDifferences.of("", row.get("object"), expected)).isEmpty();
      assertSameYaml(plane, snapshot, "cart/random", expected);
      assertThat(fireweed("get", snapshot, "secret/till"))
          .contains("encrypted with aesgcm, key k1");
    }
  }

  private static String text(Random random) {
    StringBuilder text = new StringBuilder();
    for (int left = random.nextInt(random.nextBoolean() ? 4 : 14); left > 0; left--) {
      text.append(
          PIECES.get(random.nextInt(4) == 0 ? PIECES.size() - 1 : random.nextInt(PIECES.size())));
    }
    return text.toString();
  }

  private static void assertSameYaml(
      ControlPlane plane, String snapshot, String key, JsonNode object) {
    String type =
        object.get("kind").asText()
            + object.get("apiVersion").asText().replaceFirst("(?:(.*)/)?(.*)", ".$2.$1");
    JsonNode metadata = object.get("metadata");
    List<String> theirs =
        plane
            .kubectl(
                "get",
                type,
                metadata.get("name").asText(),
                "--namespace=" + metadata.path("namespace").asText("default"),
                "--output=yaml")
            .lines()
            .toList();
    List<String> ours =
        fireweed("get", snapshot, key, "--show-secrets")
            .lines()
            .dropWhile(line -> !line.equals("---"))
            .skip(1)
            .toList();
    for (int i = 0; i < Math.min(ours.size(), theirs.size()); i++) {
      assertThat(ours.get(i)).as("%s, line %d", key, i + 1).isEqualTo(theirs.get(i));
    }
    assertThat(ours.size()).as("lines of " + key).isEqualTo(theirs.size());
  }

  private static void define(ControlPlane plane) throws IOException {
    plane.kubectlReading(resource("definition.yaml"), "apply", "-f", "-");
    Eventually.within(
        PATIENCE, () -> "carts are served", () -> plane.attempt("get", "carts").exitCode() == 0);
  }

  private static JsonNode list(ControlPlane plane, String resources) throws IOException {
    return JSON.readTree(
            plane.kubectl("get", resources, "-A", "-o", "json", "--show-managed-fields"))
        .get("items");
  }

  private static String identity(JsonNode object) {
    return object.get("kind") + " " + object.at("/metadata/uid");
  }

  private String save(ControlPlane plane) {
    String snapshot = folder.resolve("now.db").toString();
    plane.etcd().etcdctl("snapshot", "save", snapshot).requireSuccess();
    return snapshot;
  }

  private static String resource(String name) throws IOException {
    try (InputStream in = ObjectsIT.class.getResourceAsStream(name)) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  private static String fireweed(String... words) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Terminal terminal =
        new Terminal(
            new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8), false, Map.of());
    int exit = new CommandLine(Fireweed.program(), Dialect.FIREWEED, terminal).run(words);
    assertThat(exit).as(err.toString(UTF_8)).isZero();
    return out.toString(UTF_8);
  }
}
