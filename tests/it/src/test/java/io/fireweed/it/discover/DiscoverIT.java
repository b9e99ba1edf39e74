package io.fireweed.it.discover;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Keys;
import io.fireweed.fixtures.Authority;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.KubeadmManifests;
import io.fireweed.fixtures.PrintedHint;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.it.Checkout;
import io.fireweed.it.Page;
import io.fireweed.recovery.kubeadm.StaticPods;
import io.fireweed.recovery.kubeadm.Units;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each layout around a real etcd, and each refusal with the flag that settles it.
@Tag("operation")
@Tag("release")
class DiscoverIT {
  private static final String CONFIGURATION = "/etc/fireweed/fireweed.yaml";
  private static final String DISCOVER = "fireweed init /mnt/backup/etcd --discover";
  private static final String INIT = DISCOVER + " --output recovery-kit.txt";
  private static final String KIT = " --identity recovery-kit.txt";
  private static final String URL = "https://127.0.0.1:2379";

  @TempDir Path folder;
  @AutoClose private IsolatedMachine machine;
  private Authority authority;

  private void boot(String release) throws IOException {
    machine = new IsolatedMachine(folder, EtcdPrograms.assume(release));
    authority = Authority.create(folder, "ca");
  }

  @Test
  void debiansEtcdIsSetUpOnceAndComesBackOnABlankMachineAsTheKitSays() throws IOException {
    boot("3.4");
    machine.write("/etc/default/etcd", "ETCD_NAME=\"m1\"\nETCD_DATA_DIR=/var/lib/etcd/default\n");
    machine.write(
        CONFIGURATION,
        Files.readString(Checkout.root().resolve("packaging/systemd/fireweed.yaml")));
    machine.startUnit("etcd", ". /etc/default/etcd\nexec etcd");
    machine.run("etcdctl put greeting hello");
    List<Page.Step> steps =
        Page.of("docs/backup/setup.md").steps().stream()
            .filter(step -> step.heading().equals("Set up with one command"))
            .toList();
    String first = steps.getFirst().command();

    String before = files();
    String preview = machine.run(first + " --dry-run").out();
    assertThat(files()).isEqualTo(before);
    assertThat(machine.run(first).err())
        .contains("the identity opens", "every moment of 7 days takes about", "verdict  ready")
        .doesNotContain("AGE-SECRET", "LINK-KEY");
    String written = configuration();
    assertThat(written)
        .startsWith(preview)
        .contains("start: systemctl start etcd\n", "keep: {within: 7d")
        .doesNotContain("AGE-SECRET");
    assertThat(machine.run("stat -c %a " + CONFIGURATION).out()).isEqualTo("600\n");
    assertThat(machine.file("/run/fireweed-agent.enabled")).exists();

    assertThat(machine.run(first + " -w json").out().replace("file:", ""))
        .hasLineCount(1)
        .contains("\"changed\":false", "\"verdict\":\"ready\"", steps.getLast().command());
    refuses("fireweed init /mnt/other --discover", 4, "another repository");
    assertThat(configuration()).isEqualTo(written);

    machine.run("systemctl stop etcd");
    for (String lost :
        List.of("/var/lib/etcd", "/var/lib/fireweed", "/etc/fireweed", "/etc/default")) {
      new LocalDisk().deleteTree(machine.file(lost));
    }
    machine.run(inKit("files restore").replace("NAME", "m1"));
    assertThat(machine.run(inKit("node recover")).out())
        .contains("systemctl enable --now fireweed-agent");
    machine.run(inKit("node wait"));
    assertThat(machine.run("etcdctl get greeting").out()).contains("hello");
  }

