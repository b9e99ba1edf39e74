package io.fireweed.undo.changes;

import io.fireweed.format.wire.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// A few keys and prefixes that select a set of keys of any size, and little else.
///
/// It names the keys themselves for as long as they are few. Beyond that, the two neighbours that
/// have most in common give way to their common prefix.
///
/// @param parts ascending; none selects another
public record Cover(List<Part> parts) {
  /// As many as a command line bears.
  static final int MAX_PARTS = 8;

  static final Cover NONE = new Cover(List.of());

  public record Part(Bytes bytes, Extent extent) {
    boolean selects(Part other) {
      return extent == Extent.PREFIX ? other.bytes.startsWith(bytes) : equals(other);
    }
  }

  public enum Extent {
    KEY,
    PREFIX
  }

  public Cover {
    parts = List.copyOf(parts);
  }

  public List<Bytes> keys() {
    return all(Extent.KEY);
  }

  /// {@return those that may select other keys too}
  public List<Bytes> prefixes() {
    return all(Extent.PREFIX);
  }

  private List<Bytes> all(Extent extent) {
    return parts.stream().filter(part -> part.extent() == extent).map(Part::bytes).toList();
  }

  /// {@return what all its keys begin with}
  public Bytes commonPrefix() {
    return parts.isEmpty()
        ? Bytes.EMPTY
        : common(parts.getFirst().bytes(), parts.getLast().bytes());
  }

  Cover with(Bytes key) {
    return with(new Part(key, Extent.KEY));
  }

  Cover with(Cover other) {
    Cover joined = this;
    for (Part part : other.parts) {
      joined = joined.with(part);
    }
    return joined;
  }

  private Cover with(Part added) {
    for (Part part : parts) {
      if (part.selects(added)) {
        return this;
      }
    }
    List<Part> all = new ArrayList<>(parts);
    put(added, all);
    if (all.size() > MAX_PARTS) {
      Bytes longest = Bytes.EMPTY;
      for (int i = 1; i < all.size(); i++) {
        Bytes shared = common(all.get(i - 1).bytes(), all.get(i).bytes());
        longest = shared.length() > longest.length() ? shared : longest;
      }
      // The empty prefix is every key. Without it there are at most 256 parts.
      if (!longest.isEmpty()) {
        put(new Part(longest, Extent.PREFIX), all);
      }
    }
    return new Cover(all);
  }

  private static void put(Part part, List<Part> into) {
    into.removeIf(part::selects);
    into.add(part);
    into.sort(Comparator.comparing(Part::bytes));
  }

  static Bytes common(Bytes one, Bytes other) {
    return one.slice(0, commonLength(one, other));
  }

  static int commonLength(Bytes one, Bytes other) {
    int limit = Math.min(one.length(), other.length());
    int length = 0;
    while (length < limit && one.at(length) == other.at(length)) {
      length++;
    }
    return length;
  }
}
