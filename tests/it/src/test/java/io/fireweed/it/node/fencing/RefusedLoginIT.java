package io.fireweed.it.node.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.client.MemberMetrics;
import io.fireweed.fixtures.Authority;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.ReleaseCases;
import io.fireweed.format.fault.Code;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// A member that refuses the login is not down: it has other users, so it is of another cluster.
@Tag("recovery")
@Tag("release")
class RefusedLoginIT extends Scenarios {
  private static final String LOGIN = ", user: saver, password: x";

  private void beginWithUsers() {
    site.etcdFlags = "--bcrypt-cost 4";
    site.begin();
    addRoots(m1, "root", "saver");
  }

  private static void addRoots(Box box, String... users) {
    for (String user : users) {
      box.addUser(user);
      box.etcdctl("user grant-role " + user + " root").requireSuccess();
    }
  }

  private static void asRoot(Box box, String words) {
    box.etcdctl(words + " --user root:x --command-timeout 60s --dial-timeout 60s").requireSuccess();
  }

  private void enableAuth() {
    m1.etcdctl("auth enable").requireSuccess();
    site.clusterSettings = LOGIN;
  }

  private void split() {
    site.backup(m1);
    m1.noteCommitted();
    site.all().forEach(Box::header);
    site.all().forEach(Box::kill);
    m1.peerListen = Optional.of("http://127.0.0.1:" + FreePorts.one());
    m1.force();
    List.of(m2, m3).forEach(Box::start);
    m2.put("paid");
    m3.header();
  }

  @ParameterizedTest
  @CsvSource({
    "GO_3_4, user delete saver, true",
    "GO_FROM_3_5, user delete saver, false",
    "GO_3_4, auth enable, false",
    "GO_FROM_3_5, auth enable, true",
    "GO_3_4, user revoke-role saver root, false",
    "GO_3_5, user revoke-role saver root, true"
  })
  @ReleaseCases(3)
  void theOtherSideOfASplitIsNoticed(@Kind.Named Kind kind, String change, boolean isConfigured) {
    site.all().forEach(box -> box.kind = kind);
    beginWithUsers();
    if (!change.equals("auth enable")) {
      enableAuth();
    }
    split();
    asRoot(m2, change);
    m1.listed = Optional.of(isConfigured ? site.all() : List.of(m1));

    m1.node("wait --timeout 5s").ends(4);
    m1.fireweed("backup").ends(3, Code.CLUSTER_SPLIT, "refuses", m2.clientUrl);
    m1.fireweed("ls @latest").ends(3);

    List.of(m2, m3).forEach(Box::kill);
    site.expectLost("paid");
    m1.fireweed("backup").ends(0);
    m1.node("wait").ends(0);
  }

  @Test
  void aForcedMemberThatRefusedIsMissedWhenItFallsSilent() {
    beginWithUsers();
    enableAuth();
    split();
    asRoot(m1, "user delete saver");

    m2.fireweed("backup").ends(3, "refuses", m1.clientUrl);
    m1.kill();
    m2.fireweed("backup").ends(3, "has not answered since");
  }

  @Test
  void aStrangerAtTheAddressOfARemovedMemberIsNoAlarm() {
    beginWithUsers();
    enableAuth();
    site.backup(m1);
    long third = m3.header().getMemberId();
    site.lose(m3);
    m1.removeMember(third);
    m3.founding = Optional.of(List.of(m3));
    site.etcdFlags += " --initial-cluster-token other";
    m3.start();
    addRoots(m3, "root");
    m3.etcdctl("auth enable").requireSuccess();

    m1.fireweed("backup").ends(3, "refuses", "cluster.endpoints");
    m1.listed = Optional.of(List.of(m1, m2));
    m1.fireweed("backup").ends(0);
    m1.node("wait --all").ends(0);
  }

  @Test
  @Tag("soak")
  void aRestoredClusterIsNotTakenBesideAnOriginWithOtherUsers() {
    site.size = 1;
    beginWithUsers();
    site.backup(m1);
    restore(site.repository, List.of(m2));
    m2.header();
    m1.etcdctl("auth enable").requireSuccess();

    m2.node("wait --all --timeout 2s").ends(4, m1.clientUrl);
    m2.kill();
    m2.node("start").ends(4, m1.clientUrl);
    m1.kill();
    m2.node("start").ends(0);
  }

  /// {@return etcd's flags for a certificate from a new authority, which the machines now trust}
  private String newCertificates(String name) throws IOException {
    Authority authority = Authority.create(Files.createDirectory(site.folder.resolve(name)), name);
    Authority.Identity identity = authority.issueOnlyFor(List.of(m1.endpoint().host()));
    site.clusterSettings = ", tls: {cacert: '" + authority.certificateFile() + "'}";
    return "--peer-auto-tls --cert-file '%s' --key-file '%s'"
        .formatted(identity.certificateFile(), identity.keyFile());
  }

