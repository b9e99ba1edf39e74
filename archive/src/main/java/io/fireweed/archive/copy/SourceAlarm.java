package io.fireweed.archive.copy;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.store.ObjectStore;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// The source has lost or changed something. The first such alarm stays until it is acknowledged.
///
/// @param time when the copier noticed it; no file of that round has an earlier arrival
public record SourceAlarm(Instant time, String text) {
  private static final String PATH = CopierFolder.PATH + "alarm";
  private static final String KIND = "alarm";

  private static final int MAX_SHOWN = 3;

  public static Optional<SourceAlarm> find(ObjectStore copy) throws IOException {
    return new CopierFolder(copy)
        .find(PATH, KIND)
        .map(label -> new SourceAlarm(label.time("time"), label.text("text")));
  }

  /// Raises the alarm, unless there are no problems or it is raised already.
  static void raise(ObjectStore copy, Instant time, List<SourceProblem> problems)
      throws IOException {
    if (problems.isEmpty()) {
      return;
    }
    String text =
        problems.stream()
                .limit(MAX_SHOWN)
                .map(SourceProblem::text)
                .collect(Collectors.joining("; "))
            + (problems.size() > MAX_SHOWN
                ? "; and " + (problems.size() - MAX_SHOWN) + " more"
                : "");
    Label label = Label.of(KIND).with("time", time).with("text", text);
    boolean _ = copy.putIfAbsent(PATH, label.encode(Keys.NONE));
  }

  static void end(ObjectStore copy) throws IOException {
    copy.delete(PATH);
  }

  public Finding finding() {
    return new Finding(
        Code.SOURCE_CHANGED,
        "the source of this copy has lost or changed backups, as noticed at %s: %s. The copy has kept its files, and deletes nothing for now"
            .formatted(time, text),
        "if the backups were attacked, follow docs/restore/from-the-copy.md. If the cause is harmless, end the alarm on the machine that copies: fireweed copy --acknowledge\n      Without a configuration, also name the source and the destination");
  }
}
