package io.fireweed.kubernetes.revert;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.SeededRandom;
import io.fireweed.kubernetes.value.JsonText;
import io.fireweed.kubernetes.value.Node;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The model is a flat table of independent settings, each a number or absent. An object is such a
/// table in the shape of a Deployment, with maps, lists with keys, a set and a list without keys.
@Tag("undo")
class ObjectEditPropertyTest {
  private static final String LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";
  private static final List<String> SETTINGS =
      Stream.of(
              Stream.of("replicas", "label/a", "label/b~c", "finalizer/a", "finalizer/b"),
              Stream.of("web", "db")
                  .flatMap(container ->
                      Stream.of(
                              "image",
                              "args",
                              "limit/cpu",
                              "limit/memory",
                              "env/A",
                              "env/B",
                              "env/C")
                          .map(setting -> container + " " + setting)))
          .flatMap(settings -> settings)
          .toList();
  private static final String MANAGED =
      """
      [{"manager":"m","fieldsV1":{"f:metadata":{"f:finalizers":{"v:\\"a\\"":{}}},"f:spec":{"f:containers":
      {"k:{\\"name\\":\\"web\\"}":{"f:env":{"k:{\\"name\\":\\"A\\"}":{}}}}}}}]
      """;

  @Test
  void exactlyTheSettingsOfTheChangeGoBack() {
    SeededRandom.check(300, ObjectEditPropertyTest::round);
  }

  @Test
  void withoutLaterChangesTheObjectIsAsBeforeInItsOrderToo() {
    SeededRandom.check(
        200,
        random -> {
          Map<String, Integer> before = edited(Map.of(), 20, random);
          Node.Mapping earlier = object(before, Optional.of(random));
          Node.Mapping later = object(edited(before, 8, random), Optional.of(random));
          Node.Mapping reverted =
              new ObjectEdit(List.of(new ObjectEdit.Write(earlier, later)))
                  .revert(later, Side.LATER)
                  .object();
          assertThat(JsonText.of(reverted)).isEqualTo(JsonText.of(earlier));
          assertThat(patched(later, reverted)).isEqualTo(earlier);
        });
  }

  private static void round(Random random) {
    Map<String, Integer> state = edited(Map.of(), 20, random);
    Map<String, Optional<Integer>> earliest = new HashMap<>();
    Map<String, Optional<Integer>> latest = new HashMap<>();
    List<ObjectEdit.Write> writes = new ArrayList<>();
    for (int count = 1 + random.nextInt(3); count > 0; count--) {
      Map<String, Integer> next = edited(state, 1 + random.nextInt(5), random);
      for (String setting : SETTINGS) {
        if (!Objects.equals(state.get(setting), next.get(setting))) {
          earliest.putIfAbsent(setting, Optional.ofNullable(state.get(setting)));
          latest.put(setting, Optional.ofNullable(next.get(setting)));
        }
      }
      writes.add(new ObjectEdit.Write(object(state), object(next)));
      // Somebody else writes between the writes of the change, and after them.
      state = edited(next, random.nextInt(6), random);
    }
    Side winner = random.nextBoolean() ? Side.EARLIER : Side.LATER;
    Map<String, Integer> wanted = new TreeMap<>(state);
    int conflictCount = 0;
    for (Map.Entry<String, Optional<Integer>> touched : earliest.entrySet()) {
      String setting = touched.getKey();
      Optional<Integer> now = Optional.ofNullable(state.get(setting));
      if (!touched.getValue().equals(latest.get(setting)) && !touched.getValue().equals(now)) {
        boolean isConflict = !now.equals(latest.get(setting));
        conflictCount += isConflict ? 1 : 0;
        if (!isConflict || winner == Side.EARLIER) {
          wanted.compute(setting, (_, _) -> touched.getValue().orElse(null));
        }
      }
    }

    ObjectEdit edit = new ObjectEdit(writes);
    ObjectEdit.Reverted reverted = edit.revert(object(state), winner);
    assertThat(normal(reverted.object())).isEqualTo(normal(object(wanted)));
    assertThat(reverted.fields()).filteredOn(FieldUndo::isConflict).hasSize(conflictCount);
    assertThat(patched(object(state), reverted.object())).isEqualTo(reverted.object());
    assertThat(edit.revert(reverted.object(), winner).object()).isEqualTo(reverted.object());
  }

  private static Map<String, Integer> edited(Map<String, Integer> old, int count, Random random) {
    Map<String, Integer> settings = new TreeMap<>(old);
    for (int i = 0; i < count; i++) {
      String setting = SETTINGS.get(random.nextInt(SETTINGS.size()));
      int value = random.nextInt(4);
      settings.compute(
          setting,
          (_, _) ->
              value == 0 ? null : Integer.valueOf(setting.startsWith("finalizer") ? 1 : value));
    }
    return settings;
  }

  private static Node.Mapping object(Map<String, Integer> settings) {
    return object(settings, Optional.empty());
  }

