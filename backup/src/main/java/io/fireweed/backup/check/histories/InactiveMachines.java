package io.fireweed.backup.check.histories;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.rows.LastWrites;
import io.fireweed.archive.rows.RowLedger;
import io.fireweed.backup.state.run.RunState;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The heads of machines that no longer back up, in a repository that the runs cannot decrypt.
///
/// No other run compares their last writes with the cluster, and `points` can do so only while
/// those are recent. So each head is compared once with this machine's ledger, which costs the
/// member nothing.
///
/// A machine counts as inactive when it has missed three runs.
record InactiveMachines(RunState run) {
  /// A file in the `Workspace`: a line for each head that was compared.
  private static final String COMPARED = "compared";

  /// {@return one of some folders whose last writes the saved cluster lacks}
  ///
  /// @param silence how long a machine must have been inactive
  Optional<Folder> findContradicted(List<Folder> others, Duration silence) throws IOException {
    if (!run.keys().hasRecipient()) {
      return Optional.empty();
    }
    Head own = run.writer().head();
    Bytes kept = run.workspace().find(COMPARED).orElse(Bytes.EMPTY);
    List<String> compared = new ArrayList<>();
    for (Folder folder : others) {
      Optional<LastWrites> written =
          folder
              .head()
              .filter(head -> head.clusterId() == own.clusterId())
              .filter(
                  head ->
                      Duration.between(head.reached(), own.reached()).abs().compareTo(silence) > 0)
              .flatMap(LastWrites::find)
              .filter(last -> last.revision() <= own.revision());
      if (written.isPresent()) {
        String line = own.history() + " " + folder.id() + " " + written.get().revision();
        Optional<Boolean> differs =
            kept.toUtf8().lines().anyMatch(line::equals)
                ? Optional.of(false)
                : contradict(written.get(), own);
        if (differs.orElse(false)) {
          return Optional.of(folder);
        }
        differs.ifPresent(_ -> compared.add(line));
      }
    }
    Bytes lines = Bytes.ofUtf8(String.join("\n", compared));
    if (!lines.equals(kept)) {
      run.workspace().keep(COMPARED, lines);
    }
    return Optional.empty();
  }

  /// {@return nothing without a ledger}
  private Optional<Boolean> contradict(LastWrites written, Head own) throws IOException {
    try (RowLedger saved = new RowLedger()) {
      return run.workspace().loadLedger(saved, own.position().link())
          ? Optional.of(written.contradict(run.keys(), saved))
          : Optional.empty();
    }
  }
}
