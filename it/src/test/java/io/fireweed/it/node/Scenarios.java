package io.fireweed.it.node;

import io.fireweed.format.disk.LocalDisk;
import io.fireweed.it.cluster.Kind;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// Gives each test three machines on which nothing runs yet.
abstract class Scenarios {
  Site site;
  Box m1;
  Box m2;
  Box m3;

  @BeforeEach
  void onLoopback(@TempDir Path folder) throws IOException {
    on(
        new Site(
            folder,
            Kind.valueOf(System.getProperty("node.members", "GO_3_4")),
            Site.Form.LOOPBACK));
  }

  void on(Site chosen) throws IOException {
    site = chosen;
    m1 = site.add("m1");
    m2 = site.add("m2");
    m3 = site.add("m3");
  }

  /// Goes on with new machines.
  void anew() throws IOException {
    site.close();
    new LocalDisk().deleteTree(site.folder);
    on(new Site(site.folder, site.kind, site.form));
  }

  /// Leaves `m1` running alone, with writes that the backups lack.
  void loseAllButTheFirst() throws IOException {
    site.begin();
    site.write("newer");
    site.lose(m2, m3);
  }

  @AfterEach
  void end() throws IOException {
    if (site != null) {
      site.close();
    }
  }
}
