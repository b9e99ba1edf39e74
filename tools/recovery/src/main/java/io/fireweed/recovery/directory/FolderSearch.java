package io.fireweed.recovery.directory;

import io.fireweed.archive.compare.Budget;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.FailureText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Lists folders in a search for a member's data, and warns of folders that cannot be read.
///
/// The search also meets the folders of other programs and users, which often cannot be read. So
/// only a path that may hold this member's data gets a warning.
///
/// @param skipped receives the warnings
record FolderSearch(MemberDir place, Consumer<String> skipped) {
  /// {@return the first entries of a folder; none if it is missing or unreadable}
  List<Path> list(Path folder) {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.limit(Budget.DIRECTORY_ENTRIES).toList();
    } catch (IOException | UncheckedIOException failure) {
      report(folder, failure);
      return List.of();
    }
  }

  void report(Path path, Exception failure) {
    boolean isAbsent =
        failure instanceof NoSuchFileException || failure instanceof NotDirectoryException;
    if (!isAbsent
        && !path.endsWith("lost+found")
        && (isRelated(path, place.dataDir()) || isRelated(path, place.walDir()))) {
      skipped.accept("not searched for newer data of this member: " + FailureText.of(failure));
    }
  }

  /// {@return whether a path is a directory's parent, or is in that directory or in a renamed copy
  /// such as `default.bak`}
  private static boolean isRelated(Path path, Path directory) {
    return path.equals(directory.getParent())
        || path.toString().matches(Pattern.quote(directory.toString()) + "([-._~/].*)?");
  }
}
