package io.fireweed.it.node.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.AuthEnableRequest;
import io.fireweed.api.rpc.AuthUserAddRequest;
import io.fireweed.api.rpc.AuthUserGrantRoleRequest;
import io.fireweed.api.rpc.AuthUserListRequest;
import io.fireweed.client.Rpc;
import io.fireweed.fixtures.Authority;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The member starts, however its machine is set up.
@Tag("recovery")
@Tag("gate")
public class SettingsIT extends Scenarios {
  @Test
  @Tag("release")
  void withTlsAndUsersThatChangedSinceTheBackup() throws IOException {
    Authority authority = Authority.create(site.folder, "ca");
    Authority.Identity identity =
        authority.issueOnlyFor(site.all().stream().map(box -> box.endpoint().host()).toList());
    Object[] files = {authority.certificateFile(), identity.certificateFile(), identity.keyFile()};
    String flags =
        " --trusted-ca-file '%s' --cert-file '%s' --key-file '%s' --client-cert-auth"
            .formatted(files);
    site.scheme = "https";
    site.etcdFlags = "--bcrypt-cost 4" + flags + flags.replace(" --", " --peer-");
    site.clusterSettings = ", tls: {cacert: '%s', cert: '%s', key: '%s'}".formatted(files);
    site.begin();
    addUser("root");
    m1.ask(client ->
        client.ask(
            Rpc.USER_GRANT_ROLE,
            AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build()));
    m1.ask(client -> client.ask(Rpc.AUTH_ENABLE, AuthEnableRequest.getDefaultInstance()));
    site.clusterSettings += ", user: root, password: " + Site.PASSWORD;
    site.write("guarded");
    site.backup();
    addUser("late");
    site.lose(m2, m3);
    site.awaitStaleBackup();
    site.finish(List.of(m1.node("join"), m2.node("restore"), m3.node("join")), 0);
    site.requireRecovered();
    assertThat(
            m3.ask(client -> client.ask(Rpc.USER_LIST, AuthUserListRequest.getDefaultInstance()))
                .getUsersList())
        .containsExactly("late", "root");
    site.requireBackupsGoOn();
  }

  private void addUser(String name) {
    m1.ask(client ->
        client
                .ask(Rpc.USER_LIST, AuthUserListRequest.getDefaultInstance())
                .getUsersList()
                .contains(name)
            || client
                .ask(
                    Rpc.USER_ADD,
                    AuthUserAddRequest.newBuilder()
                        .setName(name)
                        .setPassword(Site.PASSWORD)
                        .build())
                .hasHeader());
  }

  @Test
  @Tag("soak")
  void anEncryptedRepositoryNeedsTheKitAndShowsNoKey() throws IOException {
    Path kit = site.folder.resolve("kit.txt");
    m1.fireweed("init --encrypt --output " + kit).ends(0);
    site.settings = Site.run("sed", "-n", "s/^#> //p", kit);
    loseAllButTheFirst();
    m1.node("recover").ends(4, "--identity");
    assertThat(m1.findPid()).isPresent();
    site.onEach(site.all(), "recover --identity " + kit, 0);
    m1.node("wait --all").ends(0);
    site.requireRecovered();
    assertThat(Site.succeeds("grep -rqa newer '" + site.store() + "'")).isFalse();
    site.backup();
    m1.fireweed("verify " + site.repository + " --identity " + kit).ends(0);
  }