  @Test
  void kubesprayIsReachedWithItsAdminCertificateAndTheKeysForWritingAreEnough() throws IOException {
    boot("3.5");
    String ssl = "/etc/ssl/etcd/ssl/";
    machine.install(authority, ssl + "ca.pem");
    for (String name : List.of("member-node1", "admin-node1")) {
      machine.install(authority.issue(name), ssl + name + ".pem", ssl + name + "-key.pem");
    }
    machine.write("/etc/systemd/system/etcd.service", "[Service]\n");
    machine.write(
        "/etc/etcd.env",
        """
        ETCD_NAME=etcd1
        ETCD_DATA_DIR=/var/lib/etcd
        ETCD_ADVERTISE_CLIENT_URLS=%1$s
        ETCD_LISTEN_CLIENT_URLS=%1$s
        ETCD_CLIENT_CERT_AUTH=true
        ETCD_TRUSTED_CA_FILE=%2$sca.pem
        ETCD_CERT_FILE=%2$smember-node1.pem
        ETCD_KEY_FILE=%2$smember-node1-key.pem
        ETCDCTL_CERT=%2$sadmin-node1.pem
        ETCDCTL_KEY=%2$sadmin-node1-key.pem
        """
            .formatted(URL, ssl));
    machine.startUnit("etcd", ". /etc/etcd.env\nexec etcd");
    machine.startUnit(
        "etcd-events",
        "exec etcd --data-dir /var/lib/etcd-events --initial-cluster-token events --listen-peer-urls http://127.0.0.1:2382"
            + at("http://127.0.0.1:2383"));
    String chosen = " --data-dir /var/lib/etcd";

    refuses(INIT, 4, "/var/lib/etcd-events", "--data-dir");
    refuses(
        INIT
            + chosen
            + " --endpoints http://127.0.0.1:2383,https://127.0.0.1:2383,https://127.0.0.1:1",
        6,
        "another etcd",
        "--endpoints");
    machine.run(INIT + chosen + " --cluster prod");
    String written = configuration();
    assertThat(written)
        .contains(
            "name: etcd1",
            "cert: " + ssl + "admin-node1.pem",
            "- /etc/etcd.env",
            "- /etc/systemd/system/etcd.service",
            "- " + ssl + "member-node1-key.pem");

    machine.run("rm " + CONFIGURATION + "; grep '^#>' recovery-kit.txt >keys");
    refuses(DISCOVER + chosen, 4, "--identity");
    assertThat(machine.run(DISCOVER + chosen + " --identity keys --cluster mistyped").err())
        .contains("already called prod")
        .doesNotContain("--identity keys");
    assertThat(configuration()).isEqualTo(written);
  }

  @Test
  void aFileFromWindowsIsReadAndEachMissingCredentialIsAskedFor() throws IOException {
    boot("3.5");
    refuses(INIT, 5, "no running etcd");
    Authority clients = Authority.create(folder, "clients");
    machine.install(authority, "ca.crt");
    machine.install(clients, "/etc/etcd/clients.pem");
    machine.install(
        authority.issueToServer(Authority.KeyForm.EC_PKCS8),
        "/etc/etcd/server.pem",
        "/etc/etcd/server.key");
    machine.install(clients.issueToClient("backup"), "backup.pem", "backup.key");
    machine.write(
        "/etc/etcd/etcd.yml",
        """
        \uFEFFname: "m1"  # the first
        data-dir: '/var/lib/my etcd'
        wal-dir: /var/lib/log
        listen-client-urls: %1$s
        advertise-client-urls: %1$s
        client-transport-security:
          # cert-file: /etc/etcd/old.pem
          cert-file: /etc/etcd/server.pem
          key-file: "/etc/etcd/server.key"
          trusted-ca-file: /etc/etcd/clients.pem
          client-cert-auth: true
        """
            .formatted(URL)
            .replace("\n", "\r\n"));
    machine.startUnit("dcs", "exec etcd --config-file /etc/etcd/etcd.yml");
    String tls = " --cacert ca.crt --cert backup.pem --key backup.key";
    for (String words : List.of("user add root:open-sesame", "auth enable")) {
      machine.run("etcdctl --endpoints " + URL + tls + " " + words);
    }
    String login = " --user root --password-file password";

    refuses(INIT, 4, Code.CERTIFICATE_UNUSABLE.tag(), "--cacert FILE");
    refuses(INIT + " --cacert ca.crt", 4, "server.pem", "--cert FILE --key FILE");
    refuses(INIT + tls, 4, Code.LOGIN_REFUSED.tag(), "--password-file FILE");
    machine.write("password", "wrong");
    refuses(INIT + tls + login, 4, Code.LOGIN_REFUSED.tag(), "does not let root");
    machine.write("password", "\uFEFFopen-sesame\r\n");
    assertThat(machine.run(INIT + tls + login).err()).contains("verdict  ready");
    assertThat(configuration())
        .contains(
            "data-dir: /var/lib/my etcd",
            "wal-dir: /var/lib/log",
            "systemctl stop dcs",
            "- /etc/etcd/etcd.yml")
        .doesNotContain("open-sesame");
  }

