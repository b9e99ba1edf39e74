package io.fireweed.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.it.Checkout;
import io.fireweed.it.Page;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// No command of a page is without its test.
@Tag("manual")
@Tag("gate")
class CoverageTest {
  private static final String TESTS = "tests/it/src/test/java/io/fireweed/it/manual/";

  @ParameterizedTest
  @CsvSource({
    "README.md, ToolPagesIT ../snapshots/LayoutsIT",
    "CONTRIBUTING.md, WorkedExampleTest",
    "docs/internals/extending.md, WorkedExampleTest",
    "docs/ansible.md, ../rollout/AnsibleIT ../rollout/Controller",
    "docs/kubernetes.md, ../kubeadm/KubeadmIT ../kubeadm/RealNodesStory ../kubeadm/DaemonSetIT",
    "docs/helm.md, ../helm/Namespace ../helm/ExistingEtcdSteps ../helm/ClusterSteps ../helm/UpkeepSteps ../helm/GuideCertificates",
    "docs/helm/connections.md, ../helm/UpkeepSteps ../helm/GuideCertificates",
    "docs/helm/operate.md, ../helm/ClusterSteps ../helm/UpkeepSteps",
    "docs/helm/recover.md, ../helm/Namespace ../helm/ExistingEtcdSteps ../helm/ClusterSteps",
    "docs/helm/move-in.md, ../helm/ExistingEtcdSteps",
    "docs/backup/drills-and-standby.md, ToolPagesIT",
    "docs/backup/many-clusters.md, ../fleet/FleetIT ../fleet/TenantsIT",
    "docs/backup/monitoring.md, AgentPageIT BackupPageIT",
    "docs/backup/retention.md, AgentPageIT BackupPageIT ToolPagesIT",
    "docs/backup/copy.md, ../node/ordinary/ProtectedCopyIT",
    "docs/restore/from-the-copy.md, ../node/ordinary/ProtectedCopyIT",
    "docs/backup/snapshots.md, ../snapshots/LayoutsIT ../snapshots/LastNightIT",
    "docs/backup/usage.md, UsagePageIT",
    "docs/backup/by-hand.md, BackupPageIT",
    "docs/backup/change-the-key.md, ../discover/DiscoverIT",
    "docs/backup/setup.md, BackupPageIT ../discover/DiscoverIT",
    "docs/reference/exit-codes-and-json.md, ToolPagesIT RecoverPageIT",
    "docs/reference/v2.md, V2PageIT",
    "docs/restore/browse.md, ToolPagesIT ExtractPageIT",
    "docs/restore/by-hand.md, ToolPagesIT BackupPageIT",
    "docs/restore/control.md, RecoverPageIT",
    "docs/restore/deleted-data.md, EmergencyPageIT UndoPageIT",
    "docs/restore/export.md, ExtractPageIT",
    "docs/restore/go-back.md, RecoverPageIT",
    "docs/restore/import.md, ../node/pods/PodsIT",
    "docs/restore/manifests.md, ../kubernetes/ExportIT",
    "docs/restore/members.md, EmergencyPageIT RecoverPageIT",
    "docs/restore/patroni.md, ../patroni/PatroniIT",
    "docs/restore/prepare.md, RecoverPageIT",
    "docs/restore/runbook.md, EmergencyPageIT RecoverPageIT ../rollout/ByHandIT",
    "docs/restore/salvage.md, ToolPagesIT",
    "docs/restore/two-histories.md, RecoverPageIT",
    "docs/restore/undo.md, UndoPageIT",
    "docs/restore/upgrade-etcd.md, RecoverPageIT",
    "docs/restore/web-page.md, UiPageIT",
    "docs/server/discovery.md, DiscoveryPageIT",
    "docs/server/etcdctl.md, ToolPagesIT",
    "docs/server/etcdutl.md, ToolPagesIT",
    "docs/server/operate.md, EtcdPageIT EmergencyPageIT",
    "docs/server/proxies.md, ProxyPageIT"
  })
  void everySectionWithCommandsIsNamedByATest(String name, String tests) throws IOException {
    StringBuilder source = new StringBuilder();
    for (String test : tests.split(" ", -1)) {
      source.append(Files.readString(Checkout.root().resolve(TESTS + test + ".java")));
    }
    Page page = Page.of(name);
    assertThat(page.headings()).allMatch(heading -> source.indexOf("\"" + heading) >= 0);
    assertThat(page.text())
        .as("a block that is indented or names no language")
        .doesNotContain("\n\n    ", "\n\n```\n");
  }

  /// Other tests run those pages, on machines of their own.
  @Test
  void theReadmeInstallsAsTheInstallPageDoes() {
    String page = Page.ofAll("docs/install.md", "docs/backup/setup.md").text();
    assertThat(Page.of("README.md").text().lines().filter(line -> line.startsWith("sudo ")))
        .isNotEmpty()
        .map(line -> line.replace("sudo ", "").replace(".fireweed/packages/", ""))
        .allMatch(page::contains);
  }
}
