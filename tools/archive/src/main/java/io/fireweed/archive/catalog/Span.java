package io.fireweed.archive.catalog;

import io.fireweed.archive.object.ObjectName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/// The revisions from `first` to `last`, both included.
public record Span(long first, long last) {
  /// {@return the same revisions in as few spans as can be, ascending}
  public static List<Span> joined(Collection<Span> spans) {
    List<Span> joined = new ArrayList<>();
    for (Span span : spans.stream().sorted(Comparator.comparingLong(Span::first)).toList()) {
      if (joined.isEmpty() || joined.getLast().last < span.first - 1) {
        joined.add(span);
      } else {
        Span before = joined.removeLast();
        joined.add(new Span(before.first, Math.max(before.last, span.last)));
      }
    }
    return joined;
  }

  /// {@return the revisions that the agreeing witnesses of one chain prove}
  ///
  /// A witness covers every row after its compact revision, and the older rows that are still live.
  /// Only an earlier witness can cover rows that were compacted.
  ///
  /// @param witnesses in order
  public static List<Span> provenBy(List<ObjectName> witnesses) {
    List<Span> spans = new ArrayList<>();
    long earlier = 0;
    for (ObjectName witness : witnesses) {
      spans.add(
          new Span(
              witness.from() <= 1 ? 1 : witness.from() <= earlier ? earlier : witness.to(),
              witness.to()));
      earlier = witness.to();
    }
    return joined(spans);
  }

  public boolean contains(long revision) {
    return first <= revision && revision <= last;
  }

  @Override
  public String toString() {
    return first == last ? Long.toString(first) : first + " to " + last;
  }
}
