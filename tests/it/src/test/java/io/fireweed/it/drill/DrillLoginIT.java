package io.fireweed.it.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A drill reads back with the login of the configuration.
@Tag("restore")
@Tag("release")
class DrillLoginIT extends Scenarios {
  private static final String LOGIN = ", user: root, password: x";

  @Test
  void theConfiguredLoginReadsBack() {
    site.size = 1;
    site.etcdFlags = "--bcrypt-cost 4";
    site.clusterSettings = LOGIN;
    site.begin();
    m1.fireweed("drill @latest").ends(0, "PROVEN:");
    m1.etcdctl("role add root").requireSuccess();
    m1.addUser("root");
    m1.etcdctl("user grant-role root root").requireSuccess();
    m1.etcdctl("auth enable").requireSuccess();
    site.backup();
    Path file = site.folder.resolve("saved.db");
    m1.etcdctl("snapshot save " + file + " --user root:x").requireSuccess();

    m1.fireweed("drill @latest").ends(0, "PROVEN:");
    m1.fireweed("drill " + file).ends(0, "PROVEN:");
    assertThat(m1.fireweed("drill " + file + " --user root:wrong").exitCode()).isEqualTo(4);

    // A backup may be older than the password.
    site.clusterSettings = ", user: root, password: newer";
    Call refused = m1.fireweed("drill @latest").ends(0, "PROVEN ON FILES", "refuses");
    site.clusterSettings = "";
    Call without = m1.fireweed("drill @latest").ends(0, "PROVEN ON FILES", "password-file");
    site.clusterSettings = LOGIN;
    assertThat(refused.text() + without.text()).doesNotContain("--user", "newer");
  }
}
