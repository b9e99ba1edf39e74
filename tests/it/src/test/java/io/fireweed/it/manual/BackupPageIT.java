package io.fireweed.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.OwnJvm;
import io.fireweed.fixtures.StoreServer;
import io.fireweed.it.Checkout;
import io.fireweed.it.Page;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.packages.Unit;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.NavigableMap;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The guides to backups, run beside Debian's etcd, with the machine's folders in the test's.
@Tag("manual")
@Tag("gate")
class BackupPageIT {
  private static final Page WRITTEN =
      Page.ofAll(
          "docs/backup/by-hand.md",
          "docs/backup/setup.md",
          "docs/backup/monitoring.md",
          "docs/backup/retention.md",
          "docs/restore/by-hand.md");

  @TempDir Path folder;
  private Operator operator;
  private Page page;

  @BeforeEach
  void found() throws Exception {
    operator = new Operator(folder);
    operator.install(Kind.GO, Kind.GO);
    operator.found(1);
    put("hello");
    operator.type("export STATE_DIRECTORY=" + folder.resolve("state"));
    page =
        new Page(
            WRITTEN.name(),
            WRITTEN
                .text()
                .replace("/etc/fireweed/", "")
                .replace("/mnt/", folder + "/")
                .replace("--max-age 2m", "--max-age 2h")
                .replace("systemctl enable --now fireweed-backup.timer", "fireweed backup")
                .replace("./install", "./install --root machine")
                .replaceAll(
                    "(?m)^fireweed (init|backup|kit|points|expire|status)", "$0 -c fireweed.yaml")
                .replace(
                    "\nfireweed kit",
                    "\nFIREWEED_ARCHIVE=off FIREWEED_JAVA_HOME=$JDK checkout/bin/fireweed kit"));
  }

  @AfterEach
  void end() {
    operator.close();
  }

  @Test
  void aDiskBringsALostClusterBack() throws Exception {
    assertThat(listing("A disk")).contains(listing("Delete old backups"));
    start(listing("A disk"));
    operator.follow(page, "Check the repository from outside");
    operator.type("systemctl stop etcd");
    assertThat(operator.follow(page, "Restore from a repository")).contains("greeting");
    operator.follow(page, "Delete old backups");
    operator.type("rm -r $DATA; mv restored/m1 $DATA");
    operator.type("systemctl start etcd");
    operator.install(Kind.GO, Kind.GO);
    assertThat(operator.type("etcdctl get greeting")).contains("hello");
  }

  @Test
  @Tag("release")
  void whatStatusCalledStoredOutlivesTheDeathOfEverything() throws Exception {
    start(listing("A disk"));
    long stored;
    NavigableMap<Long, String> written;
    try (Writes load = new Writes(operator.addresses().here("http://10.0.0.1:2379"))) {
      operator.await("ticks under load", () -> status().contains("\"ticking\":true"));
      long enough = storedRevision() + 1000;
      operator.await("revision " + enough + " is stored", () -> storedRevision() >= enough);
      stored = storedRevision();
      operator.type("kill -KILL " + operator.agent().pid());
      operator.machine(1).kill();
      written = load.end();
    }
    assertThat(operator.agent().awaitEnd()).isEqualTo(137);
    operator.type("rm -r $DATA state");

    operator.follow(page, "Restore from a repository");
    operator.type("mv restored/m1 $DATA");
    operator.type("systemctl start etcd");
    operator.install(Kind.GO, Kind.GO);
    assertThat(operator.type("etcdctl get --prefix /load/ --print-value-only").lines())
        .containsAll(written.headMap(stored, true).values())
        .hasSizeGreaterThanOrEqualTo(1000);
  }

  @Test
  @Tag("release")
  void theTimerGoesOnWhereTheAgentStopped() throws Exception {
    start(listing("A disk"));
    put("again");
    assertThat(operator.follow(page, "Use a timer instead of the agent"))
        .contains("saved up to revision 3");
    assertThat(status()).contains("\"source\":\"repository\",\"covered\":true");
    assertThat(greetingIn("backup/etcd")).contains("again");
  }

