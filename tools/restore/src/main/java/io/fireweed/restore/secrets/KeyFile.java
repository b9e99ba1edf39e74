package io.fireweed.restore.secrets;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.files.StoredSet;
import io.fireweed.archive.object.Head;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.text.Printable;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.kubeadm.EncryptionKeys;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/// An encryption configuration among the saved files of a machine.
///
/// @param history the id of the history in which it was saved
/// @param head the status file of that history
/// @param moment at which `fireweed files restore` gives this file
/// @param isNewest whether it is among the last files that its machine has saved
public record KeyFile(
    String machine,
    String history,
    Optional<Head> head,
    StoredSet set,
    Moment moment,
    boolean isNewest,
    Path path,
    EncryptionKeys keys) {

  /// {@return its path, machine and time, fit for a terminal}
  public String told() {
    return "%s, as the machine %s saved it at %s"
        .formatted(
            Printable.text(Bytes.ofUtf8(path.toString())),
            Bytes.ofUtf8(machine),
            set.name().timeOrEpoch().truncatedTo(ChronoUnit.SECONDS));
  }

  /// {@return the command that puts it back in its place}
  public Advice restoring() {
    return restoringTo("/ --overwrite");
  }

  /// {@return how to give its keys to API servers whose present keys must stay}
  public Advice adding() {
    return Advice.of("get the file with the old key: ")
        .and(restoringTo("saved-keys"))
        .and(
            "; in the configuration of each API server, add that key last to the entry for that resource, and restart them");
  }

  private Advice restoringTo(String root) {
    return Advice.toRun(
        "fireweed files restore REPO@%s %s --root %s --machine %s --history %s"
            .formatted(
                moment.word(),
                ShellWord.of(path),
                root,
                ShellWord.of(machine),
                ShellWord.of(history)));
  }
}
