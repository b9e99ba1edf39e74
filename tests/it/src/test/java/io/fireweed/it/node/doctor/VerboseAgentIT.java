package io.fireweed.it.node.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The agent is a process, because the log of calls is one for all that a process does.
@Tag("operation")
@Tag("release")
class VerboseAgentIT extends Scenarios {
  @Test
  void theSettingLogsEachCallAndNoKeyOrValue() throws IOException {
    site.size = 1;
    m1.start();
    site.write("confidential");
    m1.settings = "verbose: on";
    Path log = m1.home.resolve("agent.log");

    try (LoggedProcess _ = m1.agentProcess()) {
      Eventually.within(
          Site.PATIENCE,
          site::lastWords,
          () -> m1.fireweed("get @latest confidential").exitCode() == 0);
      Eventually.within(
          Site.PATIENCE, site::lastWords, () -> Files.readString(log).contains("storage put "));
    }

    assertThat(Files.readString(log))
        .containsPattern("verbose: etcd Status at " + m1.clientUrl + " \\(\\d+ ms\\): ok")
        .containsPattern("verbose: storage put file:\\S+ \\(\\d+ ms\\): ok")
        .doesNotContain("confidential");
  }
}
