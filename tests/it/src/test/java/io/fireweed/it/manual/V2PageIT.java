package io.fireweed.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.cli.fireweed.Fireweed;
import io.fireweed.fixtures.CrashedCluster;
import io.fireweed.it.Page;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The page about the keys of the v2 store.
@Tag("manual")
@Tag("release")
class V2PageIT {
  private final Page page = Page.of("docs/reference/v2.md");
  private final Path folder;
  private final Operator operator;

  V2PageIT(@TempDir Path folder) throws IOException {
    this.folder = folder;
    this.operator = new Operator(folder);
    Path left = CrashedCluster.unpack("v2-store", folder);
    for (String member : List.of("m1", "m2", "m3")) {
      Files.move(left.resolve(member), folder.resolve(member + ".etcd"));
    }
  }

  @AfterEach
  void endMembers() {
    operator.close();
  }

  @Test
  void twoCommandsMakeAClusterOfOurs() throws Exception {
    assertThat(operator.follow(page, "From v2 keys to a v3 cluster"))
        .contains("read back and equal");
    operator.configure(1, "m1=http://10.0.0.1:2380");
    operator.type("mv restored/m1* $DATA");
    operator.type("systemctl start etcd");

    assertThat(operator.type("etcdctl get '' --prefix"))
        .contains("/old/last\nwritten-last", "/old/locks/a", "only-v3");
  }

  @Test
  void theTreeIsReadWithTheFieldsThatAreListed() throws Exception {
    operator.assumeInstalled("jq");
    List<List<String>> fields = page.table("| JSON of |");

    assertThat(operator.follow(page, "List, get and export"))
        .contains("/locks/b = 2", "/app/_hidden");
    assertThat(operator.type("jq -r '.nodes | add | keys[]' tree.json").lines())
        .containsExactlyInAnyOrderElementsOf(Page.code(fields.get(0).get(1)));
    assertThat(operator.type("jq -r 'del(.nodes) | keys[]' tree.json").lines())
        .containsExactlyInAnyOrderElementsOf(Page.code(fields.get(1).get(1)));
  }

  @Test
  void onlyEtcdutlTakesV3KeysUnasked() throws Exception {
    operator.follow(page, "The old backup command");

    assertThat(v3Keys("with-v3.etcd")).contains("\"keys\":2");
    assertThat(v3Keys("v2-only.etcd")).contains("\"keys\":0");
  }

  private String v3Keys(String backup) {
    return Samples.printed(
        Fireweed.program(),
        "verify",
        "-w",
        "json",
        folder.resolve(backup + "/member/snap/db").toString());
  }
}
