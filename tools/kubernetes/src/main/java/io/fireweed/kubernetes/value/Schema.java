package io.fireweed.kubernetes.value;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The fields of Kubernetes' messages, from two resources with one line a message.
///
/// The build writes `messages.txt`: `core.v1.Pod 1:metadata:meta.v1.ObjectMeta …`. Before a type,
/// `*` means a list, and `=` a map from texts. `json-forms.txt` adds where JSON differs, and
/// explains its marks. Both are read when the first value needs them, and a line is parsed when its
/// message is met.
final class Schema {
  private static final Map<String, String> MESSAGES = lines("messages.txt");
  private static final Map<String, String> FORMS = lines("json-forms.txt");
  private static final Map<String, Map<Integer, Field>> PARSED = new ConcurrentHashMap<>();

  /// Versions that the descriptors lack, and whose fields are those of `v1`. A release still stores
  /// a kind as its beta when it first serves `v1`, and an object keeps its version until it is
  /// written again.
  private static final Pattern AS_V1 =
      Pattern.compile(
          String.join(
              "|",
              "resource\\.v1beta2\\.\\w+",
              "networking\\.v1beta1\\.(IPAddress|ServiceCIDR|IngressClass)",
              "\\w+\\.v1beta1\\.(Lease|PriorityClass|RuntimeClass)",
              "flowcontrol\\.(v1beta[12]\\.FlowSchema|v1beta3\\.\\w+)"));

  enum Shape {
    ONE,
    LIST,
    MAP
  }

  /// What JSON has where protobuf has an empty text, 0, `false` or no time.
  enum Zero {
    SHOWN,
    LEFT_OUT
  }

  /// @param name in JSON
  /// @param type a message, or `string`, `bytes`, `bool`, `int32`, `int64`
  /// @param isInlined whether its fields stand among those of the message that holds it
  /// @param isNullIfAbsent whether JSON has `null` where protobuf has nothing
  record Field(
      String name,
      Shape shape,
      String type,
      Zero zero,
      boolean isInlined,
      boolean isNullIfAbsent) {}

  private Schema() {}

  /// {@return the message of a kind that is built in}
  static Optional<String> findMessage(String apiVersion, String kind) {
    int slash = apiVersion.indexOf('/');
    String group = slash < 0 ? "core" : apiVersion.substring(0, slash);
    if (group.equals("internal.apiserver.k8s.io")) {
      group = "apiserverinternal";
    } else if (apiVersion.equals("networking.k8s.io/v1beta1") && kind.equals("Ingress")) {
      group = "extensions";
    } else if (group.endsWith(".k8s.io")) {
      group = group.substring(0, group.indexOf('.'));
    }
    String message = group + "." + apiVersion.substring(slash + 1) + "." + kind;
    return Optional.of(
            AS_V1.matcher(message).matches() ? message.replaceFirst("beta[0-9]", "") : message)
        .filter(MESSAGES::containsKey);
  }

  /// {@return the fields of a message by number; none if it is unknown}
  static Map<Integer, Field> fields(String message) {
    return PARSED.computeIfAbsent(message, Schema::parse);
  }

  private static Map<Integer, Field> parse(String message) {
    String line = MESSAGES.get(message);
    if (line == null || line.isEmpty()) {
      return Map.of();
    }
    String anyVersion =
        message.substring(0, message.indexOf('.')) + message.substring(message.lastIndexOf('.'));
    Set<String> marks =
        Arrays.stream(FORMS.getOrDefault(message, FORMS.getOrDefault(anyVersion, "")).split(" "))
            .collect(Collectors.toSet());
    Map<Integer, Field> fields = new HashMap<>();
    for (String word : line.split(" ")) {
      String[] parts = word.split(":");
      fields.put(Integer.parseInt(parts[0]), field(parts[1], parts[2], marks));
    }
    return Map.copyOf(fields);
  }

  private static Field field(String name, String marked, Set<String> marks) {
    Shape shape =
        switch (marked.charAt(0)) {
          case '*' -> Shape.LIST;
          case '=' -> Shape.MAP;
          default -> Shape.ONE;
        };
    String type = shape == Shape.ONE ? marked : marked.substring(1);
    boolean isText = type.equals("string") || type.equals("bytes");
    boolean isZeroShown = isText ? marks.contains("+" + name) : !marks.contains("-" + name);
    String inJson = name;
    for (String mark : marks) {
      if (mark.startsWith(name + "=")) {
        inJson = mark.substring(name.length() + 1);
      }
    }
    return new Field(
        inJson,
        shape,
        type,
        isZeroShown ? Zero.SHOWN : Zero.LEFT_OUT,
        marks.contains("<" + name),
        marks.contains("?" + name));
  }

  /// {@return the rest of each line by its first word}
  private static Map<String, String> lines(String resource) {
    try (InputStream in = Schema.class.getResourceAsStream(resource)) {
      if (in == null) {
        throw new IllegalStateException("this build lacks its resource " + resource);
      }
      Map<String, String> lines = new HashMap<>();
      for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8).split("\n")) {
        String[] parts = line.split(" ", 2);
        if (!line.isEmpty() && !line.startsWith("#")) {
          lines.put(parts[0], parts.length == 2 ? parts[1] : "");
        }
      }
      return lines;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
