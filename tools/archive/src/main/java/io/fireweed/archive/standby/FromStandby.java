package io.fireweed.archive.standby;

import io.fireweed.archive.point.Shortcut;
import io.fireweed.archive.point.choose.ReplayPlan;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.archive.point.write.Checkpoint;
import io.fireweed.archive.point.write.PointWriter;
import io.fireweed.archive.rows.RowLedger;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LockMode;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.host.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/// A shortcut that copies and advances a standby's db. It reports that it did so, or why it could
/// not.
public final class FromStandby extends Shortcut {
  private final Path dir;
  private final Consumer<String> notes;

  /// @param dir the setting `standby.dir`
  /// @param notes receives a message that the standby was used, or why it was not
  public FromStandby(Path dir, Consumer<String> notes) {
    this.dir = dir;
    this.notes = notes;
  }

  @Override
  protected Optional<BuiltPoint> follow(PointWriter writer) throws IOException {
    try (RowLedger ledger = new RowLedger()) {
      return follow(writer, ledger);
    }
  }

  private Optional<BuiltPoint> follow(PointWriter writer, RowLedger ledger) throws IOException {
    ReplayPlan plan = writer.chooser().plan();
    Optional<Copy> copy = copy(writer, plan, ledger);
    if (copy.isEmpty()) {
      return Optional.empty();
    }
    try {
      BuiltPoint point = writer.move(plan, copy.get().point(), copy.get().file(), ledger);
      notes.accept(
          "the db comes from the standby in "
              + dir
              + ", at revision "
              + copy.get().point().end().revision());
      return Optional.of(point);
    } finally {
      Files.deleteIfExists(copy.get().file());
    }
  }

  private record Copy(Path file, Checkpoint point) {}

  /// Fills the ledger while another thread copies. The copy is compared with the ledger at the end.
  private Optional<Copy> copy(PointWriter writer, ReplayPlan plan, RowLedger ledger)
      throws IOException {
    StandbyFolder folder = new StandbyFolder(dir, plan.chain().folder().cluster());
    try (DiskFile _ = folder.lock(LockMode.SHARED)) {
      StandbyFolder.Marked marked = folder.read(writer.catalog().repository().keys());
      Optional<String> misfit = marked.point().findMisfit(writer, plan);
      if (misfit.isPresent()) {
        return skipBecause(misfit.get());
      }
      Path target = writer.scratch().freshDb("moved.db", Files.size(folder.db()), 0, "the db");
      try (ExecutorService other = Executors.newSingleThreadExecutor()) {
        Future<Checkpoint> copied =
            other.submit(() -> folder.copy(marked, target, writer.scratch()));
        ledger.addAll(writer.scratch().disk(), folder.db());
        return Optional.of(new Copy(target, Waiting.on(copied)));
      } catch (IOException | RuntimeException | InternalError failure) {
        Files.deleteIfExists(target);
        throw failure;
      }
    } catch (NoSuchFileException | NotFoundException absent) {
      return skipBecause("it has no db yet");
    } catch (RefusedException unread) {
      return skipBecause("it cannot be read: " + FailureText.of(unread));
    }
  }

  @Override
  protected void tell(String why) {
    notes.accept("the standby in " + dir + " is not used, because " + why);
  }
}
