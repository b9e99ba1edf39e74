package io.fireweed.restore.folder;

import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.ShellWord;
import io.fireweed.restore.directory.Beyond;
import io.fireweed.restore.directory.DirectoryState;
import java.io.IOException;
import java.util.Optional;

/// What is known of a data directory that was unpacked from a folder, of which only the db is kept.
///
/// @param where the location of its archive
/// @param lack why the db may not have all writes of the member
/// @param hasLaterWrites whether it is known not to have them
/// @param isLocal whether other commands can read the archive where it is
public record ArchivedMember(
    String where,
    Optional<String> lack,
    boolean hasLaterWrites,
    boolean isOneOfSeveral,
    boolean isLocal) {
  static ArchivedMember of(Disk disk, DirectoryState state, String where, boolean isLocal)
      throws IOException {
    return new ArchivedMember(
        where,
        Optional.of(state.beyond().told().replace(state.place().dataDir().toString(), where))
            .filter(_ -> !(state.beyond() instanceof Beyond.Nothing)),
        state.hasWritesBeyond(state.db()),
        state.voterCount(disk) > 1,
        isLocal);
  }

  void tell(FolderReader.Listener listener) {
    lack.ifPresent(text -> listener.warn(where + ": only the db is read: " + text));
    if (isOneOfSeveral) {
      listener.warn(where + " is one member of several, and may have been behind");
    }
  }

  /// Refuses as [DirectoryState#requireNothingBeyond] does.
  void requireNothingBeyond() {
    if (lack.isPresent()) {
      Advice salvage =
          isLocal
              ? Advice.toRun("fireweed salvage " + ShellWord.of(where) + " --output FILE")
              : Advice.of("unpack the archive on this machine, and run: ")
                  .run("fireweed salvage DIR --output FILE");
      throw new RefusedException(
          where + ": the db alone may not hold every write of this member: " + lack.get(),
          Advice.of("the log may hold acknowledged writes: ")
              .and(salvage)
              .and("; then restore that file"));
    }
  }
}
