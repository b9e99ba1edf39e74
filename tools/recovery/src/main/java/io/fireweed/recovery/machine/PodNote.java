package io.fireweed.recovery.machine;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.StoredAdvice;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A finding that a pod keeps on its volume until an operator acts. The file has three lines of
/// UTF-8: the code, the message and the hint.
public enum PodNote {
  /// The member stays stopped. Any start of the member deletes this note.
  HOLD(".hold", Code.MEMBER_STOPPED),
  /// A recovery that this pod has followed without an operator watching has left writes out.
  LOSS(".loss", Code.WRITES_MISSING);

  private final String ending;
  private final Code usualCode;

  PodNote(String ending, Code usualCode) {
    this.ending = ending;
    this.usualCode = usualCode;
  }

  public Path path(Machine machine) {
    return machine.workFile(ending);
  }

  /// {@return the note} A damaged note still counts.
  public Optional<Finding> find(WorkFiles files) throws IOException {
    return files.find(ending).map(bytes -> parse(bytes.findUtf8().orElse("").lines().toList()));
  }

  private Finding parse(List<String> lines) {
    return lines.size() < 3
        ? new Finding(
            usualCode,
            "the reason is unknown, because its note is damaged",
            "delete the file in backup.work-dir whose name ends with " + ending)
        : new Finding(
            Code.find(lines.get(0)).orElse(usualCode),
            StoredAdvice.read(lines.get(1)),
            StoredAdvice.read(lines.get(2)));
  }

  public void write(WorkFiles files, Finding finding) throws IOException {
    files.write(
        ending,
        Bytes.ofUtf8(
            Stream.of(finding.code().word(), finding.message(), finding.hint().text())
                .map(text -> text.replace('\n', ' ') + "\n")
                .collect(Collectors.joining())));
  }

  public void delete(WorkFiles files) throws IOException {
    files.delete(ending);
  }
}
