package io.fireweed.it.kubeadm;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.it.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("kubeadm")
@Tag("gate")
class MonitoringManifestsTest {
  private static final Path MANIFESTS = Checkout.root().resolve("packaging/kubernetes");

  @Test
  void theRulesAreThoseOfThePackages() throws IOException {
    String rules = Files.readString(Checkout.root().resolve("packaging/monitoring/alerts.yaml"));

    assertThat(
            Files.readString(MANIFESTS.resolve("monitoring/prometheusrule.yaml"))
                .replace("\n  ", "\n"))
        .endsWith("spec:\n" + rules.substring(rules.indexOf("groups:")));
  }
}
