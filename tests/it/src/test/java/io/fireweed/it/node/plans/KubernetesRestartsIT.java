package io.fireweed.it.node.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.wire.Bytes;
import io.fireweed.it.node.site.Scenarios;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The advice to restart API servers and kubelets, where no `kubeadm:` says that there are any.
@Tag("recovery")
@Tag("release")
class KubernetesRestartsIT extends Scenarios {
  private static final String OBJECT = "/registry/namespaces/shop";
  private static final String[] RESTARTS = {"restart every kube-apiserver", "restart kubelet"};

  @Test
  void followsGoingBack() throws IOException {
    long earlier = backUpAndLose(OBJECT);
    m1.fireweed("recover --at rev:" + earlier).ends(0);
    m1.node("recover --plan " + site.plan().id()).ends(0, RESTARTS);
  }

  /// An API server writes `compact_rev_key` whatever its `--etcd-prefix` is.
  @ParameterizedTest
  @CsvSource({OBJECT + ", json", "compact_rev_key, table"})
  void followsARecoveryThatStartsClients(String key, String format) throws IOException {
    m1.settings = "clients: {stop: 'true', start: 'true'}";
    backUpAndLose(key);
    m1.node("recover -w " + format).ends(0, RESTARTS);
  }

  @Test
  void followsARestoreByHand() throws IOException {
    backUpAndLose(OBJECT);
    m1.fireweed(restore()).ends(0, RESTARTS);
  }

  @Test
  void isNotGivenForOtherKeys() throws IOException {
    backUpAndLose("/registry-of-another/key");
    assertThat(m1.node("recover").ends(0).text()).doesNotContain("kube");
    site.backup();
    assertThat(m1.fireweed(restore()).ends(0).text()).doesNotContain("kube");
  }

  private String restore() {
    return "restore @latest --members m1=%s --output-dir %s"
        .formatted(m1.peerUrl, site.folder.resolve("out"));
  }

  /// {@return a revision before the last}
  private long backUpAndLose(String key) throws IOException {
    site.size = 1;
    m1.start();
    m1.put(key);
    long earlier = site.write("base");
    site.backup();
    m1.ask(client -> client.put(Bytes.ofUtf8("last"), Bytes.ofUtf8("base")));
    site.backup();
    m1.wipe();
    site.awaitStaleBackup();
    return earlier;
  }
}
