package io.fireweed.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.fireweed.Fireweed;
import io.fireweed.it.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// No command of a page is without its test, and no verb or exit code without its row.
class CoverageTest {
  private static final String TESTS = "it/src/test/java/io/fireweed/it/manual/";

  @ParameterizedTest
  @CsvSource({
    "README.md, ToolPagesIT",
    "CONTRIBUTING.md, WorkedExampleTest",
    "docs/agent.md, AgentPageIT",
    "docs/backup.md, BackupPageIT",
    "docs/discovery.md, DiscoveryPageIT",
    "docs/emergency.md, EmergencyPageIT UndoPageIT RecoverPageIT",
    "docs/etcd.md, EtcdPageIT",
    "docs/etcdctl.md, ToolPagesIT",
    "docs/etcdutl.md, ToolPagesIT",
    "docs/extract.md, ExtractPageIT",
    "docs/fireweed.md, ToolPagesIT",
    "docs/kubernetes.md, ../kubeadm/KubeadmIT ../kubeadm/DaemonSetIT",
    "docs/proxy.md, ProxyPageIT",
    "docs/recover.md, RecoverPageIT",
    "docs/salvage.md, ToolPagesIT",
    "docs/ui.md, UiPageIT",
    "docs/undo.md, UndoPageIT",
    "docs/v2.md, V2PageIT"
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

  /// The tests of the packages run that page, in a Debian root of their own.
  @Test
  void theReadmeInstallsAsTheInstallPageDoes() {
    String page = Page.of("docs/install.md").text();
    assertThat(Page.of("README.md").text().lines().filter(line -> line.startsWith("sudo ")))
        .isNotEmpty()
        .map(line -> line.replace("sudo ", "").replace(".fireweed/packages/", ""))
        .allMatch(page::contains);
  }

  @Test
  void everyVerbIsListed() {
    Command.Body.Group verbs = (Command.Body.Group) Fireweed.program().body();
    assertThat(Page.of("docs/fireweed.md").table("| verb | does |"))
        .map(row -> Page.code(row.getFirst()).getFirst().split(" ", 2)[0])
        .containsExactlyInAnyOrderElementsOf(verbs.children().stream().map(Command::name).toList());
  }

  @Test
  void everyExitCodeIsListed() {
    assertThat(Page.of("docs/fireweed.md").table("| code |"))
        .map(row -> Integer.parseInt(row.getFirst()))
        .containsAll(Stream.of(ExitCode.values()).map(ExitCode::number).toList());
  }
}
