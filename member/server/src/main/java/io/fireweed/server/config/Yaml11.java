package io.fireweed.server.config;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.ConstructNode;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.resolver.ScalarResolver;
import org.snakeyaml.engine.v2.schema.JsonSchema;
import org.snakeyaml.engine.v2.schema.Schema;

/// What a word without quotes means in a configuration file: as in YAML 1.1, which etcd reads.
///
/// | word | is |
/// |---|---|
/// | `yes`, `on`, `True`, `n`, … | true or false |
/// | `8_000`, `0x10`, `0b1`, `010` | a number, the last one octal |
/// | `8e9`, `100.0` | a number; a setting takes it if it is whole |
/// | nothing, `~`, `null` | not set |
///
/// Source: etcd 3.5.30, by trying.
final class Yaml11 implements Schema, ScalarResolver {
  private static final Set<String> TRUE =
      Set.of("y", "Y", "yes", "Yes", "YES", "true", "True", "TRUE", "on", "On", "ON");
  private static final Set<String> FALSE =
      Set.of("n", "N", "no", "No", "NO", "false", "False", "FALSE", "off", "Off", "OFF");
  private static final Set<String> NULL = Set.of("", "~", "null", "Null", "NULL");

  private static final Pattern WHOLE =
      Pattern.compile("[-+]?(?:0x[0-9a-fA-F_]+|0b[01_]+|0o?[0-7_]*|[1-9][0-9_]*)");
  private static final Pattern BROKEN =
      Pattern.compile("[-+]?(?:\\.[0-9]+|[0-9]+(?:\\.[0-9]*)?)(?:[eE][-+]?[0-9]{1,4})?");

  @Override
  public ScalarResolver getScalarResolver() {
    return this;
  }

  @Override
  public Tag resolve(String word, Boolean isPlain) {
    if (!isPlain) {
      return Tag.STR;
    }
    if (NULL.contains(word)) {
      return Tag.NULL;
    }
    if (TRUE.contains(word) || FALSE.contains(word)) {
      return Tag.BOOL;
    }
    if (WHOLE.matcher(word).matches()) {
      return Tag.INT;
    }
    return BROKEN.matcher(word).matches() ? Tag.FLOAT : Tag.STR;
  }

  @Override
  public Map<Tag, ConstructNode> getSchemaTagConstructors() {
    Map<Tag, ConstructNode> makers = new HashMap<>(new JsonSchema().getSchemaTagConstructors());
    makers.put(Tag.BOOL, node -> TRUE.contains(((ScalarNode) node).getValue()));
    makers.put(Tag.INT, node -> whole(((ScalarNode) node).getValue()));
    makers.put(Tag.FLOAT, node -> number(((ScalarNode) node).getValue()));
    return makers;
  }

  private static BigInteger whole(String word) {
    String digits = word.replace("_", "").replace("+", "");
    boolean isNegative = digits.startsWith("-");
    BigInteger value = GoText.magnitude(isNegative ? digits.substring(1) : digits);
    return isNegative ? value.negate() : value;
  }

  /// {@return a [BigInteger] where it is whole}
  private static Number number(String word) {
    BigDecimal value = new BigDecimal(word);
    return value.stripTrailingZeros().scale() <= 0 ? value.toBigInteger() : value;
  }
}
