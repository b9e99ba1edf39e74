package io.fireweed.it.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.RealEtcd;
import io.fireweed.it.backup.RunningAgent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tenants share an etcd as with Kamaji: each has a prefix, a user and a role.
@Tag("backup")
@Tag("release")
class TenantsIT {
  private static final String ROOT = "root:secret";

  @TempDir Path root;
  private RealEtcd etcd;

  @Test
  void oneTenantGoesBackInTimeWhileTheOtherKeepsItsWrites() throws IOException {
    FleetMachine machine = new FleetMachine(root, "");
    try (RealEtcd member =
        RealEtcd.start(FleetMachine.etcd(), root.resolve("m"), "--bcrypt-cost=4")) {
      etcd = member;
      for (String words : List.of("user add " + ROOT, "user grant-role root root", "auth enable")) {
        etcd.etcdctl(words.split(" ")).requireSuccess();
      }
      List<String> tenants = List.of("tenant-a", "tenant-ab");
      for (String tenant : tenants) {
        as(ROOT, "user add " + tenant + ":secret");
        as(ROOT, "role add " + tenant);
        as(ROOT, "role grant-permission %s readwrite /%<s/ --prefix".formatted(tenant));
        as(ROOT, "user grant-role %s %<s".formatted(tenant));
      }
      Files.writeString(
          machine.folder().resolve("shared.yaml"),
          "endpoints: %s\nuser: %s\n".formatted(etcd.clientUrl(), ROOT));
      try (RunningAgent agent = machine.startAgent()) {
        machine.awaitStored(agent, "shared", 1);
        tenants.forEach(tenant -> change(tenant, "put %s/changed old", "put %s/deleted old"));
        String good = keysOf("tenant-a");
        tenants.forEach(
            tenant -> change(tenant, "put %s/changed new", "del %s/deleted", "put %s/added new"));
        String neighbour = keysOf("tenant-ab");
        machine.awaitStored(agent, "shared", 11);

        List<String> commands = FleetMachine.commandsOf("Many tenants in one etcd");
        assertThat(machine.fireweed(commands.getFirst()).requireSuccess().out())
            .contains("/tenant-a/")
            .doesNotContain("tenant-ab");
        machine.fireweed(commands.get(1).replace("$REV", "5")).requireSuccess();
        assertThat(keysOf("tenant-a")).isNotEqualTo(good);
        machine
            .fireweed(commands.get(2).replace("$REV", "5") + " --undo-file " + root.resolve("undo"))
            .requireSuccess();
        assertThat(keysOf("tenant-a")).isEqualTo(good);
        assertThat(keysOf("tenant-ab")).isEqualTo(neighbour);

        machine.awaitStored(agent, "shared", 12);
        Path file = root.resolve("tenant-a.db");
        machine.fireweed(commands.get(3).replace("tenant-a.db", file.toString())).requireSuccess();
        assertThat(machine.fireweed("ls " + file).requireSuccess().out())
            .contains("/tenant-a/registry/deleted")
            .doesNotContain("tenant-ab");
      }
    }
  }

  private void change(String tenant, String... commands) {
    for (String command : commands) {
      as(tenant + ":secret", command.formatted("/" + tenant + "/registry"));
    }
  }

  private String keysOf(String tenant) {
    return as(tenant + ":secret", "get --prefix /" + tenant + "/");
  }

  private String as(String user, String words) {
    return etcd.etcdctl((words + " --user " + user).split(" ")).requireSuccess().out();
  }
}
