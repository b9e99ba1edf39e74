package io.fireweed.undo.changes;

import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.key.HelmRecord;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// How an [Act] stands in the [ChangeSpool].
final class SpooledAct {
  private interface Writer<T> {
    void write(T item) throws IOException;
  }

  private interface Reader<T> {
    T read() throws IOException;
  }

  private SpooledAct() {}

  static void write(DataOutputStream out, Act act) throws IOException {
    out.writeLong(act.name());
    out.writeLong(act.lastRevision());
    Spooled.write(out, act.seen());
    Spooled.write(out, act.lastSeen());
    write(out, act.manager());
    writeAll(
        out,
        act.helm().stream().toList(),
        helm -> {
          write(out, helm.action().name());
          write(out, helm.record().namespace());
          write(out, helm.record().release());
          out.writeInt(helm.record().version());
        });
    out.writeBoolean(act.isPutBack());
    write(out, act.extent());
    writeAll(
        out,
        act.fields(),
        field -> {
          write(out, field.path());
          writeAll(out, field.before().stream().toList(), text -> write(out, text));
          writeAll(out, field.after().stream().toList(), text -> write(out, text));
          out.writeLong(field.count());
          out.writeBoolean(field.isUniform());
        });
    out.writeBoolean(act.hasMoreFields());
  }

  static Act read(DataInputStream in) throws IOException {
    return new Act(
        in.readLong(),
        in.readLong(),
        Spooled.readSeen(in),
        Spooled.readSeen(in),
        readText(in),
        readOptional(
            in,
            () ->
                new Act.Helm(
                    Act.Action.valueOf(readText(in)),
                    new HelmRecord(readText(in), readText(in), in.readInt()))),
        in.readBoolean(),
        readExtent(in),
        readAll(
            in,
            () ->
                new Act.Field(
                    readText(in),
                    readOptional(in, () -> readText(in)),
                    readOptional(in, () -> readText(in)),
                    in.readLong(),
                    in.readBoolean())),
        in.readBoolean());
  }

  private static void write(DataOutputStream out, Act.Extent extent) throws IOException {
    writeAll(
        out,
        extent.first(),
        item -> {
          Spooled.write(out, item.key());
          write(out, item.effect().name());
        });
    out.writeLong(extent.createdCount());
    out.writeLong(extent.changedCount());
    out.writeLong(extent.deletedCount());
    writeAll(
        out,
        extent.kinds(),
        kind -> {
          write(out, kind.kind());
          write(out, kind.resource());
          out.writeLong(kind.count());
        });
    writeAll(out, extent.namespaces(), text -> write(out, text));
    out.writeLong(extent.namespaceCount());
    Spooled.write(out, extent.commonPrefix());
    out.writeLong(extent.consequenceCount());
    out.writeLong(extent.unselectedCount());
  }

  private static Act.Extent readExtent(DataInputStream in) throws IOException {
    return new Act.Extent(
        readAll(in, () -> new Act.Item(Spooled.readBytes(in), Act.Effect.valueOf(readText(in)))),
        in.readLong(),
        in.readLong(),
        in.readLong(),
        readAll(in, () -> new Act.KindCount(readText(in), readText(in), in.readLong())),
        readAll(in, () -> readText(in)),
        in.readLong(),
        Spooled.readBytes(in),
        in.readLong(),
        in.readLong());
  }

  private static void write(DataOutputStream out, String text) throws IOException {
    Spooled.write(out, Bytes.ofUtf8(text));
  }

  private static String readText(DataInputStream in) throws IOException {
    return Spooled.readBytes(in).toUtf8();
  }

  private static <T> void writeAll(DataOutputStream out, List<T> items, Writer<T> writer)
      throws IOException {
    out.writeInt(items.size());
    for (T item : items) {
      writer.write(item);
    }
  }

  private static <T> List<T> readAll(DataInputStream in, Reader<T> reader) throws IOException {
    List<T> items = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      items.add(reader.read());
    }
    return items;
  }

  private static <T> Optional<T> readOptional(DataInputStream in, Reader<T> reader)
      throws IOException {
    return readAll(in, reader).stream().findFirst();
  }
}
