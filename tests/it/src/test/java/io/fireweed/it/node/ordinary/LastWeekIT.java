package io.fireweed.it.node.ordinary;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.settings.KeepSettings;
import io.fireweed.settings.WritingKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Three machines with the policy and the encryption of `init` live through ten days of a false
/// clock, after six quiet ones. Each day a key is deleted that no full snapshot has.
@Tag("operation")
@Tag("soak")
class LastWeekIT extends Scenarios {
  private static final int DAYS_BACK = 6;
  private static final int DAYS = 10;

  /// Just over the time between full snapshots.
  private static final Duration QUARTER = Duration.ofHours(6).plusSeconds(1);

  private static final Duration MOMENT = Duration.ofMinutes(2);

  private final Map<Integer, Instant> beforeDeletion = new HashMap<>();
  private String identity = "";

  @Test
  void eachDayPutsBackADeletionFromSixDaysBefore() throws IOException {
    configureAsInitDoes();
    site.all().forEach(Box::start);
    site.write("first");
    site.clock.goBack(Duration.ofDays(DAYS_BACK + DAYS + 1));
    backUpAfter(Duration.ZERO);

    for (int day = -DAYS_BACK; day < DAYS; day++) {
      switch (day) {
        case 0 -> recover();
        case 1 -> replaceThirdMachine();
        case 2, 6 -> changeRoles(day);
        default -> {}
      }
      writeAndDelete(day);
      for (int quarter = 0; quarter < 4; quarter++) {
        site.write("quarter-" + day + "-" + quarter);
        backUpAfter(QUARTER);
        m1.compact();
      }
      if (day >= 0) {
        putBack(day - DAYS_BACK);
      }
    }

    requireOldBackupsGone();
    backUpAfter(MOMENT);
    assertThat(m1.fireweed("status").ends(0, "0 holes").text())
        .containsPattern("any moment since .* \\([789] days\\)");
  }

  private void configureAsInitDoes() throws IOException {
    Keys.Pair pair = Keys.newPair();
    WritingKeys keys = new WritingKeys(List.of(pair.recipient()), Keys.newLinkKey());
    Path kit = Files.writeString(site.folder.resolve("kit"), pair.identity() + "\n");
    identity = " --identity " + kit;
    site.every = "30s";
    site.settings = KeepSettings.USUAL + "\n" + keys.yaml();
  }

  private void backUpAfter(Duration time) {
    site.clock.pass(site.now().plus(time));
    site.all().forEach(site::backup);
  }

  private void writeAndDelete(int day) {
    m1.put("order" + day);
    backUpAfter(MOMENT);
    beforeDeletion.put(day, site.now().plusSeconds(10));
    site.clock.pass(site.now().plus(MOMENT));
    m1.delete("order" + day);
  }

  private void putBack(int day) {
    assertThat(m1.keys()).doesNotContainKey("order" + day);
    m1.fireweed(
            "put-back @%s --key order%d --confirm --undo-file %s%s"
                .formatted(
                    beforeDeletion.get(day), day, site.folder.resolve("undo" + day), identity))
        .ends(0);
    assertThat(m1.keys()).containsEntry("order" + day, "v");
    // The key is part of what the cluster must hold from now on.
    m1.put("order" + day);
  }

  private void recover() throws IOException {
    site.lose(m1, m2, m3);
    site.awaitStaleBackup();
    site.onEach(site.all(), "recover" + identity, 0);
    site.requireRecovered();
    backUpAfter(MOMENT);
  }

  private void replaceThirdMachine() {
    m3.wipe();
    m3.id = "replacement";
    m3.node("join --peer-urls " + m3.peerUrl + identity).ends(0);
    backUpAfter(MOMENT);
  }

  /// Each change takes a full snapshot.
  private void changeRoles(int day) {
    for (int i = 0; i < 4; i++) {
      m1.etcdctl("role add role-" + day + "-" + i).requireSuccess();
      backUpAfter(MOMENT);
    }
  }

  /// Outside the window, a history has one snapshot for each of its weeks, and its last one.
  private void requireOldBackupsGone() throws IOException {
    Instant limit = site.now().minus(Duration.ofDays(9));
    for (Folder folder : site.catalog().folders()) {
      List<ObjectName> old =
          folder.all(ObjectKind.BASE).stream().filter(base -> base.isBefore(limit)).toList();
      // No agent expires what a machine that is gone had saved before the recovery.
      if (!folder.machine().equals("box3")) {
        assertThat(old).as(folder.path()).hasSizeLessThan(4);
      }
    }
  }
}
