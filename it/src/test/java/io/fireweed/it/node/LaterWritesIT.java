package io.fireweed.it.node;

import io.fireweed.api.rpc.AuthUserAddRequest;
import io.fireweed.client.Rpc;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.Slow;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.backup.RunningAgent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// A restore of the newest point tells of later writes that are within its reach.
@Slow
class LaterWritesIT extends Scenarios {
  private int restoreCount;

  private void begin() {
    site.size = 1;
    site.begin();
    Site.run("cp", "-a", site.store(), site.folder.resolve("copy"));
  }

  private void beginWithTwo() {
    site.second = Optional.of("file:" + site.folder.resolve("far"));
    begin();
  }

  private void rollBack() {
    Site.run("rm", "-r", site.store());
    Site.run("cp", "-a", site.folder.resolve("copy"), site.store());
  }

  private Call restore(Box box, String point) {
    return box.fireweed(
        "restore %s --members m1=%s --output-dir %s"
            .formatted(point, m1.peerUrl, site.folder.resolve("out" + ++restoreCount)));
  }

  private void addUser(String name) {
    m1.ask(
        client ->
            client.ask(
                Rpc.USER_ADD,
                AuthUserAddRequest.newBuilder().setName(name).setPassword("x").build()));
  }

  @Test
  void thisMachineKnowsThatTheRepositoryIsAnOldCopy() throws IOException {
    begin();
    site.write("paid");
    site.backup();
    m1.wipe();
    restore(m1, "@latest --plan").ends(0);
    rollBack();

    restore(m1, "@latest").ends(3, "missing: this machine has saved up to 13", "restored");
    restore(m1, "@now").ends(3, "this machine has saved up to 13");
    restore(m1, "@rev:9").ends(0);
    restore(m2, "@latest").ends(0);
  }

  @Test
  void evidenceCountsOnlyIfItHasLaterWrites() throws IOException {
    begin();
    m1.kill();
    restore(m2, "@latest --plan --evidence " + m1.data).ends(0);
    m1.start();
    site.write("paid");
    m1.kill();

    restore(m2, "@latest --evidence " + m1.data).ends(3, "and this point is 9", "fireweed salvage");
    restore(m2, "@rev:9 --evidence " + m1.data).ends(0);
  }

  @Test
  void evidenceCountsIfOnlyItsLogHasThem() throws IOException {
    site.etcdFlags += " --backend-batch-interval 1h";
    begin();
    m1.ask(client -> client.put(Bytes.ofUtf8("saved"), Bytes.EMPTY));
    site.backup();
    m1.kill();
    restore(m2, "@latest --plan --evidence " + m1.data).ends(0);
    m1.start();
    m1.ask(client -> client.put(Bytes.ofUtf8("paid"), Bytes.EMPTY));
    m1.kill();

    restore(m2, "@latest --evidence " + m1.data).ends(3, "has revision 11");
  }

  @Test
  void eitherOfTwoRepositoriesMayBeBehindAndBeNamedByItsLocation() throws IOException {
    beginWithTwo();
    Path far = site.folder.resolve("far");
    Site.run("cp", "-a", far, site.folder.resolve("far-copy"));
    site.write("paid");
    site.backup();
    m1.wipe();
    restore(m1, site.second.orElseThrow() + "@latest --plan").ends(0);
    Site.run("rm", "-r", far);
    Site.run("mv", site.folder.resolve("far-copy"), far);

    restore(m2, site.second.orElseThrow() + "@latest --plan")
        .ends(3, "the other repository has up to 13", site.repository + "@latest");
    m2.fireweed("recover " + site.second.orElseThrow()).ends(0, "the other at 13", "as REPO");
  }

  @Test
  void laterUsersOfTheOtherRepositoryAreMissed() throws IOException {
    beginWithTwo();
    addUser("hired");
    site.backup();
    m1.wipe();
    rollBack();

    restore(m2, "@latest --plan").ends(3, "the other repository has later changes of users");
    restore(m2, "@latest --second-repository").ends(0);
  }

  @Test
  void aClusterOfTheOtherRepositoryIsToldUntilThisOneHasItToo() throws IOException {
    beginWithTwo();
    m1.wipe();
    site.awaitStaleBackup();
    restore(m2, "@latest --second-repository").ends(0);
    restore(m2, "@latest --plan").ends(3, "was restored from the other repository");
    m1.node("recover --second-repository").ends(4, "was restored at");
    m1.fireweed("recover --second-repository").ends(0);
    m1.node("recover --second-repository").ends(0);

    restore(m2, "@latest --plan").ends(3, "of the other repository has replaced this cluster");
    site.backup();
    restore(m1, "@latest --plan").ends(0);
    restore(m1, "@latest --plan --second-repository").ends(0);
  }

  @Test
  void aRepositoryThatIsBehindALivingClusterIsWaitedFor() throws IOException {
    site.every = "1m";
    beginWithTwo();
    site.write("paid");
    site.backup();
    rollBack();

    Call waiting = restore(m2, "@latest");
    Eventually.within(
        Site.PATIENCE,
        waiting::toString,
        () -> waiting.text().contains("waiting for its next backup"));
    m1.fireweed("backup").exitCode();
    waiting.ends(0, "point: revision 13");
  }

  @Test
  void anOtherRepositoryThatIsAwayIsOnlyAWarning() throws IOException {
    beginWithTwo();
    Site.run("rm", "-r", site.folder.resolve("far"));
    Files.createFile(site.folder.resolve("far"));
    restore(m1, "@latest").ends(0, "warning: the other repository cannot be read");
  }

  @Test
  void aStandbyThatIsFurtherIsTold() throws IOException {
    begin();
    m2.settings = "capture: off\ndrill: off\nstandby: {dir: standby}";
    try (RunningAgent spare = new RunningAgent(m2.configure(), Map.of())) {
      spare.await(coverage -> coverage.standby().isPresent());
      long paid = site.write("paid");
      site.backup();
      spare.await(coverage -> coverage.standby().filter(at -> at.revision() == paid).isPresent());
      restore(m2, "@latest --plan").ends(0);
    }
    m1.wipe();
    rollBack();

    restore(m2, "@latest").ends(3, "the standby of this machine has up to 13", "--skip-hash-check");
    restore(m2, m2.home.resolve("standby/prod/db") + " --skip-hash-check --bump 1000000000")
        .ends(0, "13");
  }
}
