package io.fireweed.kubernetes.kubeadm;

import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.HumanText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/// A place in a YAML file, which may be empty. What has another shape than is asked for is absent.
record YamlPart(Optional<Node> node) {
  private static final int MAX_BYTES = 1 << 20;
  private static final Pattern MERGE = Pattern.compile("<<");
  private static final Pattern NULL = Pattern.compile("|~|null|Null|NULL");

  /// Kubernetes reads YAML 1.1, which has more booleans than the library's 1.2.
  private static final Pattern BOOLEAN_OR_NUMBER =
      Pattern.compile("(?i)y|n|yes|no|on|off|true|false|[-+]?\\d[\\d_]*(\\.\\d*)?");

  static String read(Path file) throws IOException {
    return HumanText.decode(readBytes(file), file.toString());
  }

  static byte[] readBytes(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_BYTES + 1);
      if (bytes.length > MAX_BYTES) {
        throw new RefusedException(
            file + " is too large for a settings file: the limit is " + MAX_BYTES + " bytes");
      }
      return bytes;
    }
  }

  /// {@return the first document} The parser's messages quote the text, which may hold keys.
  static YamlPart parse(String text, Path file) {
    try {
      Iterator<Node> documents =
          new Compose(LoadSettings.builder().setBufferSize(text.length() + 1).build())
              .composeAllFromString(text)
              .iterator();
      return new YamlPart(documents.hasNext() ? Optional.of(documents.next()) : Optional.empty());
    } catch (MarkedYamlEngineException e) {
      throw new RefusedException(
          file
              + ": line "
              + e.getProblemMark().map(mark -> mark.getLine() + 1).orElse(1)
              + " is not valid YAML",
          "use plain spaces, and close each bracket and quote");
    } catch (YamlEngineException | IllegalArgumentException | StackOverflowError e) {
      throw new RefusedException(
          file
              + " cannot be read as YAML: it has control characters, too many aliases or too many levels");
    }
  }

  YamlPart at(String... names) {
    YamlPart part = this;
    for (String name : names) {
      part = part.fields().getOrDefault(name, new YamlPart(Optional.empty()));
    }
    return part;
  }

  /// Of two fields with one name, the later counts.
  Map<String, YamlPart> fields() {
    Map<String, YamlPart> fields = new LinkedHashMap<>();
    pairs().forEach(pair -> fields.put(of(pair.getKeyNode()).text(), of(pair.getValueNode())));
    return fields;
  }

  /// {@return the name of each field, as often as it is written or merged}
  List<YamlPart> names() {
    return pairs().stream().map(pair -> of(pair.getKeyNode())).toList();
  }

  /// Puts the fields that `<<` merges in its place. The library's own merging would drop a field
  /// that is given twice, for which an API server rejects a file.
  private List<NodeTuple> pairs() {
    List<NodeTuple> pairs = new ArrayList<>();
    addPairs(pairs, Collections.newSetFromMap(new IdentityHashMap<>()));
    return pairs;
  }

  /// @param seen ends the circle of a mapping that merges itself
  private void addPairs(List<NodeTuple> pairs, Set<Node> seen) {
    if (node.orElse(null) instanceof MappingNode mapping && seen.add(mapping)) {
      for (NodeTuple pair : mapping.getValue()) {
        YamlPart value = of(pair.getValueNode());
        if (of(pair.getKeyNode()).isUnquoted(MERGE)) {
          value.addPairs(pairs, seen);
          value.items().reversed().forEach(item -> item.addPairs(pairs, seen));
        } else {
          pairs.add(pair);
        }
      }
    }
  }

  List<YamlPart> items() {
    return node.orElse(null) instanceof SequenceNode list
        ? list.getValue().stream().map(YamlPart::of).toList()
        : List.of();
  }

  /// {@return empty if it is no text}
  String text() {
    return node.orElse(null) instanceof ScalarNode scalar ? scalar.getValue() : "";
  }

  /// {@return whether it is absent or null}
  boolean isNothing() {
    return node.isEmpty() || isUnquoted(NULL);
  }

  boolean isMapping() {
    return node.orElse(null) instanceof MappingNode;
  }

  /// {@return whether Kubernetes reads it as a string that is not empty}
  boolean isString() {
    return !text().isEmpty() && !isNothing() && !isUnquoted(BOOLEAN_OR_NUMBER);
  }

  private boolean isUnquoted(Pattern form) {
    return node.orElse(null) instanceof ScalarNode scalar
        && scalar.isPlain()
        && form.matcher(scalar.getValue()).matches();
  }

  /// {@return the number of the line in which it begins; 1 if it is absent}
  int line() {
    return node.flatMap(Node::getStartMark).map(mark -> mark.getLine() + 1).orElse(1);
  }

  boolean isInBrackets() {
    return node.orElse(null) instanceof SequenceNode list && list.getFlowStyle() == FlowStyle.FLOW;
  }

  /// {@return where it begins in the text that was parsed}
  int start(String whole) {
    return whole.offsetByCodePoints(0, node.flatMap(Node::getStartMark).orElseThrow().getIndex());
  }

  int end(String whole) {
    return whole.offsetByCodePoints(0, node.flatMap(Node::getEndMark).orElseThrow().getIndex());
  }

  private static YamlPart of(Node node) {
    return new YamlPart(Optional.of(node));
  }
}