  @Test
  @Tag("release")
  void ownerGroupAndModesStayOnMountPointsAndWithTheWalApart() throws IOException {
    Site.assumeProgram("setpriv");
    m1.mount(m1.data, 400L << 20);
    m2.keepWalApart();
    site.begin();
    site.write("newer");
    site.all().forEach(Box::kill);
    // Go's etcd cannot make its first log on a mount point.
    Path log = Files.move(m2.walDir(), m2.data.resolveSibling("moved"));
    m2.mount(m2.walDir(), 400L << 20);
    Site.run("cp", "-a", log + "/.", m2.walDir());
    site.lose(m3);
    for (Box box : site.all()) {
      Site.run("chown", "-R", "1234:5678", box.data.getParent());
      Site.run("chmod", "-R", "u=rwX,g=rX,o=", box.data.getParent());
      // It may read the programs wherever they lie, but write only what is its own.
      box.launcher =
          "setpriv --reuid 1234 --regid 5678 --clear-groups --inh-caps +dac_read_search --ambient-caps +dac_read_search";
    }
    site.recover();
    site.requireRecovered();
    for (Box box : List.of(m1, m2)) {
      assertThat(
              Site.run(
                      "stat",
                      "-c",
                      "%u:%g %a",
                      box.db().getParent(),
                      box.walDir(),
                      box.db(),
                      box.walDir().resolve("0000000000000000-0000000000000000.wal"))
                  .lines())
          .containsExactly("1234:5678 750", "1234:5678 750", "1234:5678 640", "1234:5678 640");
    }
    assertThat(m1.data.resolve("before-" + site.plan().id() + "/member/snap/db")).exists();
    assertThat(m2.walDir().resolve("before-" + site.plan().id())).isNotEmptyDirectory();
  }

  /// The room that is left takes one segment of the log, but not the next that etcd prepares.
  @Test
  @Tag("release")
  void roomIsCheckedBeforeAnythingIsStopped() throws IOException {
    m1.mount(m1.data, 400L << 20);
    site.begin();
    site.write("newer");
    Path ballast = m1.data.resolve("ballast");
    Site.run("fallocate", "-l", Files.getFileStore(m1.data).getUsableSpace() - 90_000_000, ballast);
    m1.fireweed("doctor").ends(3, "FAILED   room");
    site.lose(m2, m3);
    Call second = m2.node("recover");
    Call third = m3.node("recover");
    m1.node("recover").ends(4, "nothing was stopped", "free some");
    assertThat(m1.findPid()).isPresent();
    Files.delete(ballast);
    site.finish(List.of(m1.node("recover"), second, third), 0);
    site.requireRecovered();
  }

  @Test
  @Tag("release")
  void theRowsFitTheOldestReleaseThatWillStart() throws IOException {
    Kind.GO_3_4.programs();
    site.all().forEach(box -> box.kind = site.kind == Kind.OURS ? Kind.OURS : Kind.GO_3_5);
    loseAllButTheFirst();
    if (m1.kind != Kind.GO_3_5) {
      m1.kill(); // A member that runs must have the release that its settings name.
    }
    for (Box box : site.all()) {
      box.kind = box == m1 ? Kind.GO_3_5 : Kind.GO_3_4;
      box.memberSettings = box == m1 ? ", release: 3.5" : ", release: 3.4";
    }
    assertThat(site.recover()).contains("for etcd 3.4").doesNotContain("for etcd 3.5");
    site.requireRecovered();
  }

  @ParameterizedTest
  @Tag("release")
  @CsvSource({"3.7, 3.6", "3.6, 3.5", "3.5, 3.4"})
  void theRowsFitAnEtcdThatWasTakenBackByOneRelease(String saved, String installed)
      throws IOException {
    site.size = 1;
    m1.kind = Kind.valueOf("GO_" + saved.replace('.', '_'));
    site.begin();
    site.write("newer");
    m1.kill();
    site.awaitStaleBackup();
    m1.kind = Kind.valueOf("GO_" + installed.replace('.', '_'));

    m1.node("recover").ends(0, "for etcd " + installed);
    site.requireRecovered();
  }

  @Test
  @Tag("release")
  void aStartThatFailsIsToldAndCanBeRepeated() throws IOException {
    loseAllButTheFirst();
    m3.launcher = "echo no such unit; exit 5;";
    Call failing = m3.node("recover");
    site.onEach(List.of(m1, m2), "recover", 0);
    failing.ends(6, "no such unit", "run the command again");
    site.write("meanwhile");
    m3.launcher = "";
    m3.node("recover").ends(0);
    site.requireRecovered();
  }
}
