package io.fireweed.undo.changes;

import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;

/// Keeps each selected [Write] of a period in a file, with the row that it replaced.
final class WriteLog implements AutoCloseable {
  private static final Origin WHERE = new Origin("a row", 0);

  private final Path file;
  private final long after;
  private final OptionalLong only;
  private final ChangeSpool spool;
  private final DataOutputStream out;
  private final ValueTable rows;
  private long holder;

  /// @param after the last revision before the period
  /// @param only the name of the one act that is wanted
  WriteLog(Scratch scratch, long after, OptionalLong only, ChangeSpool spool) throws IOException {
    this.file = scratch.fresh("writes");
    this.after = after;
    this.only = only;
    this.spool = spool;
    this.rows = new ValueTable(scratch, "rows");
    this.out = Spooled.create(file);
  }

  /// Takes a write of an act, before [#pass] does.
  void add(Edit edit, Draft draft, Write.Role role) throws IOException {
    Step step = edit.step();
    if (only.equals(OptionalLong.of(step.revision()))) {
      holder = draft.name;
    }
    // An act may turn out to be Helm's only after it has created a namespace.
    boolean mayBeHelms = step.object().isPresent();
    if (step.revision() <= after
        || only.orElse(draft.name) != draft.name
        || !(step.isSelected() || mayBeHelms)) {
      return;
    }
    out.writeBoolean(step.isSelected());
    out.writeLong(draft.name);
    out.writeLong(step.revision());
    Spooled.write(out, step.key());
    Spooled.write(out, findBefore(edit).orElse(Bytes.EMPTY));
    Spooled.write(out, edit.type() == Edit.Type.DELETE ? Bytes.EMPTY : edit.row().encode());
    out.writeUTF(role.name());
  }

  /// After a gap, the last row that was read may not be the last that was written.
  private Optional<Bytes> findBefore(Edit edit) {
    return rows.find(edit.hash())
        .filter(encoded -> {
          KeyValue last = KeyValue.decode(encoded.segment(), WHERE);
          return last.key().equals(edit.step().key())
              && (edit.type() == Edit.Type.DELETE
                  || (last.version() + 1 == edit.row().version()
                      && last.createRevision() == edit.row().createRevision()));
        });
  }

  /// Takes every row.
  void pass(Edit edit) throws IOException {
    if (edit.type() == Edit.Type.DELETE) {
      rows.remove(edit.hash());
    } else if (edit.step().isSelected() || edit.step().object().isPresent()) {
      rows.put(edit.hash(), edit.row().encode());
    }
  }

  /// {@return the act that has the revision whose name was asked for; 0 if there is none}
  long holder() {
    return spool.resolve(holder);
  }

  interface Sink {
    void take(Write write, boolean isSelected) throws IOException;
  }

  /// Hands over the writes, once this is closed.
  void forEach(Sink sink) throws IOException {
    try (DataInputStream in = Spooled.open(file)) {
      for (int isSelected = in.read(); isSelected >= 0; isSelected = in.read()) {
        sink.take(
            new Write(
                spool.resolve(in.readLong()),
                in.readLong(),
                Spooled.readBytes(in),
                readRow(in),
                readRow(in),
                Write.Role.valueOf(in.readUTF())),
            isSelected != 0);
      }
    }
  }

  private static Optional<KeyValue> readRow(DataInputStream in) throws IOException {
    return Optional.of(Spooled.readBytes(in))
        .filter(encoded -> !encoded.isEmpty())
        .map(encoded -> KeyValue.decode(encoded.segment(), WHERE));
  }

  @Override
  public void close() throws IOException {
    try (rows) {
      out.close();
    }
  }
}