  @Test
  void otherCertificatesAreAnAlarmOnlyAtAMemberThatWasForcedOut() throws IOException {
    site.scheme = "https";
    String distrusted = newCertificates("other");
    String trusted = newCertificates("own");
    site.etcdFlags = trusted;
    site.begin();
    m3.kill();
    site.etcdFlags = distrusted;
    m3.start();
    Eventually.within(
        Site.PATIENCE, m3::log, () -> m3.log().split("serving client traffic", -1).length > 2);
    m1.noteCommitted();
    m1.fireweed("backup").ends(0, m3.endpoint() + " runs, but cannot be compared");
    assertThat(m1.fireweed("doctor").says("verdict  ").text()).doesNotContain("member-silent");

    List.of(m1, m2).forEach(Box::kill);
    m1.peerListen = Optional.of("http://127.0.0.1:" + FreePorts.one());
    site.etcdFlags = trusted + " --force-new-cluster";
    m1.start();
    m1.header();

    m1.fireweed("backup").ends(3, m3.endpoint() + " refuses the TLS");
    m3.kill();
    m1.fireweed("backup").ends(0);
  }

  @Test
  void aRestoredClusterIsNotTakenBesideAnOriginWithOtherCertificates() throws IOException {
    site.size = 1;
    site.scheme = "https";
    site.etcdFlags = newCertificates("old");
    site.begin();
    site.etcdFlags = newCertificates("new");
    m2.listed = Optional.of(List.of(m2));
    restore(site.repository, List.of(m2));
    m2.header();

    m2.node("wait --all --timeout 2s").ends(6, "TLS", m1.endpoint().toString());
    m2.fireweed("backup").ends(3, "TLS");
    m2.kill();
    m2.node("start").ends(4, "TLS");
    m1.kill();
    m2.node("start").ends(0);
  }

  @Test
  void aClusterIsNotStartedBesideAMemberWithOtherCertificates() throws IOException {
    site.scheme = "https";
    String trusted = newCertificates("old");
    String trust = site.clusterSettings;
    site.etcdFlags = trusted;
    site.begin();
    site.all().forEach(Box::kill);
    m1.peerListen = Optional.of("http://127.0.0.1:" + FreePorts.one());
    site.etcdFlags = newCertificates("new") + " --force-new-cluster";
    m1.start();
    m1.put("paid");
    site.etcdFlags = trusted;
    site.clusterSettings = trust;

    m2.node("start --timeout 5s").ends(4, "TLS", m1.endpoint().toString());
    m3.node("join --timeout 1s").ends(6, "warning", "cluster.tls");
    site.onEach(List.of(m2, m3), "start --accept-other-history", 0);
    site.expectLost("paid");
    m2.node("wait").ends(0, "warning", "cluster.tls");
  }

  @ParameterizedTest
  @EnumSource
  @ReleaseCases({3, 6})
  void aMemberWithoutAQuorumTakesNoPasswordButTellsItsRevision(Kind kind) {
    site.all().forEach(box -> box.kind = kind);
    beginWithUsers();
    enableAuth();
    site.backup(m1);
    m3.put("paid");
    site.lose(m1, m2);
    awaitLeaderless(m3);
    m1.listed = Optional.of(List.of(m1));
    restoreDirectories("@latest", List.of(m1));

    m1.node("start").ends(4, "although the restore has its writes only up to");
    m1.start();
    m1.header();
    m1.fireweed("backup").ends(3, "although the restore has its writes only up to");
  }

  private static void awaitLeaderless(Box box) {
    Eventually.within(
        Site.PATIENCE,
        box::log,
        () ->
            new MemberMetrics(box.endpoint(), box.settings().clusters().getFirst().client().tls())
                .findFollower()
                .isEmpty());
  }

  @ParameterizedTest
  @MethodSource(Kind.EACH_RELEASE)
  void aBackupHearsSuchAMemberBesideAForcedOne(Kind kind) {
    site.all().forEach(box -> box.kind = kind);
    beginWithUsers();
    enableAuth();
    site.backup(m1);
    m1.noteCommitted();
    m1.kill();
    m3.put("paid");
    m2.kill();
    awaitLeaderless(m3);
    m1.peerListen = Optional.of("http://127.0.0.1:" + FreePorts.one());
    m1.force();

    m1.fireweed("backup").ends(3, m3.clientUrl, "has no quorum");
    m1.listed = Optional.of(List.of(m1));
    m1.fireweed("backup").ends(3, m3.clientUrl, "has no quorum");
  }
}
