package io.fireweed.archive.files;

import io.fireweed.format.fault.FailureText;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Reads the files of a selection from this machine.
///
/// A link to something else in the selection stays a link. Any other is followed, since it would
/// lead nowhere on a new machine; but a link that enables a systemd unit stays too, since systemd
/// ignores a file in its place. Sockets, pipes and devices are passed over.
final class FileWalk {
  private static final int MAX_DEPTH = 32;
  private static final int PERMISSIONS = 07777;

  private final FileSelection selection;
  private final List<Path> tops;
  private final SortedMap<Path, SavedFile> files = new TreeMap<>();
  private final SequencedSet<FileLack> lacks = new LinkedHashSet<>();
  private long sizeBytes;

  FileWalk(FileSelection selection) {
    this.selection = selection;
    this.tops =
        Stream.concat(selection.needed().stream(), selection.optional().stream())
            .map(path -> path.toAbsolutePath().normalize())
            .toList();
  }

  FileSet run() {
    selection.doubts().forEach(doubt -> lacks.add(new FileLack(doubt)));
    // What is named by itself comes before a large directory can use up the limits.
    tops.stream()
        .sorted(Comparator.comparing(Files::isDirectory))
        .forEach(top -> visit(top, top, List.of()));
    selection
        .source()
        .manifests()
        .ifPresent(pods -> visit(pods.stopped(), pods.running(), List.of()));
    for (Path path : tops.subList(0, selection.needed().size())) {
      if (!files.containsKey(path) && lacks.stream().noneMatch(lack -> lack.isAt(path))) {
        lacks.add(FileLack.of(path, Files.exists(path) ? "no regular file" : "no such file"));
      }
    }
    return new FileSet(
        List.copyOf(files.values()), parents(), List.copyOf(lacks), selection.source());
  }

  private ParentFolders parents() {
    SortedSet<Path> above = new TreeSet<>();
    for (Path name : files.keySet()) {
      for (Path at = name.getParent(); at != null && at.getNameCount() > 0; at = at.getParent()) {
        above.add(at);
      }
    }
    above.removeAll(files.keySet());
    List<SavedFile> folders = new ArrayList<>();
    for (Path folder : above) {
      try {
        folders.add(entry(folder, SavedFile.Type.DIRECTORY, folder, Bytes.EMPTY));
      } catch (IOException gone) {
        // It is restored as a private folder.
      }
    }
    return new ParentFolders(folders);
  }

  /// @param name under which it is saved
  /// @param above the directories on the way here, by their keys
  private void visit(Path path, Path name, List<Object> above) {
    try {
      SavedFile known = files.get(name);
      if (known == null || known.type() == SavedFile.Type.DIRECTORY) {
        read(path, name, above);
      }
    } catch (NoSuchFileException gone) {
      // Told if it is needed.
    } catch (AccessDeniedException denied) {
      lacks.add(FileLack.of(path, "no permission"));
    } catch (FileSystemException unread) {
      lacks.add(FileLack.of(path, FailureText.reason(unread)));
    } catch (IOException unread) {
      lacks.add(FileLack.of(path, FailureText.of(unread)));
    }
  }

  private void read(Path path, Path name, List<Object> above) throws IOException {
    if (!Files.exists(Path.of(path.toString()), LinkOption.NOFOLLOW_LINKS) && Files.exists(path)) {
      lacks.add(FileLack.of(path, "a name that is not UTF-8"));
    } else if (isInnerLink(path) || enablesUnit(path)) {
      add(name, SavedFile.Type.LINK, path, Bytes.ofUtf8(Files.readSymbolicLink(path).toString()));
    } else {
      BasicFileAttributes found = Files.readAttributes(path, BasicFileAttributes.class);
      if (found.isRegularFile() && hasRoom(path, found.size())) {
        try (InputStream in = Files.newInputStream(path)) {
          add(name, SavedFile.Type.FILE, path, Bytes.of(in.readNBytes(FileSet.MAX_BYTES + 1)));
        }
      } else if (found.isDirectory() && !above.contains(found.fileKey())) {
        readDirectory(
            path, name, Stream.concat(above.stream(), Stream.of(found.fileKey())).toList());
      }
    }
  }