  @Test
  void aLearnerThatAcceptsNoLoginIsNotBlamedOnThePassword() throws IOException {
    boot("3.5");
    String peer = "http://127.0.0.1:2382";
    machine.startUnit("etcd", "exec etcd --data-dir /var/lib/etcd");
    machine.run("etcdctl member add m2 --learner --peer-urls " + peer + " | grep ^ETCD_ >/run/m2");
    machine.startUnit(
        "learner",
        ". /run/m2\nexec etcd --data-dir /var/lib/learner --listen-peer-urls "
            + peer
            + at("http://127.0.0.1:2383"));
    machine.run("etcdctl user add root:open-sesame && etcdctl auth enable");
    machine.write("password", "open-sesame");

    refuses(
        INIT + " --data-dir /var/lib/learner --user root --password-file password",
        6,
        "still a learner",
        "copy a voter's configuration");
  }

  @ParameterizedTest
  @ValueSource(strings = {"k3s", "rke2"})
  void k3sAndRke2GetBackupsUndoAndASnapshotWithTheirToken(String program) throws IOException {
    boot("3.5");
    String server = "/var/lib/rancher/" + program + "/server/";
    String tls = server + "tls/etcd/";
    machine.write(server + "token", "the token");
    machine.install(authority, tls + "server-ca.crt");
    for (String name : List.of("server-client", "client")) {
      machine.install(authority.issue(name), tls + name + ".crt", tls + name + ".key");
    }
    String config = server + "db/etcd/config";
    String unit = "/etc/systemd/system/k3s.service";
    machine.write(
        config,
        """
        advertise-client-urls: %1$s
        client-transport-security:
          cert-file: %2$sserver-client.crt
          client-cert-auth: true
          key-file: %2$sserver-client.key
          trusted-ca-file: %2$sserver-ca.crt
        data-dir: %3$sdb/etcd
        listen-client-http-urls: https://127.0.0.1:2382
        listen-client-urls: %1$s
        name: node1-5f3a9c1e
        """
            .formatted(URL, tls, server));
    machine.run("cp $(command -v etcd) /run/bin/k3s-server");
    machine.startUnit(
        program,
        "exec " + (program.equals("k3s") ? "k3s-server" : "etcd") + " --config-file=" + config);
    if (program.equals("k3s")) {
      machine.write("words", "k3s server\0");
      machine.write(unit + ".env", "K3S_NODE_NAME=node1\n");
      machine.write(
          unit, "[Service]\nEnvironmentFile=-" + unit + ".env\nExecStart=/bin/k3s server\n");
      machine.run("mount --bind words /proc/$(cat /run/k3s.pid)/cmdline");
    }
    String etcdctl =
        "etcdctl --endpoints %s --cacert %sserver-ca.crt --cert %<sclient.crt --key %<sclient.key "
            .formatted(URL, tls);
    machine.run(etcdctl + "put /shop/a hello");
    machine.run(etcdctl + "put /registry/namespaces/kube-system x");
    machine.run(etcdctl + "put /bootstrap/0123456789ab x");

    ProgramRun init = machine.run(INIT + " -w json");
    assertThat(init.out()).contains("backup-only", "\"cluster\":\"" + program);
    assertThat(init.err()).doesNotContain("API server");
    assertThat(configuration())
        .contains("cert: " + tls + "client.crt", "member:\n  data-dir: " + server + "db/etcd\n")
        .doesNotContain("node1-5f3a9c1e");
    refuses("fireweed node recover", 2, "serves only maintenance");
    machine.run(etcdctl + "del /shop/a");
    machine.run("fireweed put-back /mnt/backup/etcd@latest --prefix /shop/ --confirm" + KIT);
    assertThat(machine.run(etcdctl + "get /shop/a").out()).contains("hello");
    machine.run("systemctl stop " + program);
    machine.run(inKit("extract"));
    machine.run("grep -q hello snapshot.db");
    machine.run(inKit("files restore").replace("ID", "first"));
    assertThat(machine.file("saved" + server + "token")).hasContent("the token");
    if (program.equals("k3s")) {
      assertThat(machine.file("saved" + unit)).content().contains("k3s server");
      assertThat(machine.file("saved" + unit + ".env")).content().contains("K3S_NODE_NAME");
    }
  }

