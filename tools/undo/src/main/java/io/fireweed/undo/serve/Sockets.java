package io.fireweed.undo.serve;

import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.Printable;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.TemporaryFolders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.regex.Pattern;

/// The sockets of the member, for clients and for peers, in a directory that only this user can
/// enter. That is not the directory of the data, whose path may be one that no socket can have.
final class Sockets implements AutoCloseable {
  static final String CLIENT = "fireweed-client.sock";
  private static final String PEER = "fireweed-peer.sock";

  /// The path of a socket has at most 103 bytes, of which ours take 58. It also stands in URLs, and
  /// in lists of them.
  private static final Pattern FITTING_FOLDER = Pattern.compile("[\\w./-]{1,45}");

  private final Scratch folder;
  private final Path client;
  private final Path peer;

  Sockets() throws IOException {
    List<String> folders = TemporaryFolders.all();
    this.folder =
        new Scratch(
            folders.stream()
                .filter(FITTING_FOLDER.asMatchPredicate())
                .map(Path::of)
                .filter(path -> Files.isDirectory(path) && Files.isWritable(path))
                .findFirst()
                .orElseThrow(
                    () ->
                        new RefusedException(
                            "cannot create a socket: none of "
                                + Printable.text(Bytes.ofUtf8(folders.toString()))
                                + " is a writable folder with a short and plain name",
                            "name one in TMPDIR")));
    this.client = folder.fresh(CLIENT);
    this.peer = folder.fresh(PEER);
  }

  Path client() {
    return client;
  }

  Path peer() {
    return peer;
  }

  static String url(Path socket) {
    return "unix://" + socket;
  }

  /// For when the member has made them. Until then the directory keeps others out.
  void restrict() throws IOException {
    for (Path socket : List.of(client, peer)) {
      Files.setPosixFilePermissions(socket, PosixFilePermissions.fromString("rw-------"));
    }
  }

  @Override
  public void close() throws IOException {
    folder.close();
  }
}
