package io.fireweed.undo.serve;

import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.host.TemporaryFolders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/// The sockets of the member, for clients and for peers, in a directory that only this user can
/// enter. That is not the directory of the data, whose path may be one that no socket can have.
final class Sockets implements AutoCloseable {
  static final String CLIENT = "fireweed-client.sock";
  private static final String PEER = "fireweed-peer.sock";

  private final Scratch folder;
  private final Path client;
  private final Path peer;

  Sockets() throws IOException {
    this.folder = new Scratch(TemporaryFolders.forSockets());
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
