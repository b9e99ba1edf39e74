package io.fireweed.undo.changes;

import io.fireweed.format.wire.Bytes;
import java.io.ByteArrayOutputStream;
import java.util.List;

/// Finds the shape of a revision: what the writes of one program usually have in common.
///
/// The shape of a write is its effect and its key, in which each name with a digit below the top
/// folder stands for any such name. So the creations of `/jobs/17` and `/jobs/18` have one shape,
/// and that of `/jobs/paused` has another. A transaction has the shapes of its writes, and the
/// folder that they share; whether it finds a key or creates it does not count.
final class KeyShapes {
  /// etcd's default limit of operations in a transaction. Only a deletion of a range has more rows.
  static final int MAX_ROWS = 128;

  private KeyShapes() {}

  /// {@return a hash of the shape}
  ///
  /// @param rows the first of the revision; more than [#MAX_ROWS] if it has more
  static long of(List<Edit> rows) {
    if (rows.size() == 1) {
      return of(rows.getFirst(), rows.getFirst().effect());
    }
    Bytes shared = rows.stream().map(row -> row.step().key()).reduce(Cover::common).orElseThrow();
    long folder = LongTable.hash(masked(shared.slice(0, Bursts.directoryLength(shared))));
    return 31 * folder
        + Boolean.hashCode(rows.size() > MAX_ROWS)
        + rows.stream()
            .mapToLong(row -> of(row, row.isRemoval() ? Act.Effect.DELETED : Act.Effect.CHANGED))
            .distinct()
            .sum();
  }

  private static long of(Edit row, Act.Effect effect) {
    Bytes key = row.step().key();
    return LongTable.hash(Bursts.topFolder(key).plus(masked(key))) + effect.name().hashCode();
  }

  private static Bytes masked(Bytes key) {
    ByteArrayOutputStream shape = new ByteArrayOutputStream(key.length());
    int start = 0;
    boolean hasDigit = false;
    for (int i = 0; i <= key.length(); i++) {
      if (i < key.length() && key.at(i) != '/') {
        hasDigit |= key.at(i) >= '0' && key.at(i) <= '9';
        continue;
      }
      shape.writeBytes(hasDigit ? new byte[] {'0'} : key.slice(start, i).toArray());
      shape.write('/');
      start = i + 1;
      hasDigit = false;
    }
    return Bytes.of(shape.toByteArray());
  }
}
