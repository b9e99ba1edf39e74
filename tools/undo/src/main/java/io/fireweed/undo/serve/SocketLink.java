package io.fireweed.undo.serve;

import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.Printable;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wire.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/// A name that the user chose for the member's socket.
///
/// It is a symbolic link. A socket that was made at that place would replace what is there, and be
/// open to others until its mode is set.
record SocketLink(Path name, Path socket) implements Closeable {
  /// Refuses a name that is taken, but removes the link of a command that was killed.
  static void requireFree(Path name) throws IOException {
    if (Files.isSymbolicLink(name)
        && Files.readSymbolicLink(name).endsWith(Sockets.CLIENT)
        && Files.notExists(name)) {
      Files.deleteIfExists(name);
    }
    if (Files.exists(name, LinkOption.NOFOLLOW_LINKS)) {
      throw new RefusedException(
          shown(name) + " already exists",
          "give another name to --listen; nothing is ever replaced");
    }
    if (!Files.isDirectory(name.resolveSibling(""))) {
      throw new NotFoundException(
          shown(name) + ": the directory for the socket does not exist",
          "mkdir -p " + ShellWord.of(name.resolveSibling("")));
    }
  }

  private static String shown(Path name) {
    return Printable.text(Bytes.ofUtf8(name.toString()));
  }

  static SocketLink create(Path name, Path socket) throws IOException {
    return new SocketLink(Files.createSymbolicLink(name, socket), socket);
  }

  /// Removes the link, unless something else has taken its place.
  @Override
  public void close() throws IOException {
    if (Files.isSymbolicLink(name) && Files.readSymbolicLink(name).equals(socket)) {
      Files.deleteIfExists(name);
    }
  }
}
