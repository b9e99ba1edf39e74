package io.fireweed.backup.save;

import io.fireweed.archive.files.FileLack;
import io.fireweed.archive.files.FileSelection;
import io.fireweed.archive.files.FileSet;
import io.fireweed.archive.files.SavedFile;
import io.fireweed.archive.files.StoredSet;
import io.fireweed.archive.files.Valuables;
import io.fireweed.archive.object.Alarm;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.KeyMentions;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.Repository;
import io.fireweed.backup.job.BackupJob;
import io.fireweed.backup.state.run.RunState;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.StoredAdvice;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;

/// Backs up the configured files, such as certificates, at the end of a run. They are saved with
/// each full snapshot, and whenever they have changed. A failure raises an alarm, and never fails
/// the run.
public record FileSaver(RunState run) {
  /// The file in the work directory that describes the last backup of files. Its three lines hold
  /// the history and digests, the path of the stored object, and the revision at which the files
  /// were last checked.
  private static final String SAVED = "files";

  private static final String VALUABLES = "valuables";

  public void carryOut() throws IOException {
    List<String> troubles;
    try {
      FileSelection files =
          run.job().machineCheck().findFiles(run.writer().head()).orElse(run.job().files());
      troubles = files.isEmpty() ? files.doubts() : save(files);
    } catch (InterruptedIOException interrupted) {
      throw interrupted;
    } catch (Fault | IOException failure) {
      troubles = List.of(FailureText.of(failure));
    }
    List<String> alarms =
        troubles.stream().map(found -> "some files were not backed up: " + found).toList();
    // A set of files holds its lacks in their stored form.
    alarms.stream().map(Code.FILES_NOT_SAVED::tag).map(StoredAdvice::read).forEach(run::note);
    run.writer().change(head -> head.withAlarms(Alarm.Kind.FILES, alarms));
  }

  private List<String> save(FileSelection files) throws IOException {
    Keys keys = run.keys();
    if (!keys.hasRecipient()) {
      return List.of("the repository is not encrypted");
    }
    Repository repository = run.job().repository();
    Head head = run.writer().head();
    String history = run.job().machinePath() + head.history() + "/";
    FileSet set = collect(files);
    String state =
        String.join(
            " ",
            head.history(),
            set.parents().digest(set.digest(keys), keys).toHex(),
            Boolean.toString(set.lacks().isEmpty()),
            keys.findRecipientsDigest().orElse(""));
    List<String> last =
        List.of(run.workspace().find(SAVED).orElse(Bytes.EMPTY).toUtf8().split("\n"));
    boolean isKnown = last.size() == 3 && last.getFirst().startsWith(head.history());
    String path = isKnown ? last.get(1) : "";
    if (!isKnown
        || !last.getFirst().equals(state)
        || run.report().base().isPresent()
        || !isStillThere(path)) {
      List<StoredSet> before = StoredSet.all(repository, history);
      long looked =
          isKnown
              ? Long.parseLong(last.get(2))
              : before.isEmpty() ? 0 : before.getLast().name().to();
      long found = Math.max(head.revision(), head.seenRevision());
      path =
          StoredSet.put(
                  repository,
                  history,
                  Label.of(
                      ObjectKind.FILES,
                      Math.min(looked, found),
                      found,
                      before.stream().mapToLong(one -> one.name().serial() + 1).max().orElse(1),
                      run.clock().instant()),
                  set,
                  run.workspace().scratch())
              .path();
      run.note(
          "saved "
              + set.files().stream().filter(file -> file.type() != SavedFile.Type.DIRECTORY).count()
              + " files beside the data");
    }
    run.workspace().keep(SAVED, Bytes.ofUtf8(state + "\n" + path + "\n" + head.revision()));
    return set.lacks().stream().map(FileLack::text).toList();
  }

  /// Reads the files to back up, and looks for lost private keys and directories that earlier runs
  /// saw. `fireweed save` resets that memory, because with it the operator confirms that the files
  /// are as they should be.
  private FileSet collect(FileSelection files) throws IOException {
    Bytes noted = run.workspace().find(VALUABLES).orElse(Bytes.EMPTY);
    Valuables known =
        Valuables.decode(run.job().scope() == BackupJob.Scope.WITH_BASE ? Bytes.EMPTY : noted);
    FileSet found = FileSet.of(files);
    Bytes next = known.after(found, files).encode();
    if (!next.equals(noted)) {
      run.workspace().keep(VALUABLES, next);
    }
    return withoutNewerKits(known.check(found));
  }

  /// A kit that replaces this machine's keys would be encrypted to them, and whoever has the old
  /// kit would get the new one.
  private FileSet withoutNewerKits(FileSet set) {
    List<String> mentions = run.keys().publicKeys().stream().map(KeyMentions::retired).toList();
    return set.without(
        file -> mentions.stream().anyMatch(file.content().toUtf8()::contains),
        "a recovery kit with newer keys than this machine uses");
  }

  private boolean isStillThere(String path) throws IOException {
    return run.job().repository().store().exists(path);
  }
}
