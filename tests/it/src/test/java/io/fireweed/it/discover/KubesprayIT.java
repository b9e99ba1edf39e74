package io.fireweed.it.discover;

import static io.fireweed.it.discover.KubesprayMachine.AS_ADMIN;
import static io.fireweed.it.discover.KubesprayMachine.ETCD_SSL;
import static io.fireweed.it.discover.KubesprayMachine.KEYS;
import static io.fireweed.it.discover.KubesprayMachine.KUBECTL;
import static io.fireweed.it.discover.KubesprayMachine.SSL;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.it.Page;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The keys of an API server whose etcd is not kubeadm's are saved, and bring its Secrets back.
@Tag("operation")
@Tag("release")
class KubesprayIT {
  private static final String CONFIGURATION = "/etc/fireweed/fireweed.yaml";
  private static final String DISCOVER = "fireweed init /mnt/backup/etcd --discover";
  private static final String INIT = DISCOVER + " --output recovery-kit.txt";
  private static final String KIT = " --identity recovery-kit.txt";
  private static final String LATEST = " /mnt/backup/etcd@latest";
  private static final String DOCTOR = "fireweed doctor -c " + CONFIGURATION + KIT;
  private static final String DRILL = "fireweed drill --etcd etcd" + LATEST + KIT;
  private static final String KEY_MISSING = Code.API_SERVER_KEY_MISSING.tag();

  @TempDir Path folder;
  @AutoClose private IsolatedMachine machine;
  private KubesprayMachine kubespray;

  @BeforeEach
  void boot() throws IOException {
    machine = new IsolatedMachine(folder, KubesprayMachine.etcd());
    kubespray = new KubesprayMachine(machine);
    kubespray.installEtcd(folder);
  }

  @Test
  void aSecretIsReadAgainFromNothingButTheKitAndTheRepository() throws IOException {
    startKubernetesWithASecret();
    machine.run(AS_ADMIN + "create serviceaccount shop");
    String token = machine.run(AS_ADMIN + "create token shop --duration 24h").out().strip();
    assertThat(machine.run(INIT + " --enable").err())
        .contains("verdict  ready")
        .doesNotContain("files-not-saved", "no API server");
    requireReadyAndProven();

    machine.run("systemctl stop kubelet; systemctl stop etcd; rm -r /var/lib/* /run/etcd.sh");
    for (String lost : List.of("kubernetes", "ssl", "systemd", "fireweed", "etcd.env")) {
      new LocalDisk().deleteTree(machine.file("/etc/" + lost));
    }
    machine.write("/etc/machine-id", "second\n");
    for (String heading : List.of("Prepare reinstalled machines", "Recover on the same machines")) {
      machine.run(
          "export FIREWEED_IDENTITY=recovery-kit.txt NAME=etcd1\n"
              + "REPO=$(sed -n 's/^# Repository: //p' recovery-kit.txt)\n"
              + commandsOfRunbook(heading));
    }
    machine.run("fireweed node wait --all" + KIT);
    assertThat(machine.file(KEYS)).isNotEmptyFile();
    kubespray.startKubelet();

    String reading = "get secret db -o 'go-template={{.data.password | base64decode}}'";
    assertThat(machine.run(AS_ADMIN + reading).out()).isEqualTo("open-sesame");
    String asShop =
        "--kubeconfig /dev/null --server https://10.9.0.1:6443 --certificate-authority %s/ca.crt --token %s "
            .formatted(SSL, token);
    assertThat(machine.run(KUBECTL + asShop + reading).out()).isEqualTo("open-sesame");
  }

  @Test
  @Tag("soak")
  void theAgentSavesLaterKeysAndInitNamesTheOtherFiles() throws IOException {
    machine.run(INIT);
    startKubernetesWithASecret();
    machine.run("touch /run/agent.log; fireweed run >>/run/agent.log 2>&1 </dev/null &");

    awaitInAgentsLog("files beside the data");
    machine.run("fireweed backup");
    requireReadyAndProven();
    String lines =
        machine
            .attempt(DISCOVER + KIT)
            .err()
            .lines()
            .filter(line -> line.matches(" +- /.*"))
            .collect(Collectors.joining("\n", "files:\n", "\n"));
    assertThat(lines).contains("- " + SSL + "\n").doesNotContain("/pki");
    machine.write(CONFIGURATION, configuration().replace("files:\n", lines));

    Eventually.within(
        Duration.ofMinutes(3),
        () -> machine.run("cat /run/agent.log").out(),
        () -> machine.attempt("fireweed files ls" + LATEST + KIT).out().contains("sa.key"));
    assertThat(machine.run(DISCOVER + KIT).err()).doesNotContain("files-not-saved");
    assertThat(machine.run("fireweed files ls" + LATEST + KIT).out()).contains(KEYS, "sa.key");
    requireReadyAndProven();
  }

