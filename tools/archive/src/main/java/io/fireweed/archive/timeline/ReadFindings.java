package io.fireweed.archive.timeline;

import io.fireweed.format.fault.Fault;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;

/// The damaged objects, warnings and losses that all passes over one timeline have found.
final class ReadFindings {
  private final Set<String> unusable = new HashSet<>();
  private final SequencedSet<String> warnings = new LinkedHashSet<>();
  private final SequencedSet<String> losses = new LinkedHashSet<>();

  void exclude(SourceObject source, Fault why) {
    unusable.add(source.path());
    warn(String.valueOf(why.getMessage()));
  }

  boolean isUnusable(SourceObject source) {
    return !unusable.isEmpty() && unusable.contains(source.path());
  }

  void warn(String text) {
    warnings.add(text);
  }

  void lose(String text) {
    losses.add(text);
  }

  List<String> warnings() {
    return List.copyOf(warnings);
  }

  List<String> losses() {
    return List.copyOf(losses);
  }
}
