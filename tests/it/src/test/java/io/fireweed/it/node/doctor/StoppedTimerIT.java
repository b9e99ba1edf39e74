package io.fireweed.it.node.doctor;

import io.fireweed.format.fault.Code;
import io.fireweed.it.node.site.Scenarios;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `doctor` compares the end of the backups with the cluster.
@Tag("operation")
@Tag("gate")
class StoppedTimerIT extends Scenarios {
  @Test
  @Tag("release")
  void backupsThatHaveStoppedAreNotReadyOnceTheClusterGoesOn() {
    site.begin();
    site.all().forEach(site::backup);
    site.clock.pass(site.now().plus(Duration.ofMinutes(4)));
    m1.fireweed("doctor").ends(0, "verdict  ready");

    site.write("unsaved");
    m1.fireweed("doctor").ends(3, Code.BACKUP_BEHIND, "but the cluster is at revision");

    site.all().forEach(site::backup);
    m1.fireweed("doctor").ends(0, "verdict  ready");
  }
}
