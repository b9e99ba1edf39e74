package io.fireweed.cli.fireweed;

import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Invocation;
import io.fireweed.format.datadir.FileRole;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.datadir.MemberFile;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.FileKind;
import io.fireweed.format.text.RawWords;
import io.fireweed.format.text.ShellWord;
import io.fireweed.recovery.directory.DirectoryState;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What `restore` reads: the POINT, and the evidence of later revisions.
///
/// @param given the POINT as it was typed
/// @param file the db or snapshot that is restored
/// @param members data directories of the lost cluster, the POINT among them if it is one
/// @param evidence db and snapshot files of the lost cluster
record RestoreSource(Path given, Path file, List<MemberDir> members, List<Path> evidence) {
  /// {@return what a call names}
  ///
  /// @throws io.fireweed.format.fault.RefusedException if the POINT is a directory whose log holds
  ///     more than its db, or that has no log
  static RestoreSource of(Disk disk, Invocation call, Path given) throws IOException {
    PrintStream err = call.terminal().err();
    Deque<String> logs = new ArrayDeque<>(call.list("wal-dir"));
    List<MemberDir> members = new ArrayList<>();
    Path file = given;
    Stream<Path> named =
        Stream.concat(Stream.of(given), call.list("evidence").stream().map(RawWords::path));
    boolean isForEach = logs.size() == named.filter(Files::isDirectory).count();
    if (disk.kind(given) == FileKind.DIRECTORY) {
      DirectoryState state = DirectoryState.look(disk, place(disk, given, logs, isForEach));
      state.requireNothingBeyond();
      members.add(state.place());
      file = state.db();
      if (state.voterCount(disk) > 1) {
        err.println(
            "warning: "
                + given
                + " is one member of several, and may have been behind; to get what"
                + " the others acknowledged: fireweed salvage "
                + ShellWord.of(given)
                + " DIR... --output FILE");
      }
      if (state.isReceived()) {
        err.println("note: " + state.receivedTold());
      }
    } else {
      Optional<MemberDir> around = DirectoryState.around(disk, given);
      if (around.isPresent()) {
        DirectoryState.look(disk, around.get())
            .caveatBeside(given)
            .ifPresent(text -> err.println("warning: only the db is restored; " + text));
      }
    }
    List<Path> files = new ArrayList<>();
    for (String text : call.list("evidence")) {
      Path path = RawWords.path(text);
      if (disk.kind(path) != FileKind.DIRECTORY) {
        files.add(path);
      } else if (disk.list(path).isEmpty()) {
        err.println("note: " + path + ": an empty directory, passed over");
      } else {
        members.add(place(disk, path, logs, isForEach));
      }
    }
    if (!logs.isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--wal-dir expected one for each directory without a log in it, found more: " + logs);
    }
    return new RestoreSource(given, file, members, files);
  }

  boolean isDirectory() {
    return !given.equals(file);
  }

  /// @param isForEach whether every directory is given a log, as `salvage` has it
  private static MemberDir place(Disk disk, Path dataDir, Deque<String> logs, boolean isForEach)
      throws IOException {
    MemberDir usual = MemberDir.of(dataDir);
    boolean hasLog =
        usual.files(disk).stream().map(MemberFile::role).anyMatch(FileRole.WAL_SEGMENT::equals);
    return (hasLog && !isForEach) || logs.isEmpty()
        ? usual
        : MemberDir.of(dataDir, RawWords.path(logs.removeFirst()));
  }
}
