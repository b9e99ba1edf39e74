package io.fireweed.restore.point;

import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.format.text.RawWords;
import io.fireweed.host.PrivateFolder;
import io.fireweed.host.Room;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The folders for temporary files as large as a db: the one that the user has named, those of the
/// outputs, and the usual temporary folders unless they are in memory.
public final class ScratchFolders {
  private final boolean isNamed;
  private final List<Path> folders;
  private final Optional<Scratch.Destination> destination;

  /// @param environment whose `TMPDIR` comes first
  /// @param outputs what will be written; none need exist
  public ScratchFolders(Map<String, String> environment, List<Path> outputs) {
    Optional<Path> named =
        Optional.ofNullable(environment.get("TMPDIR"))
            .filter(folder -> !folder.isEmpty())
            .map(RawWords::path);
    List<Path> all = new ArrayList<>(named.stream().toList());
    for (Path output : outputs) {
      Path at = output.toAbsolutePath();
      while (at.getParent() != null && !Files.isDirectory(at)) {
        at = at.getParent();
      }
      all.add(at);
    }
    for (String common : List.of("/var/tmp", System.getProperty("java.io.tmpdir"))) {
      if (!isMemory(Path.of(common))) {
        all.add(Path.of(common));
      }
    }
    this.isNamed = named.isPresent();
    this.folders = all.stream().filter(Files::isWritable).filter(Files::isDirectory).toList();
    this.destination = Optional.empty();
  }

  private ScratchFolders(ScratchFolders others, Scratch.Destination destination) {
    this.isNamed = others.isNamed;
    this.folders = others.folders;
    this.destination = Optional.of(destination);
  }

  /// {@return these folders, for a command that makes members}
  ScratchFolders with(Scratch.Destination members) {
    return new ScratchFolders(this, members);
  }

  /// A file in such a folder takes the machine's memory, which etcd may need.
  private static boolean isMemory(Path folder) {
    return Room.findType(folder).filter(List.of("tmpfs", "ramfs")::contains).isPresent();
  }

  /// {@return those that can be written to, the best first}
  List<Path> all() {
    return folders;
  }

  /// {@return a new directory: in `TMPDIR`, else on the disk with the most room}
  public Scratch newScratch() throws IOException {
    Path best =
        folders.isEmpty() ? Path.of(System.getProperty("java.io.tmpdir")) : folders.getFirst();
    if (!isNamed) {
      for (Path folder : folders) {
        best = Room.freeBytes(folder) > Room.freeBytes(best) ? folder : best;
      }
    }
    // A killed command may have chosen another folder, since their room changes.
    Stream.concat(folders.stream(), Stream.of(Path.of(System.getProperty("java.io.tmpdir"))))
        .distinct()
        .forEach(PrivateFolder::removeLeftovers);
    Scratch scratch = new Scratch(best);
    destination.ifPresent(scratch::buildDbsAt);
    return scratch;
  }
}
