package io.fireweed.it.node.disks;

import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Scenarios;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A disk whose revisions fit the backups or the cluster may still have other writes, or lack some.
@Tag("recovery")
@Tag("release")
class StaleDisksIT extends Scenarios {
  @Test
  void anOldCopyThatHasPassedAndCompactedTheBackupsIsUsedWithAWarning() throws IOException {
    site.size = 1;
    site.begin();
    m1.kill();
    Path old = m1.image("old");
    m1.start();
    site.write("paid");
    site.backup();
    m1.putBack(old);
    site.expectLost("paid");
    m1.start();
    // No key that is left has a version that would prove the difference.
    m1.lockAndUnlock(4);
    m1.put("last", "last");
    site.acknowledged.put("last", "v");
    m1.compact();
    m1.kill();
    site.awaitStaleBackup();

    m1.node("recover").ends(0, "warning: ", "1 of the keys", "at revision 13");
  }

  @Test
  void aDiskThatComesBackAfterItsMachineTookPartWithoutItIsCompared() throws IOException {
    site.begin();
    site.write("paid");
    site.all().forEach(Box::kill);
    Path away = m3.image("away");
    site.lose(m1, m2, m3);
    site.onEach(site.all(), "recover", 0);
    m3.putBack(away);

    m3.node("join").ends(4, "came too late", "--directory ignore");

    m3.node("join --directory ignore").ends(0);
    site.expectLost("paid");
  }

  @Test
  @Tag("soak")
  void aLateDiskWithNewerUsersIsTold() throws IOException {
    site.begin();
    m1.addUser("hired");
    m1.noteCommitted();
    site.all().forEach(Box::kill);
    site.lose(m2, m3);
    site.onEach(List.of(m2, m3), "recover --without m1", 0);

    m1.node("join").ends(3, "changes of users");
  }

  @Test
  void aForcedDiskDoesNotJoinARestoredClusterUnasked() throws IOException {
    site.begin();
    m3.kill();
    List.of("one", "two").forEach(word -> site.write(word, List.of(m1, m2)));
    site.backup(m1);
    site.lose(m1, m2);
    m3.force();
    site.write("forced", List.of(m3));
    m3.kill();
    restore(site.repository, List.of(m1, m2));
    m1.header();

    m3.node("join --peer-urls " + m3.peerUrl).ends(4, "reads differently", "--directory ignore");
  }
}