  private void readDirectory(Path path, Path name, List<Object> above) throws IOException {
    if (above.size() > MAX_DEPTH) {
      lacks.add(FileLack.of(path, "more than " + MAX_DEPTH + " levels of directories"));
      return;
    }
    add(name, SavedFile.Type.DIRECTORY, path, Bytes.EMPTY);
    try (Stream<Path> entries = Files.list(path)) {
      for (Path entry : entries.limit(FileSet.MAX_FILES + 1).sorted().toList()) {
        if (!isFull()) {
          visit(entry, name.resolve(String.valueOf(entry.getFileName())), above);
        }
      }
    } catch (UncheckedIOException failure) {
      throw Objects.requireNonNull(failure.getCause());
    }
  }

  private static boolean enablesUnit(Path path) {
    return Files.isSymbolicLink(path) && String.valueOf(path.getParent()).endsWith(".wants");
  }

  private boolean isInnerLink(Path path) throws IOException {
    if (!Files.isSymbolicLink(path) || !Files.isRegularFile(path)) {
      return false;
    }
    Path target = path.resolveSibling(Files.readSymbolicLink(path)).normalize();
    return tops.stream().anyMatch(target::startsWith) && target.equals(path.toRealPath());
  }

  private boolean isFull() {
    if (files.size() >= FileSet.MAX_FILES) {
      lacks.add(new FileLack("more than " + FileSet.MAX_FILES + " files"));
    }
    return files.size() >= FileSet.MAX_FILES;
  }

  private boolean hasRoom(Path path, long moreBytes) {
    if (sizeBytes + moreBytes > FileSet.MAX_BYTES) {
      lacks.add(FileLack.of(path, "beyond " + (FileSet.MAX_BYTES >> 20) + " MiB for all files"));
    }
    return sizeBytes + moreBytes <= FileSet.MAX_BYTES;
  }

  private void add(Path name, SavedFile.Type type, Path path, Bytes content) throws IOException {
    if (files.containsKey(name) || isFull() || !hasRoom(path, content.length())) {
      return;
    }
    files.put(name, entry(name, type, path, content));
    sizeBytes += content.length();
  }

  private static SavedFile entry(Path name, SavedFile.Type type, Path path, Bytes content)
      throws IOException {
    Map<String, Object> found = Files.readAttributes(path, "unix:mode,uid,gid,owner,group");
    int mode = (Integer) Objects.requireNonNull(found.get("mode")) & PERMISSIONS;
    boolean isFollowed = type != SavedFile.Type.LINK && Files.isSymbolicLink(path);
    return new SavedFile(
        name,
        type,
        isFollowed ? mode & ~deniedBehind(path) : mode,
        owner(found, "uid", "owner"),
        owner(found, "gid", "group"),
        content);
  }

  /// {@return the bits of a mode that the folders around a link's target make useless} The target
  /// is restored in the place of the link, where those folders no longer protect it.
  private static int deniedBehind(Path link) throws IOException {
    Path beside = link.resolveSibling("").toRealPath();
    int denied = 0;
    for (Path folder = link.toRealPath().getParent();
        folder != null && !beside.startsWith(folder);
        folder = folder.getParent()) {
      Set<PosixFilePermission> open = Files.getPosixFilePermissions(folder);
      if (!open.contains(PosixFilePermission.OTHERS_EXECUTE)) {
        denied |= open.contains(PosixFilePermission.GROUP_EXECUTE) ? 0007 : 0077;
      }
    }
    return denied;
  }

  private static SavedFile.Owner owner(Map<String, Object> found, String id, String name) {
    long number = Integer.toUnsignedLong((Integer) Objects.requireNonNull(found.get(id)));
    String text = String.valueOf(found.get(name));
    return new SavedFile.Owner(number, text.matches("\\S+") ? text : Long.toString(number));
  }
}
