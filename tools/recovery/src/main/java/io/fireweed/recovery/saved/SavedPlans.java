package io.fireweed.recovery.saved;

import io.fireweed.archive.object.Head;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.UnusedReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Reads the recovery plans of one or several repositories.
public final class SavedPlans {

  private SavedPlans() {}

  /// {@return the plans, with everything loaded that the guard needs, so that the store can be
  /// closed}
  public static List<Plan> readFully(Plans plans) throws IOException {
    for (Plan plan : plans.all()) {
      boolean hasReplaced = plan.hasReplaced();
      try {
        Optional<Long> _ = plan.findClusterId();
      } catch (CorruptException damaged) {
        // The plan still bans the old cluster, even if the id of its new cluster cannot be read.
        if (!hasReplaced) {
          throw damaged;
        }
      }
    }
    List<Reported> _ = reported(plans.all());
    return plans.all();
  }

  /// {@return the plans of several repositories, the oldest first} The plans of one repository are
  /// ordered by their numbers, so that wrong clocks cannot reorder them.
  public static List<Plan> inOrder(Collection<List<Plan>> byRepository) {
    return byRepository.stream()
        .filter(some -> !some.isEmpty())
        .sorted(Comparator.comparing(some -> some.getLast().definition().time()))
        .flatMap(List::stream)
        .toList();
  }

  /// The highest revision that any disk has reported to a plan.
  ///
  /// @param revision nothing if a report cannot be read
  public record Reported(Plan plan, Optional<Long> revision) {
    /// A lifecycle rule of the bucket may have deleted the report. Then any later backup is enough.
    public boolean isSavedBy(Head head) {
      return revision
          .map(last -> head.revision() >= last)
          .orElseGet(() -> head.reached().isAfter(plan.definition().time()));
    }
  }

  /// {@return what disks have reported to plans that made no cluster} The list is empty once a plan
  /// has made a cluster, because that plan forbids an empty start anyway.
  public static List<Reported> reported(List<Plan> plans) throws IOException {
    List<Reported> all = new ArrayList<>();
    for (Plan plan : Plans.replaced(plans).isEmpty() ? plans.reversed() : List.<Plan>of()) {
      try {
        UnusedReport.all(List.of(plan)).stream()
            .findFirst()
            .ifPresent(furthest -> all.add(new Reported(plan, Optional.of(furthest.revision()))));
      } catch (IOException | RuntimeException unread) {
        // One unreadable report must not keep the guard from applying its other bans.
        all.add(new Reported(plan, Optional.empty()));
      }
    }
    return all;
  }
}
