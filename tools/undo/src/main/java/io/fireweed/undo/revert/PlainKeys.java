package io.fireweed.undo.revert;

import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.text.Printable;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.revert.FieldPath;
import io.fireweed.kubernetes.revert.FieldUndo;
import io.fireweed.kubernetes.revert.Side;
import io.fireweed.kubernetes.revival.Keyspace;
import io.fireweed.kubernetes.value.Node;
import io.fireweed.undo.putback.Returns;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// Compares plain keys with the cluster. A key goes back if it still has the value that the change
/// gave it.
///
/// @param winner nothing if a conflict is only to be reported
record PlainKeys(Touches touches, Keyspace living, Optional<Side> winner, PutBackSteps steps) {
  private static final int BATCH_KEYS = 512;
  private static final int BATCH_BYTES = 4 << 20;

  /// Hands over the keys that are to be written, and reports the others.
  void into(Consumer<Returns.Key> sink) {
    List<Touch> batch = new ArrayList<>();
    long[] batchBytes = {0};
    try {
      touches.forEachPlain(touch -> {
        batch.add(touch);
        batchBytes[0] += sizeBytes(touch.before()) + sizeBytes(touch.after());
        if (batch.size() == BATCH_KEYS || batchBytes[0] > BATCH_BYTES) {
          judge(batch, sink);
          batch.clear();
          batchBytes[0] = 0;
        }
      });
    } catch (IOException unread) {
      throw new UncheckedIOException(unread);
    }
    judge(batch, sink);
  }

  private void judge(List<Touch> batch, Consumer<Returns.Key> sink) {
    Map<Bytes, KeyValue> rows = new HashMap<>();
    living.find(batch.stream().map(Touch::key).toList(), row -> rows.put(row.key(), row));
    for (Touch touch : batch) {
      Optional<KeyValue> now = Optional.ofNullable(rows.get(touch.key()));
      Step step = judge(touch, now);
      if (step.action() == Action.EDIT) {
        steps.expect(step);
        sink.accept(
            new Returns.Key(
                touch.key(), touch.before(), now.map(KeyValue::modRevision).orElse(0L)));
      } else {
        steps.add(step);
      }
    }
  }

  private Step judge(Touch touch, Optional<KeyValue> now) {
    if (!touch.isBeforeKnown()) {
      return touch.step(Action.REFUSED, Touch.UNKNOWN_BEFORE);
    }
    Optional<KeyValue> before = touch.before();
    Optional<KeyValue> after = touch.after();
    boolean isSettled =
        haveOneValue(before, after)
            ? haveOneLease(before, after) || haveOneLease(before, now) || !haveOneValue(after, now)
            : haveOneValue(before, now);
    if (isSettled) {
      return touch.step(Action.SAME, "");
    }
    if (touches.isCreatedAfterDeletion(touch)) {
      return touch.step(Action.KEPT, "it was created after the deletion");
    }
    Action action =
        haveOneValue(after, now)
            ? Action.EDIT
            : winner
                .map(side -> side == Side.EARLIER ? Action.EDIT : Action.KEPT)
                .orElse(Action.CONFLICT);
    FieldUndo value =
        new FieldUndo(new FieldPath(List.of()), shown(before), shown(after), shown(now));
    return touch.step(action, "").withFields(List.of(value), List.of());
  }

  private static boolean haveOneValue(Optional<KeyValue> one, Optional<KeyValue> other) {
    return one.map(KeyValue::value).equals(other.map(KeyValue::value));
  }

  private static boolean haveOneLease(Optional<KeyValue> one, Optional<KeyValue> other) {
    return one.map(KeyValue::lease).equals(other.map(KeyValue::lease));
  }

  private static Optional<Node> shown(Optional<KeyValue> row) {
    return row.map(KeyValue::value)
        .map(value -> new Node.Text(value.findUtf8().orElseGet(() -> Printable.text(value))));
  }

  private static long sizeBytes(Optional<KeyValue> row) {
    return row.map(known -> known.value().length()).orElse(0);
  }
}
