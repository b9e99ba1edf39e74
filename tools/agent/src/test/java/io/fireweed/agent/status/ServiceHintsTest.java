package io.fireweed.agent.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("backup")
class ServiceHintsTest {
  @Test
  void aUnitNamesSystemd() {
    assertThat(new ServiceHints(Map.of()).readLog()).endsWith(": journalctl -u fireweed-agent");
  }

  @Test
  void aPodNamesItself() {
    ServiceHints hints =
        new ServiceHints(
            Map.of(
                "KUBERNETES_SERVICE_HOST",
                "api",
                "POD_NAME",
                "agent-x",
                "POD_NAMESPACE",
                "backup"));

    assertThat(hints.readLog()).endsWith(": kubectl logs -n backup agent-x");
    assertThat(hints.restart()).endsWith(": kubectl delete pod -n backup agent-x");
  }
}
