package io.fireweed.undo.changes;

import io.fireweed.archive.point.replay.Scratch;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/// The changes to show, in their order, in files. A deletion or an act gets its place when it
/// begins, and its content when it has ended.
final class ChangeSpool implements AutoCloseable {
  private static final int PUT = 0;
  private static final int DELETION = 1;
  private static final int NOTICE = 2;
  private static final int ACT = 3;

  /// In place of the length of an act, which then has the name of another in place of its offset.
  private static final long MERGED = -1;

  private final Path orderFile;
  private final DataOutputStream order;
  private final DataOutputStream contents;

  private final RandomAccessFile filled;

  /// The offset and the length of each content: by the id of a group, and by the negative name of
  /// an act.
  private final LongTable places;

  /// By revision, the name of its act.
  private final LongTable names;

  /// Gaps and restores: no more than the repository has objects.
  private final List<Change> notices = new ArrayList<>();

  private long contentsBytes;

  ChangeSpool(Scratch scratch) throws IOException {
    this.orderFile = scratch.fresh("changes");
    Path contentsFile = scratch.fresh("contents");
    this.places = new LongTable(scratch.fresh("places"), 2);
    this.names = new LongTable(scratch.fresh("names"), 1);
    this.order = Spooled.create(orderFile);
    this.contents = Spooled.create(contentsFile);
    this.filled = new RandomAccessFile(contentsFile.toFile(), "r");
  }

  void add(Change.Put put) throws IOException {
    order.write(PUT);
    order.writeLong(put.revision());
    Spooled.write(order, put.seen());
    Spooled.write(order, put.key());
    order.writeLong(put.version());
    order.writeLong(put.lease());
    order.writeLong(put.valueBytes());
  }

  void add(Change.Missing missing) throws IOException {
    notice(missing);
  }

  void add(Change.Restored restored) throws IOException {
    notice(restored);
  }

  private void notice(Change change) throws IOException {
    order.write(NOTICE);
    notices.add(change);
  }

  void reserve(long group) throws IOException {
    order.write(DELETION);
    order.writeLong(group);
  }

  void reserveAct(long name) throws IOException {
    order.write(ACT);
    order.writeLong(name);
  }

  void fill(Act act) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
    SpooledAct.write(new DataOutputStream(bytes), act);
    store(-act.name(), bytes);
  }

  /// Notes to which act a revision belongs.
  void name(long revision, long act) throws IOException {
    names.put(revision, act);
  }

  /// Notes that an act which has its place has become a part of another.
  void merge(long act, long into) throws IOException {
    places.put(-act, into, MERGED);
  }

  /// {@return the name of an act, or of the act of which it has become a part}
  long resolve(long act) {
    long[] place = places.get(-act);
    return place[1] == MERGED ? place[0] : act;
  }

  /// {@return the act of a revision, if that was noted and the act is filled}
  OptionalLong findName(long revision) {
    long name = resolve(names.get(revision)[0]);
    return name == 0 || places.get(-name)[1] == 0 ? OptionalLong.empty() : OptionalLong.of(name);
  }

  Act readAct(long name) throws IOException {
    return SpooledAct.read(open(-name));
  }

  void fill(long group, Deletion deletion) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
    DataOutputStream out = new DataOutputStream(bytes);
    out.writeUTF(deletion.kind().name());
    Spooled.write(out, deletion.key());
    out.writeLong(deletion.keyCount());
    out.writeLong(deletion.terminatingCount());
    out.writeLong(deletion.before());
    out.writeUTF(deletion.beginning().name());
    out.writeLong(deletion.lastRevision());
    Spooled.write(out, deletion.seen());
    out.writeInt(deletion.cover().parts().size());
    for (Cover.Part part : deletion.cover().parts()) {
      Spooled.write(out, part.bytes());
      out.writeBoolean(part.extent() == Cover.Extent.KEY);
    }
    out.writeBoolean(deletion.isAutomatic());
    out.writeBoolean(deletion.hasUid());
    out.writeLong(deletion.returned());
    out.writeLong(deletion.revoked().map(Deletion.Revoked::id).orElse(0L));
    out.writeLong(deletion.revoked().map(lease -> lease.ttlSeconds().orElse(0)).orElse(0L));
    store(group, bytes);
  }

  private void store(long id, ByteArrayOutputStream bytes) throws IOException {
    places.put(id, contentsBytes, bytes.size());
    bytes.writeTo(contents);
    contentsBytes += bytes.size();
  }

  /// Hands over all, when every place is filled. Deletions come without their way back.
  void forEach(Consumer<Change> sink) throws IOException {
    order.flush();
    Iterator<Change> told = notices.iterator();
    try (DataInputStream in = Spooled.open(orderFile)) {
      for (int tag = in.read(); tag >= 0; tag = in.read()) {
        switch (tag) {
          case PUT ->
              sink.accept(
                  new Change.Put(
                      in.readLong(),
                      Spooled.readSeen(in),
                      Spooled.readBytes(in),
                      in.readLong(),
                      in.readLong(),
                      in.readLong()));
          case DELETION -> sink.accept(readDeletion(open(in.readLong())));
          case ACT -> {
            long name = in.readLong();
            if (resolve(name) == name) {
              sink.accept(readAct(name));
            }
          }
          default -> sink.accept(told.next());
        }
      }
    }
  }

  private DataInputStream open(long id) throws IOException {
    contents.flush();
    long[] place = places.get(id);
    byte[] bytes = new byte[Math.toIntExact(place[1])];
    filled.seek(place[0]);
    filled.readFully(bytes);
    return new DataInputStream(new ByteArrayInputStream(bytes));
  }

  private static Deletion readDeletion(DataInputStream in) throws IOException {
    return new Deletion(
        Deletion.Kind.valueOf(in.readUTF()),
        Spooled.readBytes(in),
        in.readLong(),
        in.readLong(),
        in.readLong(),
        Deletion.Beginning.valueOf(in.readUTF()),
        in.readLong(),
        Spooled.readSeen(in),
        readCover(in),
        in.readBoolean(),
        in.readBoolean(),
        in.readLong(),
        readRevoked(in),
        Optional.empty());
  }

  private static Optional<Deletion.Revoked> readRevoked(DataInputStream in) throws IOException {
    long id = in.readLong();
    long seconds = in.readLong();
    OptionalLong ttl = seconds == 0 ? OptionalLong.empty() : OptionalLong.of(seconds);
    return id == 0 ? Optional.empty() : Optional.of(new Deletion.Revoked(id, ttl));
  }

  private static Cover readCover(DataInputStream in) throws IOException {
    List<Cover.Part> parts = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      parts.add(
          new Cover.Part(
              Spooled.readBytes(in), in.readBoolean() ? Cover.Extent.KEY : Cover.Extent.PREFIX));
    }
    return new Cover(parts);
  }

  @Override
  public void close() throws IOException {
    try (order;
        contents;
        filled;
        names) {
      places.close();
    }
  }
}
