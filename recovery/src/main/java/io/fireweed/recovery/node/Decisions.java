package io.fireweed.recovery.node;

import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.recovery.plan.Opening;
import io.fireweed.recovery.plan.Plan;
import io.fireweed.recovery.plan.Step;
import io.fireweed.recovery.plan.Verdict;
import io.fireweed.recovery.salvage.UncommittedTail;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/// What only an operator can say of a plan.
///
/// @param lost old members that do not run, and will not
/// @param without machines that are not waited for
public record Decisions(List<String> lost, List<String> without, UncommittedTail uncommitted) {
  public Decisions {
    lost = lost.stream().map(Opening::memberOf).toList();
    without = List.copyOf(without);
  }

  public boolean isEmpty() {
    return lost.isEmpty() && without.isEmpty() && uncommitted != UncommittedTail.DROP;
  }

  /// Refuses names that the plan does not have, and a cluster of nobody.
  public void requireFit(Opening opening, List<String> expected) {
    Stream.concat(lost.stream(), without.stream())
        .filter(name -> !opening.names().contains(name))
        .findFirst()
        .ifPresent(
            name -> {
              throw new RefusedException(
                  "--lost and --without expected names of "
                      + opening.names()
                      + ", found "
                      + Bytes.ofUtf8(name),
                  "correct the name, and run the command again");
            });
    if (without.containsAll(opening.founder().map(List::of).orElse(expected))) {
      throw new RefusedException(
          "--without expected to leave a member to start with, found none",
          "for other members or another founder: fireweed recover cancel REPO, then a new plan");
    }
  }

  public void record(Plan plan) throws IOException {
    requireFit(plan.opening(), plan.expected());
    List<String> voters = plan.findVerdict().map(Verdict::voters).orElse(List.of());
    long leftCount =
        voters.stream()
            .filter(
                name ->
                    plan.has(Step.BUILT, name)
                        || !(without.contains(name) || plan.has(Step.WITHOUT, name)))
            .count();
    if (!without.isEmpty() && !voters.isEmpty() && leftCount <= voters.size() / 2) {
      throw new RefusedException(
          "--without expected to leave a quorum of "
              + voters
              + ", for which the point is fixed, found none",
          "fireweed recover cancel REPO; then fireweed node recover with --lost and --without");
    }
    if (uncommitted == UncommittedTail.DROP && !plan.has(Step.DROP, "")) {
      if (plan.findVerdict()
          .filter(fixed -> fixed.offer().revision() > fixed.committedRevision())
          .isPresent()) {
        throw new RefusedException(
            "--uncommitted drop expected before the point of plan "
                + plan.id()
                + " was fixed, found it fixed with those writes",
            "run the command without it");
      }
      plan.note(Step.DROP, "");
    }
    for (String name : lost) {
      plan.note(Step.LOST, name);
    }
    for (String name : without) {
      plan.note(Step.WITHOUT, name);
    }
  }
}
