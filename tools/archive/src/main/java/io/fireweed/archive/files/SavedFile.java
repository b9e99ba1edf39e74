package io.fireweed.archive.files;

import io.fireweed.archive.object.OpenObject;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// One file, directory or symbolic link.
///
/// @param path absolute and normal
/// @param content of a link, its target; of a directory, nothing
public record SavedFile(Path path, Type type, int mode, Owner user, Owner group, Bytes content) {
  private static final Pattern LINE =
      Pattern.compile(
          "(?s)(file|directory|link) ([0-7]{1,4}) (\\d{1,10}) (\\S+) (\\d{1,10}) (\\S+) (\\d{1,9}) (/[^\\x00]*)");

  public enum Type {
    FILE,
    DIRECTORY,
    LINK;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// A user or group. Another machine may have another number for the name.
  public record Owner(long id, String name) {}

  public SavedFile withContent(Bytes other) {
    return new SavedFile(path, type, mode, user, group, other);
  }

  public SavedFile at(Path other) {
    return new SavedFile(other, type, mode, user, group, content);
  }

  String line() {
    return String.join(
        " ",
        type.word(),
        Integer.toOctalString(mode),
        Long.toString(user.id),
        user.name,
        Long.toString(group.id),
        group.name,
        Integer.toString(content.length()),
        path.toString());
  }

  /// Reads the content that a line of the label tells of.
  static SavedFile read(String line, OpenObject body, long leftBytes) throws IOException {
    Matcher parts = LINE.matcher(line);
    if (!parts.matches()
        || Integer.parseInt(parts.group(7)) > leftBytes
        || !Path.of(parts.group(8)).normalize().toString().equals(parts.group(8))) {
      throw new CorruptException(
          "%s: the entry of a saved file lacks a plain absolute path or a size: %s"
              .formatted(body.where(), Bytes.ofUtf8(line)));
    }
    int sizeBytes = Integer.parseInt(parts.group(7));
    Bytes content = Bytes.of(body.readNBytes(sizeBytes));
    if (content.length() < sizeBytes) {
      throw new CorruptException(body.where() + ": the content is shorter than its label states");
    }
    return new SavedFile(
        Path.of(parts.group(8)),
        Type.valueOf(parts.group(1).toUpperCase(Locale.ROOT)),
        Integer.parseInt(parts.group(2), 8),
        new Owner(Long.parseLong(parts.group(3)), parts.group(4)),
        new Owner(Long.parseLong(parts.group(5)), parts.group(6)),
        content);
  }

  @Override
  public String toString() {
    return line();
  }
}
