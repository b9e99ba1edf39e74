package io.fireweed.archive.files;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// What a machine saves beside the data. Directories are saved with all below them.
///
/// @param needed a set that lacks one of them is not whole
/// @param optional saved if they are there
/// @param doubts why the selection itself may lack something
public record FileSelection(
    List<Path> needed, List<Path> optional, List<String> doubts, FileSource source) {
  public static final FileSelection NONE =
      new FileSelection(List.of(), List.of(), List.of(), FileSource.UNKNOWN);

  public FileSelection {
    needed = List.copyOf(needed);
    optional = List.copyOf(optional);
    doubts = List.copyOf(doubts);
  }

  /// {@return this selection with more paths}
  public FileSelection with(List<Path> moreNeeded, List<Path> moreOptional) {
    return new FileSelection(
        Stream.concat(needed.stream(), moreNeeded.stream()).distinct().toList(),
        Stream.concat(optional.stream(), moreOptional.stream()).distinct().toList(),
        doubts,
        source);
  }

  /// {@return a selection that saves nothing, and says why if this one has anything to save}
  public FileSelection withheld(String reason) {
    return isEmpty() ? this : new FileSelection(List.of(), List.of(), List.of(reason), source);
  }

  public boolean isEmpty() {
    return needed.isEmpty();
  }
}
