package io.fireweed.archive.files;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.OpenObject;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.crypto.Mac;

/// The owners and modes of the folders above the files of a [FileSet]. A key with the mode 0644 may
/// be protected by nothing else.
///
/// Source: `docs/internals/repository.md`, the fields `parent` and `parents-link`.
///
/// @param folders in the order of their paths; a folder that is not here is restored as private
public record ParentFolders(List<SavedFile> folders) {
  public static final ParentFolders UNKNOWN = new ParentFolders(List.of());

  /// With the lines of the files, these must fit into one label.
  private static final int MAX_FOLDERS = 500;

  private static final String FOLDER = "parent";
  private static final String LINK = "parents-link";

  public ParentFolders {
    folders = folders.stream().limit(MAX_FOLDERS).toList();
  }

  /// {@return those of an object whose content has been read to its end}
  static ParentFolders read(OpenObject object, Keys keys) throws IOException {
    Label label = object.label();
    List<SavedFile> folders = new ArrayList<>();
    for (String line : label.all(FOLDER)) {
      folders.add(SavedFile.read(line, object, 0));
    }
    ParentFolders parents = new ParentFolders(folders);
    if (!folders.isEmpty()
        && keys.hasLinkKey()
        && !parents.digest(label.bytes("link"), keys).equals(label.bytes(LINK))) {
      throw new CorruptException(
          object.where() + ": the folders of the saved files do not match their checksum");
    }
    return parents;
  }

  /// {@return these, and the other folders of an earlier set}
  ParentFolders over(ParentFolders earlier) {
    SortedMap<Path, SavedFile> all = new TreeMap<>();
    Stream.concat(earlier.folders.stream(), folders.stream())
        .forEach(folder -> all.put(folder.path(), folder));
    return new ParentFolders(List.copyOf(all.values()));
  }

  /// {@return a digest of these folders and of the files below them}
  ///
  /// @param link the digest of the files
  public Bytes digest(Bytes link, Keys keys) {
    Mac mac = keys.mac();
    mac.update(Bytes.ofUtf8("parents ").plus(link).buffer());
    folders.forEach(folder -> mac.update(Bytes.ofUtf8(folder.line() + "\0").buffer()));
    return Bytes.of(mac.doFinal());
  }

  Label into(Label label, Bytes link, Keys keys) {
    return folders.isEmpty()
        ? label
        : label
            .withAll(FOLDER, folders.stream().map(SavedFile::line).toList())
            .with(LINK, digest(link, keys));
  }
}
