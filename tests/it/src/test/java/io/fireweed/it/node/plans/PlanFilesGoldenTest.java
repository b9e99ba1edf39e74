package io.fireweed.it.node.plans;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.Repository;
import io.fireweed.client.ClientOptions;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.it.node.site.Site;
import io.fireweed.recovery.guard.Guard;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.plan.Step;
import io.fireweed.restore.salvage.UncommittedTail;
import io.fireweed.settings.Settings;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The files of format 1, which every later release must read: `m1` and `m2` recovered a cluster of
/// etcd 3.4 without `m3`, and only the disk of `m1` had revision 3. They are never written anew.
@Tag("recovery")
class PlanFilesGoldenTest {
  @TempDir Path folder;
  private ObjectStore store;
  private Plan plan;
  private Instant then;

  @BeforeEach
  void copy() throws Exception {
    Site.run("cp", "-r", Path.of(getClass().getResource("/plan-1").toURI()) + "/.", folder);
    store = Stores.open("file:" + folder, Map.of());
    plan = read().all().getFirst();
    then = plan.definition().time();
  }

  private Plans read() throws IOException {
    return new Plans(new Repository(store, Keys.NONE), "prod");
  }

  @Test
  void theReportsGiveThePointThatWasFixed() throws IOException {
    assertThat(plan.state(then)).isEqualTo(Plan.State.FINISHED);
    assertThat(plan.definition().scope()).isEqualTo(PlanDefinition.Scope.NAMED_HISTORY);
    assertThat(Peer.names(plan.definition().oldVoters()))
        .containsExactlyInAnyOrder("m1", "m2", "m3");
    RecoveryPoint recoveryPoint = plan.confirmRecoveryPoint();
    assertThat(recoveryPoint)
        .isEqualTo(RecoveryPoint.of(plan.reports(), 3, plan.starters(), UncommittedTail.KEEP));
    assertThat(recoveryPoint.candidate().revision()).isEqualTo(3);
    assertThat(recoveryPoint.source()).isEqualTo("m1");
    assertThat(plan.findClusterId())
        .contains(plan.definition().clusterOf(List.of("m1", "m2")).id().value());
  }

  @Test
  void aNewerEtcdIsReadFromEitherFieldAndKeepsTheStoredDigest() throws IOException {
    RecoveryPoint known = withRelease(plan.confirmRecoveryPoint(), EtcdRelease.V3_7);
    RecoveryPoint newer = withRelease(known, new EtcdRelease(3, 8));
    store.delete(plan.path(Step.POINT, ""));
    read().all().getFirst().fix(newer, List.of());

    Plan stored = read().all().getFirst();
    Label label = stored.find(Step.POINT, "").orElseThrow();
    assertThat(label.text("release")).isEqualTo("3.8");
    assertThat(label.all("newer-release")).isEmpty();
    assertThat(stored.findRecoveryPoint()).contains(newer);
    assertThat(newer.digest()).isEqualTo(known.digest());

    stored.renew(Step.POINT, "", label.with("release", "3.7").with("newer-release", "3.8"));
    assertThat(read().all().getFirst().findRecoveryPoint()).contains(newer);
  }

  private static RecoveryPoint withRelease(RecoveryPoint old, EtcdRelease release) {
    return new RecoveryPoint(
        old.candidate(),
        old.source(),
        old.committedRevision(),
        old.droppedRevision(),
        old.startRevision(),
        old.voters(),
        release);
  }

  @Test
  void theGuardReadsThePlanAndTheNote() throws IOException {
    Guard guard =
        new Guard(
            new Machine(
                "x",
                new Settings.Cluster("prod", ClientOptions.of("http://127.0.0.1:1")),
                new Settings.Member(
                    "m3",
                    folder,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    List.of()),
                folder,
                Map.of()));
    assertThat(guard.findObjection(List.of(plan), then.plus(Duration.ofDays(400))).orElseThrow())
        .hasMessageContaining("has replaced");
    assertThat(guard.findObjection(List.of(), then)).isEmpty();
    Files.move(folder.resolve("fireweed-node"), folder.resolve(".fireweed-node"));
    assertThat(guard.findObjection(List.of(), then).orElseThrow())
        .hasMessageContaining("stopped for plan " + plan.id());
  }

  @Test
  void anUnfinishedPlanLastsADay() throws IOException {
    store.delete(plan.path(Step.IN, "m2"));
    Instant end = then.plus(Duration.ofDays(1));
    assertThat(read().findOpen(end.minusMillis(1))).isPresent();
    assertThat(read().findOpen(end)).isEmpty();
  }

  @Test
  void aPointThatAnotherMachineOverwroteIsRefused() throws IOException {
    store.delete(plan.path(Step.POINT, ""));
    Plan rival = read().all().getFirst();
    rival.fix(RecoveryPoint.of(plan.reports(), 3, List.of("m2"), UncommittedTail.KEEP), List.of());
    assertThatThrownBy(rival::confirmRecoveryPoint)
        .isInstanceOf(RefusedException.class)
        .isInstanceOfSatisfying(
            RefusedException.class,
            refusal -> assertThat(refusal.code()).contains(Code.PLAN_OUTDATED));
  }

  @Test
  void aStepUnderAnotherNameIsDamage() throws IOException {
    Files.copy(
        folder.resolve(plan.path(Step.REPORT, "m1")), folder.resolve(plan.path(Step.REPORT, "m3")));
    assertThatThrownBy(() -> read().all().getFirst().reports())
        .isInstanceOf(CorruptException.class);
  }
}
