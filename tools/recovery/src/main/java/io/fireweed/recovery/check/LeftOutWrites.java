package io.fireweed.recovery.check;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.StoredAdvice;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.disks.MissingWrites;
import io.fireweed.restore.plan.Plan;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;

/// Warns of the writes that the new cluster lacks, and remembers them for the plan.
public final class LeftOutWrites {
  private final CommandContext context;
  private final List<Advice> leftOut = new ArrayList<>();

  /// Lists the writes of this machine's old directories that the restore point lacks.
  public interface Comparison {
    List<Advice> missing() throws IOException;
  }

  public LeftOutWrites(CommandContext context) {
    this.context = context;
  }

  /// {@return the losses that were warned of so far}
  public List<Advice> warned() {
    return List.copyOf(leftOut);
  }

  public Comparison warnOfMissingWrites(PlannedMember part, MissingWrites lacking)
      throws IOException {
    String tag = part.plan().id();
    warnOf(part.recoveryPoint().candidate().losses().stream().map(StoredAdvice::read).toList());
    lacking
        .findReplacedEnd(context.directories().findMovedAside(tag))
        .ifPresent(text -> context.waiter().warn(Code.WRITES_MISSING, text));
    return compareBeforeStart(() -> lacking.all(context.directories().findMovedAside(tag)));
  }

  /// Compares the old directory with a plan that has made the cluster without this machine.
  public Comparison compareLate(Plan missed) throws InterruptedIOException {
    return compareBeforeStart(() ->
        MissingWrites.ofLate(context, missed, context.directories().findMovedAside(missed.id())));
  }

  /// Warns of missing writes before the member starts, because the operator may not repeat a
  /// command whose start fails. If the comparison itself fails, it is repeated after the start.
  private Comparison compareBeforeStart(Comparison comparison) throws InterruptedIOException {
    try {
      List<Advice> missing = comparison.missing();
      warnOf(missing);
      return () -> missing;
    } catch (InterruptedIOException interrupted) {
      throw interrupted;
    } catch (Fault | IOException failure) {
      return comparison;
    }
  }

  private void warnOf(List<Advice> losses) {
    leftOut.addAll(losses);
    losses.forEach(text ->
        context
            .waiter()
            .warn(Code.WRITES_MISSING, Advice.of("left out of the new cluster: ").and(text)));
  }
}