  @Test
  void kubeadmsEtcdGetsTheConfigurationOfTheFlagKubeadmAndAGuard() throws IOException {
    boot("3.5");
    String pki = "/etc/kubernetes/pki/etcd/";
    machine.install(authority, pki + "ca.crt");
    for (String name : List.of("server", "peer", "healthcheck-client")) {
      machine.install(authority.issue(name), pki + name + ".crt", pki + name + ".key");
    }
    machine.write(
        "/etc/kubernetes/manifests/etcd.yaml",
        KubeadmManifests.etcd()
            .replace("10.0.0.1", "127.0.0.1")
            .replace("/srv/", "/var/lib/")
            .replace("3.6.5", "3.5.16"));
    for (String pod : List.of("kube-apiserver", "kube-controller-manager", "kube-scheduler")) {
      machine.write(
          "/etc/kubernetes/manifests/" + pod + ".yaml", KubeadmManifests.pod(pod, pod, 1));
    }
    machine.startUnit(
        "containerd",
        "exec etcd --name m1 --data-dir /var/lib/etcd --trusted-ca-file %sca.crt --cert-file %<sserver.crt --key-file %<sserver.key"
                .formatted(pki)
            + at(URL));

    assertThat(machine.run(INIT).err()).contains("as its manifest says", "--kubeadm --guard");
    String written = configuration();
    String link = "/etc/systemd/system/kubelet.service.wants/" + Units.GUARD;
    machine.run("rm " + link + " && fireweed init --kubeadm --guard=false && test ! -e " + link);
    machine.run(
        "rm " + CONFIGURATION + "; fireweed init /mnt/backup/etcd --kubeadm --enable" + KIT);
    assertThat(configuration()).isEqualTo(written).contains("kubeadm: /etc/kubernetes");
    assertThat(machine.file("/run/fireweed-agent.enabled")).exists();

    // The kubelet starts while etcd runs, at a boot, and on a blank disk.
    String guard = "sed -n 's/^ExecStart=//p' " + link + " | sh";
    Path manifest = machine.file("/etc/kubernetes/manifests/etcd.yaml");
    machine.run(guard);
    assertThat(manifest).content().doesNotContain(StaticPods.NEVER_FOUNDING);
    machine.run("systemctl stop containerd; " + guard);
    assertThat(manifest).content().contains(StaticPods.NEVER_FOUNDING);
    assertThat(machine.attempt("rm -r /var/lib/etcd/member; " + guard).exitCode()).isEqualTo(4);
    assertThat(manifest).doesNotExist();
  }

  @Test
  void anEtcdInAContainerOfAnotherServiceIsControlledOnlyAsTheOperatorSays() throws IOException {
    boot("3.5");
    machine.run("mkdir /var/lib/volume /var/lib/inside");
    machine.startUnit(
        "supervisor",
        "exec unshare --mount sh -ec 'mount --bind /var/lib/volume /var/lib/inside; exec etcd --data-dir /var/lib/inside'");
    machine.write("/run/supervisor.pid", "1");
    String commands = " --start 'echo ${UP}' --stop 'echo down'";
    String preview = INIT + " --dry-run --data-dir /var/lib/volume";

    refuses(INIT + commands, 4, "--data-dir");
    assertThat(machine.run(INIT + " --dry-run").out()).doesNotContain("member:");
    assertThat(machine.run(preview).out())
        .contains("member:\n  data-dir: /var/lib/volume\n")
        .doesNotContain("start:");
    assertThat(machine.run(preview + commands).out())
        .contains("data-dir: /var/lib/volume", "start: 'echo ${UP}'");
    assertThat(
            machine
                .run(
                    "AWS_SECRET_ACCESS_KEY=sesame fireweed init 's3://b/p?endpoint=http://127.0.0.1:1' --discover --dry-run -w json")
                .out())
        .contains("AWS_SECRET_ACCESS_KEY")
        .doesNotContain("sesame");
    assertThat(machine.run(INIT).err()).contains("in a container", "saved revision 1");
  }

  @Test
  void anEtcdInAnotherNetworkIsNotTakenForItsTwinAtOurAddress() throws IOException {
    boot("3.4");
    String everywhere = " --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls ";
    machine.startUnit(
        "published", "exec etcd --data-dir /var/lib/one" + everywhere + "http://10.9.0.1:2379");
    machine.startContainer(
        "other", 2, "etcd --data-dir /var/lib/two" + everywhere + "http://10.9.0.1:2379");
    machine.startContainer("closed", 3, "etcd --data-dir /var/lib/three");
    machine.awaitServing("other");
    machine.awaitServing("closed");
    machine.run("etcdctl put who published; etcdctl --endpoints 10.9.0.2:2379 put who other");

    refuses(INIT + " --data-dir /var/lib/three", 4, "another network namespace", "--endpoints");
    machine.run(INIT + " --data-dir /var/lib/two");
    assertThat(configuration()).contains("endpoints: http://10.9.0.2:2379\n");
    machine.run("systemctl stop other");
    machine.attempt("fireweed backup").requireExit(6);
    assertThat(machine.run("fireweed get /mnt/backup/etcd@latest who" + KIT).out())
        .contains("other");
  }

