package io.fireweed.it.node.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.point.PointBuilder;
import io.fireweed.archive.point.choose.PointRequest;
import io.fireweed.format.fault.Fault;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Checks in every scenario that a recovery to the newest point does not end below `@latest`
/// without saying so.
///
/// @param revision that `@latest` had when the command began
/// @param decidedPlans the ids of the plans whose point was fixed by then
record NewestPoint(Repository repository, long revision, Set<String> decidedPlans) {
  private static final String CLUSTER = "prod";
  private static final PointRequest LATEST =
      new PointRequest(
          new Moment.Latest(),
          Optional.empty(),
          PointRequest.Shape.COMPACTED,
          PointRequest.Dissent.REFUSED);

  /// {@return the work of `node recover`, followed by the check if it ends with exit code 0}
  static Call.Work around(Site site, Box box, Call.Work recovery) {
    Optional<NewestPoint> before = find(site, box);
    return out -> {
      int exitCode = recovery.run(out);
      if (exitCode == 0 && before.isPresent()) {
        before.get().requireReached();
      }
      return exitCode;
    };
  }

  /// {@return nothing if the scenario has made `@latest` unreadable or ambiguous}
  private static Optional<NewestPoint> find(Site site, Box box) {
    try {
      Keys keys = box.settings().keys();
      Repository repository = new Repository(Stores.open("file:" + site.store(), Map.of()), keys);
      Set<String> decided = new HashSet<>();
      for (Plan plan : new Plans(repository, CLUSTER).all()) {
        if (plan.findRecoveryPoint().isPresent()) {
          decided.add(plan.id());
        }
      }
      Catalog catalog = Catalog.read(repository, CLUSTER + "/");
      return Optional.of(
          new NewestPoint(repository, PointBuilder.locate(catalog, LATEST).revision(), decided));
    } catch (Fault | IOException unreadable) {
      return Optional.empty();
    }
  }

  private void requireReached() throws IOException {
    for (Plan plan : new Plans(repository, CLUSTER).all()) {
      Optional<RecoveryPoint> recoveryPoint = plan.findRecoveryPoint();
      if (recoveryPoint.isPresent()
          && plan.definition().scope() == PlanDefinition.Scope.WHOLE_CLUSTER
          && !decidedPlans.contains(plan.id())) {
        assertThat(recoveryPoint.get().candidate().revision())
            .as("the point of plan %s, which has ended with exit code 0", plan.id())
            .isGreaterThanOrEqualTo(revision);
      }
    }
  }
}