  @Test
  @Tag("release")
  void aKitFromACheckoutSavesThroughRcloneWithItsOwnRuntime() throws Exception {
    operator.assumeInstalled("rclone");
    Files.writeString(
        folder.resolve("rclone.conf"), "[backup]\ntype = alias\nremote = " + folder.resolve("far"));
    start(listing("An rclone remote"));
    makeCheckout();
    operator.follow(page, "Back up from several machines");
    operator.type("systemctl disable --now fireweed-agent");
    operator.type("rm -r checkout fireweed-kit rclone.conf");
    assertThat(
            operator.type(
                "FIREWEED_JAVA_HOME= FIREWEED_JAVA_OPTS=-XshowSettings:properties machine/usr/local/bin/fireweed version 2>&1 | grep java.home"))
        .contains("machine/usr/local/lib/fireweed/runtime");
    put("again");
    operator.type(
        new Unit(folder.resolve("machine/etc/systemd/system/fireweed-backup.service"))
            .script(folder + "/machine"));
    assertThat(greetingIn("far/etcd")).contains("again");
  }

  @Test
  @Tag("release")
  void s3TakesItsCredentialsFromTheFile() throws Exception {
    try (StoreServer s3 = StoreServer.s3Proxy(Files.createDirectory(folder.resolve("s3")))) {
      operator.type("export AWS_EC2_METADATA_DISABLED=true");
      start(
          listing("S3")
              .replace("s3://backups/etcd", s3.location("etcd"))
              .replace("your-key-id", s3.environment().get("AWS_ACCESS_KEY_ID"))
              .replace("your-secret", s3.environment().get("AWS_SECRET_ACCESS_KEY")));
      assertThat(greetingIn("s3/data/backups/etcd")).contains("hello");
    }
  }

  /// By Go's tool, which starts faster.
  private void put(String greeting) throws Exception {
    operator.install(Kind.GO, Kind.GO);
    operator.type("etcdctl put greeting " + greeting);
    operator.install(Kind.GO, Kind.OURS);
  }

  private String listing(String heading) {
    String from = page.text().substring(page.text().indexOf("# " + heading));
    return operator.addresses().here(new Page(page.name(), from).listing("yaml"));
  }

  private void start(String yaml) throws Exception {
    // A container may have no id of its own.
    Files.writeString(
        folder.resolve("fireweed.yaml"), yaml + "machine-id: m1\nbackup: {same-disk: accept}\n");
    operator.follow(page, "Start the backups");
  }

  /// A busy machine may raise an alarm, and with it the exit code.
  private String status() {
    return operator.attempt("fireweed status -c fireweed.yaml -w json").out();
  }

  private long storedRevision() {
    String status = status();
    assertThat(status).contains("\"source\":\"agent\"");
    return Long.parseLong(status.replaceFirst("(?s).*\"stored\":\\{\"revision\":(\\d+).*", "$1"));
  }

  private String greetingIn(String directory) throws Exception {
    return operator.type(
        "fireweed get file:$PWD/" + directory + "@latest greeting --identity recovery-kit.txt");
  }

  /// Its one jar names the classes under test, so nothing is built.
  private void makeCheckout() throws Exception {
    operator.type("export JDK=" + System.getProperty("java.home"));
    operator.type(
        "mkdir -p checkout/lib; cp -R '"
            + Checkout.root()
            + "'/{bin,packaging,docs,LICENSE} checkout");
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
    manifest
        .getMainAttributes()
        .putValue(
            "Class-Path",
            Stream.of(OwnJvm.classPath().split(File.pathSeparator))
                .map(entry -> Path.of(entry).toUri().toString())
                .collect(Collectors.joining(" ")));
    new JarOutputStream(
            Files.newOutputStream(folder.resolve("checkout/lib/fireweed-cli-0.jar")), manifest)
        .close();
  }
}
