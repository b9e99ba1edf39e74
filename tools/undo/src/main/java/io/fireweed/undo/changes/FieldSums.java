package io.fireweed.undo.changes;

import io.fireweed.format.text.Excerpt;
import io.fireweed.format.text.Printable;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.value.FieldChange;
import io.fireweed.kubernetes.value.JsonText;
import io.fireweed.kubernetes.value.Node;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// Counts the changed fields of an act by their paths.
final class FieldSums {
  static final int MAX_FIELDS = 20;
  private static final int SHOWN_CHARS = 60;

  /// Without the way to its container, the same field of all workloads has the same path.
  private static final Pattern LEAD =
      Pattern.compile("^spec\\.((\\w+\\.)*containers\\[name=[\\w-]+\\]\\.)?");

  private final Map<String, Act.Field> fields = new LinkedHashMap<>();
  private boolean hasMore;

  void add(FieldChange change) {
    String path = LEAD.matcher(change.path()).replaceFirst("");
    if (hasRoomFor(path)) {
      fields.merge(path, field(path, change), FieldSums::sum);
    }
  }

  void addAll(FieldSums later) {
    hasMore |= later.hasMore;
    later.fields.forEach((path, field) -> {
      if (hasRoomFor(path)) {
        fields.merge(path, field, FieldSums::sum);
      }
    });
  }

  private boolean hasRoomFor(String path) {
    boolean hasRoom = fields.size() < MAX_FIELDS || fields.containsKey(path);
    hasMore |= !hasRoom;
    return hasRoom;
  }

  /// {@return the most frequent first}
  List<Act.Field> fields() {
    return fields.values().stream()
        .sorted(Comparator.comparingLong(Act.Field::count).reversed())
        .toList();
  }

  boolean hasMore() {
    return hasMore;
  }

  private static Act.Field sum(Act.Field first, Act.Field next) {
    return new Act.Field(
        first.path(),
        first.before(),
        first.after(),
        first.count() + next.count(),
        first.isUniform()
            && next.isUniform()
            && first.before().equals(next.before())
            && first.after().equals(next.after()));
  }

  private static Act.Field field(String path, FieldChange change) {
    return switch (change) {
      case FieldChange.Added added ->
          new Act.Field(path, Optional.empty(), cut(text(added.after()), 0), 1, true);
      case FieldChange.Removed removed ->
          new Act.Field(path, cut(text(removed.before()), 0), Optional.empty(), 1, true);
      case FieldChange.Changed both -> {
        String before = text(both.before());
        String after = text(both.after());
        int from = Excerpt.nearDifference(before, after, SHOWN_CHARS);
        yield new Act.Field(path, cut(before, from), cut(after, from), 1, true);
      }
    };
  }

  private static Optional<String> cut(String text, int from) {
    return Optional.of(Excerpt.of(text, from, SHOWN_CHARS));
  }

  /// A word needs no quotes.
  private static String text(Node node) {
    if (node instanceof Node.Text(String text) && !text.isEmpty() && text.indexOf(' ') < 0) {
      String shown = Printable.text(Bytes.ofUtf8(text));
      return shown.equals(text) ? text : JsonText.of(node);
    }
    return node instanceof Node.Hidden ? node.toString() : JsonText.of(node);
  }
}
