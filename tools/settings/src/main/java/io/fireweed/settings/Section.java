package io.fireweed.settings;

import io.fireweed.format.fault.RefusedException;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.NodeTuple;

/// Names with values, each known and given once.
///
/// Case, `-` and `_` do not count in a name: `dataDir` is `data-dir`.
///
/// @param values without those that were left empty
record Section(Setting whole, Map<String, Setting> values) {
  /// These stay to be refused if they are empty. Passing over them would store backups in the
  /// clear, or delete what was meant to stay.
  private static final Set<String> NEVER_EMPTY = Set.of("encryption", "keep.within");

  /// @param known each a name, then its other spellings after `|`
  static Section of(Setting whole, String... known) {
    Map<String, String> spellings = new LinkedHashMap<>();
    for (String names : known) {
      String[] all = names.split("\\|", -1);
      for (String spelling : all) {
        spellings.put(folded(spelling), all[0]);
      }
    }
    return read(
        whole,
        pair -> {
          String name = spellings.get(folded(whole.at(whole.name(), pair.getKeyNode()).literal()));
          if (name == null) {
            throw unknown(whole, pair, spellings);
          }
          return name;
        });
  }

  /// {@return a section whose names are those of environment variables}
  static Section ofVariables(Setting whole) {
    return read(
        whole,
        pair -> {
          Setting key = whole.at(whole.name(), pair.getKeyNode());
          if (!key.literal().matches("[A-Za-z_][\\w-]*")) {
            throw key.mistake("NAME: value", "other characters in the name");
          }
          if (whole.at("", pair.getValueNode()).isAbsent()) {
            throw key.mistake("NAME: value", "a name without a value");
          }
          return key.literal();
        });
  }

  /// {@return a section whose names are the user's, such as prefixes of keys}
  static Section ofAnyNames(Setting whole) {
    return read(whole, pair -> whole.at(whole.name(), pair.getKeyNode()).literal());
  }

  Optional<Setting> find(String name) {
    return Optional.ofNullable(values.get(name));
  }

  Setting require(String name) {
    return find(name).orElseThrow(() -> whole.invalid("the setting '" + name + "' is missing"));
  }

  void refuseBoth(String one, String other) {
    if (values.containsKey(one) && values.containsKey(other)) {
      throw require(other).invalid("set either " + one + " or " + other + ", not both");
    }
  }

  private static Section read(Setting whole, Function<NodeTuple, String> naming) {
    if (!(whole.node() instanceof MappingNode mapping)) {
      throw whole.mistake("names with values (name: value)", whole.kind());
    }
    Map<String, Setting> values = new LinkedHashMap<>();
    for (NodeTuple pair : mapping.getValue()) {
      String name = naming.apply(pair);
      String full = whole.name().isEmpty() ? name : whole.name() + "." + name;
      Setting value = whole.at(full, pair.getValueNode());
      Setting earlier = values.putIfAbsent(name, value);
      if (earlier != null && !repeatsKeys(earlier, value)) {
        throw whole.at(full, pair.getKeyNode()).invalid("it is set twice");
      }
    }
    values.values().removeIf(value -> value.isAbsent() && !NEVER_EMPTY.contains(value.name()));
    return new Section(whole, values);
  }

  /// The recovery kit has a command that appends the keys on each machine. It must do no harm on
  /// the machine where `init` has already written them.
  private static boolean repeatsKeys(Setting earlier, Setting later) {
    return later.name().equals("encryption")
        && earlier
            .texts()
            .map(Setting::literal)
            .toList()
            .equals(later.texts().map(Setting::literal).toList());
  }

  private static RefusedException unknown(
      Setting whole, NodeTuple pair, Map<String, String> spellings) {
    Setting key = whole.at(whole.name(), pair.getKeyNode());
    String expected = "one of " + String.join(", ", new LinkedHashSet<>(spellings.values()));
    // Between braces, YAML takes what follows a comma in a password for a name.
    if (whole.at("", pair.getValueNode()).isAbsent()) {
      return key.mistake(expected, "another word without a value");
    }
    if (!key.literal().matches("[A-Za-z_.<-]{1,32}")) {
      return key.mistake(expected, "another text");
    }
    String nearest =
        findNearest(key.literal(), spellings.keySet())
            .map(known -> "; did you mean '" + spellings.get(known) + "'?")
            .orElse("");
    return key.mistake(expected, "'" + key.literal() + "'" + nearest);
  }

  /// {@return the known word that was most likely meant}
  static Optional<String> findNearest(String typed, Collection<String> known) {
    ToDoubleFunction<String> likeness = word -> likeness(folded(typed), folded(word));
    return known.stream()
        .filter(word -> likeness.applyAsDouble(word) >= 0.4)
        .max(Comparator.comparingDouble(likeness));
  }

  /// {@return the share of neighbouring letters that two words have in common}
  private static double likeness(String typed, String known) {
    String a = " " + typed + " ";
    String b = " " + known + " ";
    long shared =
        IntStream.range(1, a.length()).filter(i -> b.contains(a.substring(i - 1, i + 1))).count();
    return 2.0 * shared / (a.length() + b.length() - 2);
  }

  static String folded(String name) {
    return name.toLowerCase(Locale.ROOT).replace("-", "").replace("_", "");
  }
}
