package io.fireweed.kubernetes.kubeadm;

import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.HumanText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/// A place in a YAML file, which may be empty. What has another shape than is asked for is absent.
record YamlPart(Optional<Node> node) {
  private static final int MAX_BYTES = 1 << 20;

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

  Map<String, YamlPart> fields() {
    Map<String, YamlPart> fields = new LinkedHashMap<>();
    if (node.orElse(null) instanceof MappingNode mapping) {
      mapping
          .getValue()
          .forEach(pair -> fields.put(of(pair.getKeyNode()).text(), of(pair.getValueNode())));
    }
    return fields;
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
