package io.fireweed.it.node.restores;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.disk.LocalDisk;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Without `--bump`, no command that goes back lets the revision fall.
@Tag("guards")
@Tag("release")
class DefaultBumpIT extends Scenarios {
  private final Map<String, String> earlier = new HashMap<>();

  /// {@return the revision of `cron.db`, after which the cluster has gone on}
  private long saveAndGoOn() {
    site.size = 1;
    site.begin();
    earlier.putAll(m1.keys());
    long revision = m1.header().getRevision();
    m1.etcdctl("snapshot save " + site.folder.resolve("cron.db")).requireSuccess();
    site.write("undone");
    site.backup();
    return revision;
  }

  private String restore(String file, String directory) {
    return "restore %s --members %s --output-dir %s"
        .formatted(
            site.folder.resolve(file), site.initialCluster(m1), site.folder.resolve(directory));
  }

  private void requireWatchersAreSentAway(String directory) {
    m1.kill();
    m1.putBack(site.folder.resolve(directory));
    m1.start();
    site.forgetAllBut(earlier);
    site.requireRecovered();
  }

  @Test
  void aFileIsBumpedByTheSameAmountEverywhere() {
    long revision = saveAndGoOn();
    String bumped = "moved up to " + (revision + 1_000_000_000);
    Call first = m1.fireweed(restore("cron.db", "a")).ends(0, bumped);
    Call second = m1.fireweed(restore("cron.db", "b")).ends(0, bumped);
    Call declined = m1.fireweed(restore("cron.db", "c") + " --bump none").ends(0, "warning");
    assertThat(first.text()).doesNotContain("warning");
    assertThat(declined.text()).doesNotContain("moved up");
    assertThat(tokenOf(first)).isEqualTo(tokenOf(second)).isNotEqualTo(tokenOf(declined));
    m1.fireweed("extract %s/cron.db --output %<s/again.db".formatted(site.folder)).ends(0, bumped);

    requireWatchersAreSentAway("a/m1");
  }

  /// Restores `cron.db`, and writes to the new cluster. {@return the revision of the file}
  private long restoreOnceAndGoOn() {
    long revision = saveAndGoOn();
    m1.fireweed(restore("cron.db", "first")).ends(0);
    requireWatchersAreSentAway("first/m1");
    return revision;
  }

  @Test
  void aFileGoesBeyondTheClusterThatWasRestoredFromItBefore() {
    String bumped = "moved up to " + (restoreOnceAndGoOn() + 2_000_000_000L);
    long seen = m1.header().getRevision();

    m1.fireweed("extract %s/cron.db --output %<s/again.db".formatted(site.folder)).ends(0, bumped);
    m1.fireweed(restore("cron.db", "b") + " --bump 5").ends(0, "moved up to");
    m1.fireweed(restore("cron.db", "c") + " --token own").ends(0, bumped);
    m1.fireweed(restore("cron.db", "a")).ends(0, bumped, "--bump 2000000000");

    m1.kill();
    m1.putBack(site.folder.resolve("a/m1"));
    m1.start();
    assertThat(m1.header().getRevision()).isGreaterThan(seen + 1);
    site.forgetAllBut(earlier);
  }

  @Test
  void anySourceOfThisMachineIsEnough() throws IOException {
    String bumped = "moved up to " + (restoreOnceAndGoOn() + 2_000_000_000L);
    String words = restore("cron.db", "a") + " --dry-run";
    String twice = "--bump 2000000000";

    m1.configuredData = Optional.of(site.folder.resolve("nothing"));
    m1.fireweed(words).ends(0, twice, m1.clientUrl);
    m1.configuredData = Optional.empty();
    m1.kill();
    m1.fireweed(words).ends(0, twice, m1.data.toString());
    m1.fireweed(restore("cron.db", "b") + " --evidence " + site.folder.resolve("cron.db"))
        .ends(0, bumped);

    m1.start();
    m1.fireweed("backup").ends(3, "no recorded restore");
    m1.kill();
    m1.configuredData = Optional.of(site.folder.resolve("nothing"));
    m1.otherRepository = Optional.of(site.folder.resolve("unmounted").toString());
    m1.fireweed(words).ends(0, twice, "work directory");
    m1.otherRepository = Optional.empty();
    new LocalDisk().deleteTree(m1.home.resolve("work"));
    m1.fireweed(words).ends(0, twice, "repository");
  }

  @Test
  void machinesThatRestoreOneAfterAnotherMakeOneCluster() {
    site.begin();
    m1.etcdctl("snapshot save " + site.folder.resolve("cron.db")).requireSuccess();
    site.all().forEach(Box::kill);
    restoreAndStart(m1);
    restoreAndStart(m2);
    site.write("before the third", List.of(m1, m2));
    restoreAndStart(m3);
    site.requireOneCluster(site.all());

    // With a token, a machine that sees less would build the same cluster at another revision.
    m1.fireweed(restore("cron.db", "a") + " --token own").ends(4, "--bump 2000000000");
    m1.fireweed(restore("cron.db", "a") + " --dry-run").ends(0, "--bump 2000000000");
  }

  private void restoreAndStart(Box box) {
    box.fireweed(restore("cron.db", "of-" + box.name)).ends(0, "by 1000000000 revisions");
    box.putBack(site.folder.resolve("of-%s/%<s".formatted(box.name)));
    box.start();
  }

  private static String tokenOf(Call call) {
    return call.text().replaceAll("(?s).*token (fireweed-\\w+).*", "$1");
  }

  @Test
  void anExtractIsBumpedForUpstreamsTool() {
    long revision = saveAndGoOn();
    m1.fireweed("extract @rev:%d --output %s/a.db".formatted(revision, site.folder))
        .ends(0, "moved up to");
    m1.etcdutl(
        "snapshot restore %s/a.db --data-dir %<s/a --name m1 --initial-cluster %s --initial-advertise-peer-urls %s --initial-cluster-token new"
            .formatted(site.folder, site.initialCluster(m1), m1.peerUrl));

    requireWatchersAreSentAway("a");
    site.requireBackupsGoOn();
  }

  @Test
  void anExtractThatNobodyStartsRaisesNoAlarm() {
    long revision = saveAndGoOn();
    List<String> checks =
        List.of("status", "points --max-age 1h", "verify " + site.repository, "ls @latest");
    for (String point : List.of("latest", "rev:" + revision)) {
      m1.fireweed("extract @%s --output %s/%1$s.db".formatted(point, site.folder)).ends(0);
    }
    m1.fireweed("recover --dry-run --at " + site.now()).ends(0);
    site.write("later");
    site.backup();
    for (String words : checks) {
      assertThat(m1.fireweed(words).ends(0).text())
          .doesNotContain("alarm", "warning: ", "restore of");
    }

    site.write("unsaved");
    m1.noteCommitted();
    m1.kill();
    assertThat(site.recover()).doesNotContain("missing", "restore of");
    site.requireRecovered();
    site.requireBackupsGoOn();
  }
}
