package io.fireweed.store.remote;

import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.host.BulkInput;
import io.fireweed.store.IncompleteTransferException;
import io.fireweed.store.remote.Remote.Download;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.SequenceInputStream;
import java.util.Objects;
import java.util.Optional;

/// The content of an object, asked for again from where a connection ended or became too slow.
public final class ResumingInput extends BulkInput {
  /// A request counts only if it brings so much: each makes progress, and a small object is never
  /// pieced together.
  private static final int FIRST_BYTES = 1 << 16;

  private final Remote remote;
  private final Attempts attempts;
  private final String name;
  private Download download;
  private long position;
  private boolean closed;

  public ResumingInput(Remote remote, Attempts attempts, String name) throws IOException {
    this.remote = remote;
    this.attempts = attempts;
    this.name = name;
    this.download =
        request(0, 0)
            .orElseThrow(() -> new NotFoundException(attempts.where(name) + ": no such object"));
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, target.length);
    if (closed) {
      throw new IOException(attempts.where(name) + ": read after its stream was closed");
    }
    if (length == 0) {
      return 0;
    }
    if (position >= download.sizeBytes()) {
      return -1;
    }
    int count;
    try {
      count = download.content().read(target, offset, length);
    } catch (IOException | RuntimeException cut) {
      count = -1;
    }
    if (count < 0) {
      resume();
      count = download.content().read(target, offset, length);
    }
    position += count;
    return count;
  }

  private void resume() throws IOException {
    drop(download);
    Optional<Download> next =
        request(position, Math.min(remote.bytesAtOnce(position), download.sizeBytes() - position));
    if (next.isEmpty()
        || next.get().sizeBytes() != download.sizeBytes()
        || !next.get().version().equals(download.version())) {
      next.ifPresent(ResumingInput::drop);
      throw new UnavailableException(
          attempts.where(name) + ": it was replaced or deleted while it was read", "try again");
    }
    download = next.get();
  }

  private Optional<Download> request(long offset, long bytesAtOnce) throws IOException {
    return attempts.download(
        name,
        bytesAtOnce,
        () -> {
          Optional<Download> found = remote.read(name, offset);
          return found.isEmpty() ? found : Optional.of(begun(found.get(), offset));
        });
  }

  private Download begun(Download download, long offset) throws IOException {
    try {
      byte[] first = new byte[Math.clamp(download.sizeBytes() - offset, 0, FIRST_BYTES)];
      int count = download.content().readNBytes(first, 0, first.length);
      if (count < first.length) {
        throw new IncompleteTransferException(
            "the connection was cut after "
                + (offset + count)
                + " of "
                + download.sizeBytes()
                + " bytes");
      }
      return new Download(
          new SequenceInputStream(
              new ByteArrayInputStream(first),
              new PacedInput(download.content(), download.sizeBytes() - offset - count, attempts)),
          download.sizeBytes(),
          download.version());
    } catch (IOException | RuntimeException e) {
      drop(download);
      throw e;
    }
  }

  private static void drop(Download download) {
    try {
      download.content().close();
    } catch (IOException | RuntimeException broken) {
      // Nothing more is wanted of this connection.
    }
  }

  @Override
  public void close() {
    closed = true;
    drop(download);
  }
}
