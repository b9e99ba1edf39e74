package io.fireweed.it.node.site;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// What the cluster must hold when a scenario ends with exit code 0.
///
/// Every key of [Site#write] and [Box#put] must be there with its value, unless the scenario has
/// said that it is lost. Then it must be absent.
final class FinalKeys {
  private static final String LAST = "last";

  private final Set<String> everWritten = new HashSet<>(Set.of(LAST, "deleted"));
  private final List<String> words = new ArrayList<>();
  private final Map<String, String> puts = new TreeMap<>();
  private Predicate<String> isLost = _ -> false;

  synchronized void noteWrite(String word) {
    everWritten.add(word);
    words.add(word);
  }

  synchronized void notePut(String key, String value) {
    everWritten.add(key);
    puts.put(key, value);
  }

  synchronized void forgetPuts(Predicate<String> keys) {
    puts.keySet().removeIf(keys);
  }

  synchronized void expectLost(Predicate<String> keys) {
    isLost = isLost.or(keys);
  }

  synchronized void require(
      Map<String, String> found, Map<String, String> acknowledged, Supplier<String> context) {
    Map<String, String> expected = new TreeMap<>(puts);
    expected.putAll(acknowledged);
    expected.keySet().removeIf(isLost);
    if (isLost.test(expected.getOrDefault(LAST, ""))) {
      expected.remove(LAST);
      words.stream().filter(expected::containsKey).forEach(word -> expected.put(LAST, word));
    }
    Map<String, String> known = new TreeMap<>(found);
    known.keySet().removeIf(key -> !everWritten.contains(key) && !expected.containsKey(key));
    assertThat(known).as(context).isEqualTo(expected);
  }
}