  @Test
  void membersThatAdvertiseEveryAddressAreReachedAtTheirPeerHosts() throws IOException {
    boot("3.4");
    String member =
        "etcd --name m%d --data-dir /var/lib/m%<d --listen-peer-urls http://0.0.0.0:2380"
            + " --initial-advertise-peer-urls http://10.9.0.%<d:2380 --initial-cluster"
            + " m1=http://10.9.0.1:2380,m2=http://10.9.0.2:2380,m3=http://10.9.0.3:2380"
            + at("http://0.0.0.0:2379");
    machine.startContainer("m2", 2, member.formatted(2));
    machine.startContainer("m3", 3, member.formatted(3));
    machine.startUnit("etcd", "exec " + member.formatted(1));
    machine.awaitServing("m2");
    machine.awaitServing("m3");

    assertThat(machine.run(INIT + " --data-dir /var/lib/m1").err())
        .contains("[m1, m2, m3] answer")
        .doesNotContain(Code.WRONG_SETTING.tag(), "0.0.0.0");
    assertThat(machine.run("cat /mnt/backup/etcd/etcd/first/head").out())
        .contains("endpoint http://10.9.0.2:2379 m2", "endpoint http://10.9.0.3:2379 m3");
  }

  @Test
  void theKeyIsChangedAsItsPageSays() throws IOException {
    boot("3.4");
    machine.startUnit("etcd", "exec etcd --data-dir /var/lib/etcd");
    machine.run(INIT);
    Page.Step step = Page.of("docs/backup/change-the-key.md").steps().getFirst();
    assertThat(step.heading()).isEqualTo("Make a new kit");

    machine.run(PrintedHint.in(machine.run(step.command()).out()).getFirst().text());
    machine.run("fireweed backup");

    assertThat(machine.run("fireweed status").out()).contains("all machines have switched");
    assertThat(machine.run("cat new-kit.txt").out())
        .contains("fireweed node recover --identity new-kit.txt", "fireweed files restore");
    machine.run("fireweed doctor --identity new-kit.txt");
  }

  @Test
  void aKitFromBeforeAChangeOfRecipientsGivesAWarning() throws IOException {
    boot("3.4");
    machine.startUnit("etcd", "exec etcd --data-dir /var/lib/etcd");
    machine.run(INIT);
    String rotate = "sed -i 's/age1[a-z0-9]*/" + Keys.newPair().recipient() + "/' ";
    machine.run("grep '^#>' recovery-kit.txt >keys; " + rotate + "keys " + CONFIGURATION);
    machine.run("fireweed backup");
    String again = "rm " + CONFIGURATION + "; " + DISCOVER;

    assertThat(machine.run(again + " --identity keys").err()).doesNotContain("other recipients");
    assertThat(machine.attempt(again + KIT).err())
        .contains("warning: " + Code.WRONG_SETTING.tag(), "other recipients")
        .contains("encryption.recipients");
  }

  @Test
  void ofSeveralFilesTheLastKitGivesTheKeysAndAllGiveIdentities() throws IOException {
    boot("3.4");
    machine.startUnit("etcd", "exec etcd --data-dir /var/lib/etcd");
    machine.run(INIT);
    Keys.Pair next = Keys.newPair();
    machine.write("next.key", next.identity());
    String rotate = "sed -i 's/age1[a-z0-9]*/" + next.recipient() + "/' ";
    machine.run("grep '^#>' recovery-kit.txt >keys; " + rotate + "keys " + CONFIGURATION);
    machine.run("fireweed backup; rm " + CONFIGURATION);

    assertThat(machine.run(DISCOVER + KIT + " -i keys -i next.key").err())
        .doesNotContain("other recipients", "takes one value");

    assertThat(machine.file(CONFIGURATION)).content().contains("[" + next.recipient() + "]");
  }

  private static String at(String url) {
    return " --listen-client-urls " + url + " --advertise-client-urls " + url;
  }

  private void refuses(String command, int exitCode, String... words) {
    String before = files();
    assertThat(machine.attempt(command).requireExit(exitCode).err()).contains(words);
    assertThat(files()).isEqualTo(before);
  }

  private String files() {
    return machine.run("ls . /var/lib /run; find /etc /mnt -printf '%p %s %T@\\n'").out();
  }

  private String configuration() throws IOException {
    return Files.readString(machine.file(CONFIGURATION));
  }

  private String inKit(String verb) {
    return machine.run("grep -o 'fireweed " + verb + " .*' recovery-kit.txt").out();
  }
}