  /// @param order shuffles the lists that have keys
  private static Node.Mapping object(Map<String, Integer> settings, Optional<Random> order) {
    Shape shape = new Shape(settings, order);
    String metadata =
        shape.group("label/", ",'labels':{%s}", "'%s':'%d'"::formatted)
            + shape.group("finalizer/", ",'finalizers':[%s]", (name, _) -> "'" + name + "'");
    List<String> containers = new ArrayList<>();
    for (String name : List.of("web", "db")) {
      containers.add(
          "{'name':'%s'%s%s%s%s}"
              .formatted(
                  name,
                  shape.group(name + " image", ",'image':%s", (_, value) -> "'v" + value + "'"),
                  shape.group(name + " args", ",'args':[%s]", (_, value) -> "0,".repeat(value) + 9),
                  shape.group(name + " limit/", ",'limits':{%s}", "'%s':%d"::formatted),
                  shape.group(
                      name + " env/", ",'env':[%s]", "{'name':'%s','value':%d}"::formatted)));
    }
    order.ifPresent(random -> Collections.shuffle(containers, random));
    String json =
        "{'metadata':{'name':'a'%s@},'spec':{'containers':[%s]%s}}"
            .formatted(
                metadata,
                String.join(",", containers),
                shape.group("replicas", ",'replicas':%s", (_, value) -> value.toString()))
            .replace('\'', '"');
    String applied = JsonText.of(Samples.parsed(json.replace("@", ""))) + "\n";
    return Samples.parsed(
        json.replace(
            "@",
            ",\"managedFields\":%s,\"annotations\":{\"%s\":%s}"
                .formatted(MANAGED, LAST_APPLIED, JsonText.of(new Node.Text(applied)))));
  }

  private record Shape(Map<String, Integer> settings, Optional<Random> order) {
    /// {@return the settings with a prefix within a frame, or nothing if there are none}
    String group(String prefix, String frame, BiFunction<String, Integer, String> item) {
      List<String> items =
          settings.entrySet().stream()
              .filter(one -> one.getKey().startsWith(prefix))
              .map(one -> item.apply(one.getKey().substring(prefix.length()), one.getValue()))
              .collect(Collectors.toCollection(ArrayList::new));
      order.ifPresent(random -> Collections.shuffle(items, random));
      return items.isEmpty() ? "" : frame.replace("%s", String.join(",", items));
    }
  }

  /// {@return a tree as the API server would store it, with sorted lists and a parsed manifest}
  private static Node normal(Node node) {
    if (node instanceof Node.Sequence(List<Node> items)) {
      return new Node.Sequence(
          items.stream()
              .map(ObjectEditPropertyTest::normal)
              .sorted(Comparator.comparing(JsonText::of))
              .toList());
    }
    if (node instanceof Node.Mapping(var all)) {
      TreeMap<String, Node> fields = new TreeMap<>(all);
      fields.replaceAll((_, value) -> normal(value));
      fields.values().removeIf(value -> JsonText.of(value).length() == 2);
      return new Node.Mapping(fields);
    }
    return node instanceof Node.Text(String text) && text.startsWith("{")
        ? normal(Samples.parsed(text))
        : node;
  }

  /// {@return what the patch from one object to another makes of the first, as RFC 6902 says}
  private static Node patched(Node.Mapping now, Node.Mapping wanted) {
    String json = new JsonPatch("", "").turning(now, wanted).json();
    List<Node> operations =
        ((Node.Sequence) Samples.parsed("{\"all\":" + json + "}").find("all").orElseThrow())
            .items();
    Node object = now;
    for (Node operation : operations.subList(2, operations.size())) {
      List<String> path =
          Stream.of(((Node.Mapping) operation).findText("path").orElseThrow().split("/", -1))
              .skip(1)
              .map(step -> step.replace("~1", "/").replace("~0", "~"))
              .toList();
      object = applied(object, path, (Node.Mapping) operation);
    }
    return object;
  }

  private static Node applied(Node node, List<String> path, Node.Mapping operation) {
    if (path.isEmpty()) {
      return operation.find("value").orElseThrow();
    }
    String verb = path.size() == 1 ? operation.findText("op").orElseThrow() : "descend";
    List<String> rest = path.subList(1, path.size());
    if (node instanceof Node.Mapping mapping) {
      String name = path.getFirst();
      assertThat(mapping.find(name).isEmpty()).isEqualTo(verb.equals("add"));
      return verb.equals("remove")
          ? mapping.without(name)
          : mapping.with(name, applied(mapping.find(name).orElse(Node.NULL), rest, operation));
    }
    List<Node> items = new ArrayList<>(((Node.Sequence) node).items());
    int index = Integer.parseInt(path.getFirst());
    Node old = verb.equals("add") ? Node.NULL : items.remove(index);
    if (!verb.equals("remove")) {
      items.add(index, applied(old, rest, operation));
    }
    return new Node.Sequence(items);
  }
}
