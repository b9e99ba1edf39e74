package io.fireweed.it.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ProgramRun;
import io.fireweed.it.machines.MachineRoom;
import io.fireweed.it.machines.SystemdMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// `docs/ansible.md` as typed.
@Tag("rollout")
@Tag("release")
@Isolated
class AnsibleIT {
  private static final String VAULT = "--vault-password-file vault-password";
  private static final String PROCESSES = "systemctl show -p InvocationID etcd fireweed-agent";
  private static final String WIPE_DISK = "systemctl stop etcd; rm -rf /var/lib/etcd/*";

  /// The exit code of `ansible-playbook` when a task has failed.
  private static final int FAILED = 2;

  @Test
  @Tag("soak")
  void thePlaybooksPassTheStrictestLint(@TempDir Path folder) throws IOException {
    Controller.assume(folder, "ansible-lint")
        .run("cd fireweed; ansible-lint --offline --strict --profile production *.yml roles/*")
        .requireSuccess();
  }

  @Test
  void thePlaybooksSetUpAClusterAndBringItBack(@TempDir Path folder) throws IOException {
    Controller controller = Controller.assume(folder.resolve("controller"), "ansible-playbook");
    try (MachineRoom room = new MachineRoom(folder.resolve("machines"))) {
      DebianCluster cluster = DebianCluster.start(room);
      controller.writeInventory(cluster);
      Story story = new Story(controller, cluster);
      story.setUp();
      story.aSecondRunChangesNothing();
      story.aHealthyClusterIsLeftAlone();
      story.theKeyIsChanged();
      story.allDisksAreWiped();
      story.aMachineIsLostOnlyIfTheOperatorSaysSo();
      story.theRoleFailsUnlessDoctorSaysReady();
    }
  }

  private record Story(Controller controller, DebianCluster cluster) {
    void setUp() {
      assertThat(controller.play("Set up").requireSuccess().out())
          .contains("verdict  ready")
          .doesNotContain("set fireweed_member");

      assertThat(controller.run("stat -c %a recovery-kit.txt").out()).isEqualTo("600\n");
      requireNoKit(cluster.machines());
      assertThat(
              cluster.runOnAll(
                  "grep -z ^AWS /proc/$(systemctl show -P MainPID fireweed-agent)/environ"))
          .containsOnly("AWS_SECRET_ACCESS_KEY=" + Controller.PASSWORD + "\0");
      controller
          .run("echo word >vault-password; ansible-vault encrypt recovery-kit.txt " + VAULT)
          .requireSuccess();
    }

    void aSecondRunChangesNothing() {
      String state = PROCESSES + "; stat -c %y /etc/fireweed/* /etc/default/fireweed";
      List<String> before = cluster.runOnAll(state);

      ProgramRun second =
          controller.play("Set up", VAULT, "-e etcd_member_name=etcd1").requireSuccess();

      assertThat(second.out().lines().filter(line -> line.contains(" changed=0 "))).hasSize(3);
      assertThat(second.out()).contains("set fireweed_member: m2");
      assertThat(cluster.runOnAll(state)).isEqualTo(before);
    }

    void aHealthyClusterIsLeftAlone() {
      List<String> before = cluster.runOnAll(PROCESSES);
      controller.run("echo '# another cluster' >other.txt").requireSuccess();

      assertThat(controller.play("Recover", "-e fireweed_kit=other.txt").requireExit(FAILED).out())
          .contains("has other keys");
      assertThat(controller.play("Recover", VAULT).requireExit(FAILED).out())
          .contains("quorum", "exit code 4");

      assertThat(cluster.runOnAll(PROCESSES)).isEqualTo(before);
      requireNoKit(cluster.machines());
    }

