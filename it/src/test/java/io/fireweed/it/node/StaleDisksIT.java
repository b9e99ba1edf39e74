package io.fireweed.it.node;

import io.fireweed.api.rpc.AuthUserAddRequest;
import io.fireweed.api.rpc.CompactionRequest;
import io.fireweed.client.Rpc;
import io.fireweed.fixtures.Slow;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A disk whose revisions fit the backups or the cluster may still have other writes, or lack some.
@Slow
class StaleDisksIT extends Scenarios {
  private void putBack(Path copy, Box box) {
    box.wipe();
    Site.run("mv", copy, box.data);
  }

  @Test
  void anOldCopyThatHasPassedAndCompactedTheBackupsIsTheOperatorsToJudge() throws IOException {
    site.size = 1;
    site.begin();
    m1.kill();
    Path old = m1.home.resolve("old");
    Site.run("cp", "-a", m1.data, old);
    m1.start();
    site.write("paid");
    site.backup();
    putBack(old, m1);
    m1.start();
    for (int i = 0; i < 8; i++) {
      m1.ask(client -> client.put(Bytes.ofUtf8("last"), Bytes.ofUtf8("hot")));
    }
    long revision = m1.header().getRevision();
    m1.ask(
        client ->
            client.ask(
                Rpc.COMPACT,
                CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build()));
    m1.kill();
    site.awaitStaleBackup();

    m1.node("recover").ends(4, "--directory ignore");

    m1.node("recover --directory ignore").ends(0);
    site.requireRecovered();
  }

  @Test
  void aDiskThatComesBackAfterItsMachineTookPartWithoutItIsCompared() throws IOException {
    site.begin();
    site.write("paid");
    site.all().forEach(Box::kill);
    Path away = m3.home.resolve("away");
    Site.run("cp", "-a", m3.data, away);
    site.lose(m1, m2, m3);
    site.onEach(site.all(), "recover", 0);
    putBack(away, m3);

    m3.node("join").ends(4, "came too late", "--directory ignore");

    m3.node("join --directory ignore").ends(0);
  }

  @Test
  void aLateDiskWithNewerUsersIsTold() throws IOException {
    site.begin();
    m1.ask(
        client ->
            client.ask(
                Rpc.USER_ADD,
                AuthUserAddRequest.newBuilder().setName("hired").setPassword("x").build()));
    // By the second, the log has noted that the first is committed.
    m1.ask(client -> client.grantLease(0, Duration.ofHours(1)));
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
    site.etcdFlags = "--force-new-cluster";
    m3.start();
    site.write("forced", List.of(m3));
    m3.kill();
    site.etcdFlags = "";
    Path out = site.folder.resolve("out");
    m1.fireweed(
            "restore @latest --format 3.4 --members m1=%s,m2=%s --output-dir %s"
                .formatted(m1.peerUrl, m2.peerUrl, out))
        .ends(0);
    for (Box box : List.of(m1, m2)) {
      putBack(out.resolve(box.name), box);
      box.start();
    }
    m1.header();

    m3.node("join --peer-urls " + m3.peerUrl).ends(4, "reads differently", "--directory ignore");
  }
}
