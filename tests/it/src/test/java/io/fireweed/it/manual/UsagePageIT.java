package io.fireweed.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.fixtures.Unencrypted;
import io.fireweed.it.Page;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The page of `fireweed usage`.
@Tag("undo")
@Tag("release")
class UsagePageIT {
  @TempDir Path folder;

  @Test
  void theCommandsNameThePrefixTheNamespaceAndTheKind() throws Exception {
    Page page = Page.of("docs/backup/usage.md");
    try (RealEtcd etcd =
            RealEtcd.start(EtcdPrograms.assumeAny().getFirst(), folder.resolve("etcd"));
        Operator operator = new Operator(folder)) {
      etcd.etcdctl("put", "/registry/events/shop/a", "failed").requireSuccess();
      operator.addresses().keep(etcd.clientUrl());
      Files.writeString(
          folder.resolve("backup.yaml"),
          "repository: backups\nmachine-id: a\ncluster: {name: prod, endpoints: ['%s']}\nbackup: {same-disk: accept, work-dir: state}\n"
                  .formatted(etcd.clientUrl())
              + Unencrypted.SETTING);
      operator.type("fireweed backup -c backup.yaml");
      operator.type("export REPO=file:" + folder.resolve("backups"));
      assertThat(operator.follow(page, "Name the cause")).contains("  /registry/events/shop/\n");
      assertThat(operator.follow(page, "Choose the period and the groups"))
          .contains("  shop\n", "  events\n", "  /registry/events/\n");
    }
  }
}
