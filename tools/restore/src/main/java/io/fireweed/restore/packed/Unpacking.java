package io.fireweed.restore.packed;

import io.fireweed.format.bbolt.Meta;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.UnsupportedException;
import io.fireweed.format.text.Humanize;
import io.fireweed.host.Progress;
import io.fireweed.host.Room;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/// Unpacks one snapshot into a file.
///
/// The first pages of the db say how much room that takes, so a disk is not filled in vain. It
/// stops when the content is far larger than those pages say, or when the disk is nearly full.
public record Unpacking(Path path, Packing packing) {
  /// A member that runs on the same disk takes this much for the next segment of its log.
  public static final long SPARE_BYTES = 64L << 20;

  /// A db grows by doubling, up to this much at a time.
  private static final long GROWTH_BYTES = 1L << 30;

  private static final int PIECE_BYTES = 1 << 20;

  /// An empty file, and the folder on whose disk it is.
  public record Target(Path folder, DiskFile file) {}

  /// Finds a place for the content.
  @FunctionalInterface
  public interface Placing {
    /// @param expectedBytes what the db needs, by its own account
    Target place(long expectedBytes) throws IOException;
  }

  /// @param file has the content; the caller closes it
  /// @param caveat what an operator should know of the rest of an archive
  public record Unpacked(DiskFile file, Optional<String> caveat) {}

  public Unpacked into(Placing placing, Progress progress) throws IOException {
    PackedContent content;
    try {
      content = PackedContent.open(path, packing);
    } catch (UnsupportedException other) {
      throw explained(other);
    } catch (Fault told) {
      throw told;
    } catch (IOException | RuntimeException damage) {
      throw damaged(damage);
    }
    try (InputStream in = content.stream()) {
      byte[] head = new byte[PackedContent.HEAD_BYTES];
      head = Arrays.copyOf(head, read(in, head));
      long expected = requireDb(head).sizeBytes() + Sha256Trailer.LENGTH;
      Target target = placing.place(expected);
      try {
        copy(in, head, expected, target, progress);
        return new Unpacked(target.file(), content.caveat());
      } catch (IOException | RuntimeException failure) {
        target.file().close();
        throw failure;
      }
    }
  }

  private Meta requireDb(byte[] head) {
    Optional<Packing> inner = Packing.of(head);
    if (inner.isPresent()) {
      throw new UnsupportedException(
          "%s holds a %s file packed with %s, not a snapshot"
              .formatted(path, inner.get().word(), packing.word()),
          "unpack it first: " + packing.unpacking(path));
    }
    return PackedContent.findMeta(path, head)
        .orElseThrow(
            () ->
                new UnsupportedException(
                    path + " is packed with " + packing.word() + ", but does not hold a snapshot",
                    Advice.of(
                            "unpack it: "
                                + packing.unpacking(path)
                                + "\nhint: then look at it with: ")
                        .run("fireweed inspect FILE")));
  }

  private void copy(InputStream in, byte[] head, long expected, Target target, Progress progress)
      throws IOException {
    String step = "unpacking " + path;
    long limit = 2 * expected + GROWTH_BYTES;
    byte[] piece = Arrays.copyOf(head, PIECE_BYTES);
    int count = head.length;
    long done = 0;
    while (count > 0) {
      if (done + count > limit) {
        throw new CorruptException(
            "%s: unpacking with %s gives more than %s bytes, but the db in it states about %s"
                .formatted(path, packing.word(), limit, expected),
            "no etcd wrote that; use another snapshot");
      }
      if (done % SPARE_BYTES < count && Room.freeBytes(target.folder()) < SPARE_BYTES) {
        throw new NoRoomToUnpackException(
            Advice.of(
                    "%s: %s is full after %s of it were unpacked there\nhint: name another: "
                        .formatted(path, target.folder(), Humanize.bytes(done)))
                .runAgainWith("TMPDIR=DIR"));
      }
      target.file().write(ByteBuffer.wrap(piece, 0, count), done);
      done += count;
      progress.update(step, done, Math.max(done, expected), Progress.Unit.BYTES);
      count = read(in, piece);
    }
  }

  /// {@return how many bytes were read, fewer than there is room for only at the end}
  private int read(InputStream in, byte[] piece) {
    try {
      return in.readNBytes(piece, 0, piece.length);
    } catch (UnsupportedException other) {
      throw explained(other);
    } catch (IOException | RuntimeException damage) {
      throw damaged(damage);
    }
  }

  /// A stream that refuses to go on knows neither its file nor a remedy.
  private UnsupportedException explained(UnsupportedException refusal) {
    return refusal.hint().isPresent()
        ? refusal
        : new UnsupportedException(
            path + ": " + refusal.getMessage(), "unpack it first: " + packing.unpacking(path));
  }

  private CorruptException damaged(Exception damage) {
    return new CorruptException(
        "%s: this %s file is truncated or damaged: %s"
            .formatted(path, packing.word(), FailureText.of(damage)),
        "fetch it again from where it was copied, or use another snapshot");
  }
}
