package io.fireweed.it.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Where our JSON differs from that of Kubernetes, found without the code under test.
final class JsonDifferences {
  private JsonDifferences() {}

  static List<String> of(String path, JsonNode ours, JsonNode theirs) {
    List<String> found = new ArrayList<>();
    if (ours.isObject() && theirs.isObject()) {
      Set<String> names = new TreeSet<>();
      ours.fieldNames().forEachRemaining(names::add);
      theirs.fieldNames().forEachRemaining(names::add);
      names.forEach(
          name -> found.addAll(of(path + "." + name, ours.path(name), theirs.path(name))));
    } else if (ours.isArray() && theirs.isArray() && ours.size() == theirs.size()) {
      for (int i = 0; i < ours.size(); i++) {
        found.addAll(of(path + "[" + i + "]", ours.get(i), theirs.get(i)));
      }
    } else if (!ours.equals(theirs)) {
      found.add(path + ": ours " + ours + ", theirs " + theirs);
    }
    return found;
  }
}