    /// The rest of the story has only the new kit.
    void theKeyIsChanged() throws IOException {
      SystemdMachine first = cluster.machines().getFirst();
      Path kit = controller.folder().resolve("recovery-kit.txt");
      controller.run("ansible-vault decrypt recovery-kit.txt " + VAULT).requireSuccess();
      String rekey =
          "fireweed rekey -i - --output /run/new-kit.txt >/dev/null <<'END'\n"
              + Files.readString(kit)
              + "END\ncat /run/new-kit.txt; rm /run/new-kit.txt";
      Files.writeString(kit, first.attempt(rekey).requireSuccess().out());
      controller.run("ansible-vault encrypt recovery-kit.txt " + VAULT).requireSuccess();

      assertThat(controller.play("Set up", VAULT).requireSuccess().out())
          .contains("verdict  ready");

      first.await("fireweed status | grep 'all machines have switched'");
      requireNoKit(cluster.machines());
    }

    /// The system disks go too, with the certificates, the settings and Fireweed.
    void allDisksAreWiped() {
      String saved = cluster.writeAndAwaitBackup("/orders");
      cluster.machines().forEach(SystemdMachine::destroy);
      List.of("1", "2", "3").forEach(n -> cluster.room().call("etcd-cluster", "blank", n));

      String variables =
          "-e '{fireweed_environment: {KEY: rotated}, fireweed_recover_flags: [--cluster, etcd]}'";

      assertThat(controller.play("Recover", VAULT, variables).requireSuccess().out())
          .contains("starting m1", "starting m2", "starting m3", "clients may come in");

      assertThat(cluster.machines()).map(DebianCluster::contents).containsOnly(saved);
      requireNoKit(cluster.machines());
      cluster.runOnAll("systemctl is-active fireweed-agent; grep rotated /etc/default/fireweed");
      cluster.machines().getFirst().await("fireweed doctor -c /etc/fireweed/fireweed.yaml");
    }

    void aMachineIsLostOnlyIfTheOperatorSaysSo() {
      String saved = cluster.writeAndAwaitBackup("/invoices");
      List<SystemdMachine> survivors = cluster.machines().subList(0, 2);
      cluster.machines().getLast().destroy();
      SystemdMachine.runOnAll(survivors, WIPE_DISK);

      assertThat(controller.play("Recover", VAULT).out())
          .contains("was not started", "-e fireweed_lost=m3 ")
          .doesNotContain("Bring the recovery kit");
      assertThat(controller.play("Recover", VAULT, "-e fireweed_without=m2").out())
          .contains("-e fireweed_without=m2,m3");
      theControllerIsLost(survivors);
      controller.play("Recover without a machine", VAULT).requireSuccess();

      assertThat(survivors).map(DebianCluster::contents).containsOnly(saved);
      requireNoKit(survivors);
    }

    /// Both machines wait for m3. The first is left waiting, for the next run to take over.
    private void theControllerIsLost(List<SystemdMachine> survivors) {
      controller.playUntil("Wait for the recovery", "Recover", VAULT, "--limit m1,m2");
      survivors.forEach(one -> one.await("journalctl -t fireweed-playbook | grep 'waiting.*m3'"));

      survivors.getLast().run("systemctl kill -s KILL fireweed-playbook");

      survivors.getLast().await("test -s /run/fireweed-playbook/status");
      requireNoKit(List.of(survivors.getLast()));
      survivors.getFirst().run("systemctl is-active fireweed-playbook");
    }

    void theRoleFailsUnlessDoctorSaysReady() {
      cluster
          .machines()
          .getFirst()
          .run("sed -i 's|data-dir: .*|data-dir: /srv/typo|' /etc/fireweed/fireweed.yaml");

      assertThat(controller.play("Set up", VAULT, "--limit m1").requireExit(FAILED).out())
          .contains("Require that doctor says ready", "/srv/typo");
    }

    private static void requireNoKit(List<SystemdMachine> machines) {
      assertThat(
              SystemdMachine.runOnAll(
                  machines,
                  """
                  grep -rlsF -D skip AGE-SECRET-KEY-1 /etc /home /root /run /tmp /mnt /var/{tmp,log,lib/fireweed} || :
                  journalctl | grep -e AGE-SECRET-KEY- -e FIREWEED-LINK-KEY- -e hush-hush || :
                  """))
          .containsOnly("");
    }
  }
}
