package io.fireweed.recovery.certificates;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.files.FileSet;
import io.fireweed.archive.files.SavedFile;
import io.fireweed.archive.files.StoredSet;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.text.ShellWord;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.restore.files.MachineFiles;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds the last backup in which a damaged certificate was still good. That is rarely the newest
/// backup, because each backup run saves the files even if they are damaged.
///
/// @param history the value of `--history`
public record SavedCertificates(Machine machine, Catalog catalog, Optional<String> history) {
  /// The maximum number of different saved sets of files that are read for one hint.
  private static final int MAX_SETS = 20;

  /// {@return the finding for a flaw} If the backups have a good copy of the file, the hint is the
  /// command that restores it.
  public Finding explain(CertificateFlaw flaw, Instant now) throws InterruptedIOException {
    Finding plain = flaw.finding();
    if (flaw.kind() != CertificateFlaw.Kind.DAMAGED) {
      return plain;
    }
    try {
      List<MachineFiles> all =
          MachineFiles.all(
              catalog, new ClusterGenerations(catalog).choose(new Moment.Latest(), history));
      if (!all.isEmpty() && !catalog.repository().keys().hasIdentity()) {
        return plain.withHint(
            plain.hint().and("; to look for one in the backups, run this again with --identity"));
      }
      for (MachineFiles files : all) {
        Optional<Advice> restore = findRestore(files, flaw, now);
        if (restore.isPresent()) {
          return plain.withHint(restore.get());
        }
      }
    } catch (InterruptedIOException interrupted) {
      throw interrupted;
    } catch (Fault | IOException unread) {
      // The backups cannot be read, so the finding keeps its general hint.
    }
    return plain;
  }

  private Optional<Advice> findRestore(MachineFiles files, CertificateFlaw flaw, Instant now)
      throws IOException {
    List<StoredSet> tried = new ArrayList<>();
    for (StoredSet stored : files.sets().reversed()) {
      if (tried.size() == MAX_SETS || tried.stream().anyMatch(stored::isLike)) {
        continue;
      }
      tried.add(stored);
      FileSet set = files.read(stored);
      // The member's name counts too, because a reinstalled machine has a new id.
      if (!files.machine().equals(machine.id())
          && !set.source().member().equals(Optional.of(machine.name()))) {
        break;
      }
      if (isGoodIn(set, flaw, now)) {
        return Optional.of(
            Advice.of("get the last good copy back: ")
                .run(
                    "fireweed files restore REPO@%s %s --machine %s --root / --overwrite"
                        .formatted(
                            pointOf(stored, files),
                            affected(flaw).stream()
                                .map(ShellWord::of)
                                .collect(Collectors.joining(" ")),
                            ShellWord.of(files.machine()))));
      }
    }
    return Optional.empty();
  }

  /// An older set is named by its time, because several sets may have the same revision.
  private static String pointOf(StoredSet stored, MachineFiles files) {
    return stored.equals(files.newest()) ? "latest" : stored.name().timeOrEpoch().toString();
  }

  /// A certificate and its key are restored together, because either may have been replaced since
  /// the backup.
  private static List<Path> affected(CertificateFlaw flaw) {
    return flaw.isOfAuthorities()
        ? List.of(flaw.file())
        : Stream.concat(Stream.of(flaw.use().certificate()), flaw.use().key().stream())
            .distinct()
            .toList();
  }

  private static boolean isGoodIn(FileSet set, CertificateFlaw flaw, Instant now) {
    List<Path> affected = affected(flaw);
    CertificateReport.Source afterRestore =
        file ->
            affected.contains(file)
                ? set.find(file)
                    .filter(saved -> saved.type() == SavedFile.Type.FILE)
                    .orElseThrow(() -> new NoSuchFileException(file.toString()))
                    .content()
                    .toArray()
                : CertificateReport.readFile(file);
    return new CertificateReport(List.of(flaw.use()), now, afterRestore)
        .flaws().stream()
            .filter(left -> affected.contains(left.file()))
            .allMatch(left -> left.kind() == CertificateFlaw.Kind.EXPIRING);
  }
}