  @Test
  @Tag("soak")
  void anApiServerOnAnotherMachineIsSavedByThePrintedConfiguration() throws IOException {
    startKubernetesWithASecret();
    machine.run(
        """
        systemctl stop kubelet
        cp -a /etc /mnt/other; echo other >/mnt/other/machine-id; mkdir /mnt/state
        rm -r /etc/kubernetes /mnt/other/etcd.env /mnt/other/systemd
        """);

    String advice = machine.attempt(INIT).requireExit(3).err();
    assertThat(advice).contains("no API server runs here").doesNotContain("LINK-KEY");
    List<String> blocks = List.of(advice.substring(advice.indexOf("repository: ")).split("\n\n"));
    machine.write(
        "/mnt/other/fireweed/fireweed.yaml", blocks.getFirst().replace("HOST", "node1") + "\n");
    machine.write("there.sh", blocks.get(2) + "\nfireweed backup\n");
    machine.run(
        "unshare --mount sh -ec 'mount --bind /mnt/other /etc; mount --bind /mnt/state /var/lib; ."
            + " ./there.sh'");

    machine.run("fireweed files restore" + LATEST + " --machine other --root saved" + KIT);
    machine.run("cmp saved" + KEYS + " /mnt/other/kubernetes/ssl/secrets_encryption.yaml");
    assertThat(machine.file("saved" + SSL + "/sa.key")).isNotEmptyFile();
    assertThat(machine.file("saved" + ETCD_SSL + "/node-node1-key.pem")).isNotEmptyFile();
    requireReadyAndProven();

    assertThat(
            machine.run("rm " + CONFIGURATION + "; " + DISCOVER + KIT + " --keys-elsewhere").err())
        .doesNotContain("no API server");
    assertThat(configuration()).contains("\n  api-server-keys: elsewhere\n");
  }

  /// A shell under the name of the API server has its command line, and costs less.
  @Test
  void theFilesOfAServiceInAContainerAreListedByThePathsOfTheMachine() throws IOException {
    machine.write("/var/lib/volume/keys.yaml", "the keys");
    machine.write("/var/lib/foreign/keys.yaml", "the keys of another cluster");
    machine.write("/etc/systemd/system/apiserver.service", "[Service]\n");
    machine.run("cp /bin/sh /run/bin/kube-apiserver; mkdir /mnt/inside; mkfifo /run/never");
    String service =
        """
        exec unshare --mount sh -ec 'mount --bind /var/lib/%s /mnt/inside
          exec kube-apiserver -c "touch /run/%<s.up; read line </run/never" kube-apiserver \\
            --etcd-servers=%s --encryption-provider-config=/mnt/inside/keys.yaml'
        """;
    machine.write("/run/apiserver.sh", service.formatted("volume", "https://127.0.0.1:2379"));
    machine.write("/run/foreign.sh", service.formatted("foreign", "https://127.0.0.1:2383"));
    machine.run("systemctl start apiserver; systemctl start foreign");
    Eventually.within(
        Duration.ofMinutes(2),
        () -> machine.run("cat /run/apiserver.log /run/foreign.log").out(),
        () -> machine.attempt("ls /run/volume.up /run/foreign.up").exitCode() == 0);

    String preview = machine.run(INIT + " --dry-run").out();

    assertThat(preview)
        .contains("- /var/lib/volume/keys.yaml\n", "- /etc/systemd/system/apiserver.service\n")
        .doesNotContain("foreign", "inside");
    machine.write(CONFIGURATION, preview.substring(0, preview.indexOf("files:\n")));
    assertThat(machine.attempt("fireweed init --encrypt=false; " + DISCOVER).err())
        .contains("service-account key are not saved, because the repository is not encrypted");
  }

  private void startKubernetesWithASecret() throws IOException {
    kubespray.installKubernetes(folder);
    machine.run(AS_ADMIN + "create secret generic db --from-literal password=open-sesame");
  }

  private void requireReadyAndProven() {
    assertThat(machine.run(DOCTOR).out()).contains("verdict  ready").doesNotContain(KEY_MISSING);
    assertThat(machine.run(DRILL).out()).contains("PROVEN").doesNotContain("not checked");
  }

  private void awaitInAgentsLog(String text) {
    Eventually.within(
        Duration.ofMinutes(3),
        () -> machine.run("cat /run/agent.log").out(),
        () -> Files.readString(machine.file("/run/agent.log")).contains(text));
  }

  private static String commandsOfRunbook(String heading) throws IOException {
    return Page.of("docs/restore/runbook.md").steps().stream()
        .filter(step -> step.heading().equals(heading))
        .map(Page.Step::command)
        .distinct()
        .reduce((one, next) -> one + "\n" + next)
        .orElseThrow();
  }

  private String configuration() throws IOException {
    return Files.readString(machine.file(CONFIGURATION));
  }
}
