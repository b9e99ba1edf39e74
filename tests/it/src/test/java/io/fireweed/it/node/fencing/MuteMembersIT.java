package io.fireweed.it.node.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.client.Endpoint;
import io.fireweed.client.PeerPort;
import io.fireweed.fixtures.Authority;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import io.fireweed.net.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Go's etcd answers no client after a start until it has had a quorum. It answers its peers.
@Tag("recovery")
@Tag("gate")
class MuteMembersIT extends Scenarios {
  private TlsFiles peerTls = TlsFiles.system();

  private void restart(Box box) {
    box.kill();
    box.start();
    PeerPort port = new PeerPort(Endpoint.parse(site.url(box.peerUrl)), peerTls);
    Eventually.within(Site.PATIENCE, site::lastWords, () -> port.findCluster().isPresent());
  }

  /// `m1` has writes of a recovered cluster. All else is as before the recovery.
  private void rollBackAllButTheFirst() throws IOException {
    site.begin();
    List<Path> old = copiesOfTheOthers();
    site.all().forEach(Box::kill);
    Path copy = site.folder.resolve("copy");
    Site.run("cp", "-a", site.store(), copy);
    site.awaitStaleBackup();
    site.recover();
    site.write("paid");
    m1.noteCommitted();
    m2.putBack(old.getFirst());
    m3.putBack(old.getLast());
    Site.run("rm", "-r", site.store(), m2.home.resolve("work"), m3.home.resolve("work"));
    Site.run("mv", copy, site.store());
    restart(m1);
  }

  @Test
  void aRestartedMemberOfALaterClusterHoldsTheOldOneBack() throws IOException {
    rollBackAllButTheFirst();

    m2.node("start --timeout 5s").ends(4, m1.peerUrl, "fireweed node recover");
  }

  @Test
  @Tag("release")
  void theOldClusterIsNotCalledWholeBesideIt() throws IOException {
    rollBackAllButTheFirst();
    List.of(m2, m3).forEach(Box::start);
    m2.header();

    m2.node("wait --timeout 1s").ends(6, m1.peerUrl);
    m2.fireweed("doctor").ends(3, m1.peerUrl);
    m2.fireweed("backup").ends(3, m1.peerUrl);
    m2.fireweed("points --max-age 1h").ends(3);

    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    Call first = m1.node("recover --directory use").says("plan ");
    site.finish(List.of(first, m2.node("recover"), m3.node("recover")), 0);
    site.requireRecovered();
  }

  /// {@return the files of the members, which are good for a client too}
  private TlsFiles secure(String ports, Authority authority) throws IOException {
    Authority.Identity identity = authority.issueOnlyFor(List.of(m1.endpoint().host()));
    site.etcdFlags +=
        " --trusted-ca-file '%s' --cert-file '%s' --key-file '%s' --client-cert-auth"
            .replace("--", "--" + ports)
            .formatted(authority.certificateFile(), identity.certificateFile(), identity.keyFile());
    return TlsFiles.trusting(authority.certificateFile())
        .withIdentity(identity.certificateFile(), identity.keyFile());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("soak")
  void aPeerPortWithTlsIsAskedWithTheCertificateOfClients(boolean hasOneAuthority)
      throws IOException {
    Authority authority = Authority.create(site.folder, "ca");
    TlsFiles.Identity client = secure("", authority).identity().orElseThrow();
    peerTls = secure("peer-", hasOneAuthority ? authority : Authority.create(site.folder, "peers"));
    site.scheme = "https";
    site.clusterSettings =
        ", tls: {cacert: '%s', cert: '%s', key: '%s'}"
            .formatted(authority.certificateFile(), client.certificate(), client.key());
    restoreBesideARestartedSurvivor();

    Call start = m2.node("start");
    if (hasOneAuthority) {
      start.ends(4, site.url(m1.peerUrl), "fireweed node recover");
    } else {
      start.ends(0, "warning", site.url(m1.peerUrl), "may have later writes");
      site.expectLost("paid");
    }
  }

  private void restoreBesideARestartedSurvivor() {
    site.begin();
    site.write("paid");
    m1.noteCommitted();
    site.lose(m2, m3);
    restart(m1);
    restoreDirectories("@latest", List.of(m2));
  }

  @Test
  @Tag("soak")
  void aRestartedSurvivorHoldsARestoreBack() {
    restoreBesideARestartedSurvivor();

    m2.node("start --timeout 5s").ends(4, m1.peerUrl, "fireweed node recover");
    m2.start();
    m2.header();
    m2.node("wait --timeout 1s").ends(6, m1.peerUrl);
  }

  @Test
  @Tag("release")
  void aSecondRestoreIsNotStartedBesideARestartedSurvivorOfTheFirst() {
    site.begin();
    site.lose(m1, m2, m3);
    restore("", site.all());
    site.all().forEach(Box::header);
    m1.put("paid");
    m1.noteCommitted();
    site.lose(m2, m3);
    restart(m1);
    Path out = m2.home.resolve("out");
    m2.fireweed(
            "restore @latest --members %s --output-dir %s".formatted(site.initialCluster(m1), out))
        .ends(0);
    m2.putBack(out.resolve("m2"));

    m2.node("start --timeout 5s").ends(4, m1.peerUrl, "fireweed node recover");
  }

  @Test
  @Tag("release")
  void aRestartedMemberWithLaterWritesHoldsAForcedOneBack() {
    site.begin();
    site.backup(m2);
    m1.kill();
    m2.put("paid", "more");
    m2.noteCommitted();
    List.of(m2, m3).forEach(Box::kill);
    m1.peerListen = Optional.of("http://127.0.0.1:" + FreePorts.one());
    m1.force();
    restart(m2);

    m1.node("wait --timeout 1s").ends(6, m2.peerUrl, "fireweed node join");
  }

  @Test
  @Tag("release")
  void aRestartedSurvivorThatAPlanLeftOutIsToldOf() throws IOException {
    loseAllButTheFirst();
    m1.kill();
    site.awaitStaleBackup();
    site.onEach(List.of(m2, m3), "recover --lost m1 --without m1", 0);
    site.expectLost("newer");
    restart(m1);

    m2.node("wait --all").ends(0, "an old member still answers at " + m1.peerUrl);
  }

  @Test
  @Tag("release")
  void aStoppedClusterStartsOneMemberAfterTheOther() {
    site.begin();
    m3.kill();
    site.write("later");
    m1.noteCommitted();
    m2.kill();
    restart(m1);

    assertThat(m3.node("start").ends(0).text()).doesNotContain("peer port");
  }

  @Test
  @Tag("release")
  void aMemberThatStartedEmptyHoldsNothingBack() {
    site.begin();
    m3.wipe();
    site.etcdFlags = "--initial-cluster-token other";
    List.of(m1, m2).forEach(Box::kill);
    restart(m3);
    m1.start();

    m2.node("start").ends(0);
    m2.fireweed("backup").ends(0);
  }

  @Test
  @Tag("release")
  void aFrozenMemberBesideALeaderNeedsNoWarning() {
    site.begin();
    m3.signal("STOP");
    m1.header();

    assertThat(m1.node("wait").ends(0).text()).doesNotContain("warning");
  }
}
