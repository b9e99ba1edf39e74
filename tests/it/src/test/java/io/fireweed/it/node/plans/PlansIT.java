package io.fireweed.it.node.plans;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.host.Progress;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import io.fireweed.recovery.node.OpenPhase;
import io.fireweed.recovery.saved.Backups;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Plans that have ended, belong elsewhere, or were opened at once.
@Tag("recovery")
@Tag("gate")
public class PlansIT extends Scenarios {
  @Test
  @Tag("release")
  void aPlanFoundMonthsLaterIsRefused() throws IOException {
    loseAllButTheFirst();
    Plan old = open(draft(site.now().minus(Duration.ofDays(100))));
    old.note(Step.LOST, "m1");
    m1.node("recover --plan " + old.id()).ends(4, "expired", "without --plan");
    m1.node("recover --plan " + site.store().resolve(old.path(Step.OPEN, ""))).ends(4, "expired");
    m1.fireweed("node guard").ends(0);
    assertThat(m1.findPid()).isPresent();
    site.recover();
    site.requireRecovered();
  }

  @Test
  @Tag("release")
  void aForeignPlanIsRefused() throws IOException {
    loseAllButTheFirst();
    String foreign =
        Files.readString(site.store().resolve(open(draft(site.now())).path(Step.OPEN, "")));
    String id = site.plan().id();
    anew();
    loseAllButTheFirst();
    Path file = Files.writeString(m1.home.resolve("plan.txt"), foreign);
    m1.node("recover --plan " + file).ends(4, Code.PLAN_NOT_OPEN);
    m1.node("recover --plan " + file + " --from " + site.store()).ends(4, Code.PLAN_NOT_OPEN);
    m1.node("recover --plan " + id).ends(4, "fireweed recover status");
    assertThat(m1.findPid()).isPresent();
    assertThat(site.plans().all()).isEmpty();
  }

  @Test
  @Tag("release")
  void twoOpenPlansOnRcloneAreRefusedUntilOneIsNamed() throws IOException {
    Site.assumeProgram("rclone");
    loseAllButTheFirst();
    site.awaitStaleBackup();
    site.repository = "rclone:here:" + site.store();
    site.settings = "environment: {RCLONE_CONFIG_HERE_TYPE: local, RCLONE_CONFIG: /dev/null}";
    PlanDefinition rival = draft(site.now());
    Call first = m1.node("recover").says("waiting for");
    String id = site.plan().id();
    try (Stream<Path> files = Files.list(site.store().resolve("plans"))) {
      for (Path slot : files.filter(file -> file.toString().contains("/slot-")).toList()) {
        Files.delete(slot);
      }
    }
    open(rival);
    first.ends(4, Code.SEVERAL_PLANS, "--plan ");
    m2.node("recover").ends(4, id, rival.id());
    assertThat(m1.findPid()).isPresent();
    site.onEach(site.all(), "recover --plan " + id, 0);
    m2.fireweed("node recover --plan " + rival.id()).ends(4, Code.PLAN_NOT_OPEN, "cancelled");
    site.requireRecovered();
  }

  @Test
  @Tag("release")
  void aClockThatIsDaysBehindOpensNoPlanOverTheOthers() throws IOException {
    loseAllButTheFirst();
    Plan ahead = open(draft(site.now().plus(Duration.ofDays(3))));
    ahead.note(Step.LOST, "m2");
    m1.node("recover").ends(4, "clock", "--id " + ahead.id());
    m2.fireweed("node guard").ends(4);
    m1.fireweed("recover cancel --id " + ahead.id()).ends(0);
    site.recover();
    site.requireRecovered();
  }

  @Test
  @Tag("release")
  void aClockThatIsDaysAheadEndsNoPlanOfTheOthers() throws IOException {
    loseAllButTheFirst();
    site.awaitStaleBackup();
    m2.node("recover").says(Code.OLD_CLUSTER_MAY_BE_RUNNING).says("an answer from").abandon();
    String id = site.plan().id();
    Instant ahead = site.now().plus(Duration.ofDays(3));
    assertThatThrownBy(() -> draft(ahead))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining(id);
    m1.fireweed("recover cancel --id " + id).ends(0);
    assertThat(draft(ahead).number()).isEqualTo(2);
  }

  @Test
  @Tag("release")
  void anotherHistoryThanTheOpenPlansIsRefused() throws IOException {
    site.begin();
    String wanted = "--history " + site.catalog().folders().getFirst().id();
    site.lose(m1, m2, m3);
    site.all().forEach(Box::start);
    site.all().forEach(Box::header);
    m1.fireweed("backup").exitCode();
    site.lose(m1, m2, m3);
    m1.fireweed(
            "recover --history "
                + site.catalog().folders().stream()
                    .map(Folder::id)
                    .filter(id -> !wanted.endsWith(id))
                    .findFirst()
                    .orElseThrow())
        .ends(0);
    m2.node("recover " + wanted).ends(4, "--history", "fireweed recover cancel");
    m2.fireweed("recover cancel").ends(0);
    site.onEach(site.all(), "recover " + wanted, 0);
    site.requireRecovered();
    site.requireBackupsGoOn();
  }

  private PlanDefinition draft(Instant now) throws IOException {
    try (Scratch scratch = new Scratch(site.folder)) {
      return new OpenPhase(
              new Backups(site.catalog(), "prod", scratch, Progress.NONE), site.plans())
          .draft(new Moment.Latest(), Optional.empty(), Optional.empty(), Optional.empty(), now)
          .definition();
    }
  }

  private Plan open(PlanDefinition definition) throws IOException {
    return site.plans().open(definition, Optional.empty());
  }
}
