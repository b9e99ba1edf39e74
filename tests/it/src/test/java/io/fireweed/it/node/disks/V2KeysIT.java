package io.fireweed.it.node.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.it.cluster.Kind;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// etcd 3.5 serves the v2 API to flannel, whose key is in no backup.
@Tag("recovery")
@Tag("release")
class V2KeysIT extends Scenarios {
  private static final String TAG = "[old-api-keys-not-saved]";
  private static final String NETWORK = "10.244.0.0/16";

  @BeforeEach
  void startWithTheV2Api() {
    Site.assumeProgram("curl");
    site.size = 1;
    site.etcdFlags = "--enable-v2";
    m1.kind = Kind.GO_3_5;
    m1.start();
    site.write("base");
  }

  @Test
  void initNamesThem() throws IOException {
    putFlannelsKey();
    Path made = Files.createDirectory(site.folder.resolve("made"));
    m1.fireweed(
            "init %1$s/repo --discover --accept-same-disk --data-dir %2$s --output %1$s/kit.txt -c %1$s/fireweed.yaml"
                .formatted(made, m1.data))
        .ends(3, TAG, "not ready");
  }

  @Test
  void theFirstKeyRaisesAnAlarmUntilTheSettingDeclinesThem() {
    site.backup();
    m1.fireweed("status").ends(0, ": covered");
    putFlannelsKey();

    m1.fireweed("backup").ends(0, TAG);
    m1.fireweed("status").ends(3, TAG, "backup.v2-keys: ignore");

    site.backupSettings += ", v2-keys: ignore";
    assertThat(m1.fireweed("backup").ends(0).text()).doesNotContain(TAG);
    m1.fireweed("status").ends(0, ": covered");
    assertThat(m1.fireweed("doctor").ends(0).text()).doesNotContain(TAG);
  }

  @Test
  void doctorNamesThemUntilTheyAreDeleted() {
    site.backup();
    assertThat(m1.fireweed("doctor").ends(0).text()).doesNotContain(TAG);
    putFlannelsKey();
    m1.fireweed("doctor").ends(3, TAG);
    askV2("DELETE", "coreos.com?recursive=true");
    assertThat(m1.fireweed("doctor").ends(0).text()).doesNotContain(TAG);
  }

  @Test
  void goingBackSaysWhereTheyStillAre() throws IOException {
    site.backup();
    long earlier = m1.header().getRevision();
    Map<String, String> keys = m1.keys();
    putFlannelsKey();
    site.write("later");
    site.backup();
    site.forgetAllBut(keys);
    m1.kill();
    site.awaitStaleBackup();
    m1.fireweed("recover --at rev:" + earlier).ends(0);

    Call recovery = m1.node("recover").ends(3, "problem   " + TAG);

    assertThat(m1.keys()).isEqualTo(keys);
    m1.follow(recovery, "v2 export").ends(0, NETWORK);
  }

  @Test
  void aRecoveryAfterATotalLossKnowsOfThemFromTheBackups() throws IOException {
    putFlannelsKey();
    site.backup();
    m1.wipe();
    site.awaitStaleBackup();
    m1.node("recover").ends(3, "problem   " + TAG);
    site.backup();
    assertThat(m1.fireweed("doctor").ends(0).text()).doesNotContain(TAG);
  }

  @Test
  void theV2ApiWithoutKeysIsNoProblem() throws IOException {
    site.backup();
    m1.kill();
    site.awaitStaleBackup();
    assertThat(m1.node("recover").ends(0).text()).doesNotContain(TAG);
  }

  private void putFlannelsKey() {
    askV2("PUT", "coreos.com/network/config?value=" + NETWORK);
  }

  private void askV2(String method, String path) {
    Site.run("curl", "-fsS", "--noproxy", "*", "-X", method, m1.clientUrl + "/v2/keys/" + path);
  }
}
