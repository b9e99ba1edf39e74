package io.fireweed.it.node.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.CompactionRequest;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.Repository;
import io.fireweed.client.Rpc;
import io.fireweed.format.fault.Code;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Scenarios;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Old copies and clones whose last revision reads as that of the true cluster, because a client
/// writes the same heartbeat to both, or because only users have changed.
@Tag("guards")
@Tag("release")
class LookalikesIT extends Scenarios {
  private static void put(Box box, String key, String value) {
    box.ask(client -> client.put(Bytes.ofUtf8(key), Bytes.ofUtf8(value)));
  }

  /// The true cluster has saved `order` as paid; its old copies run, and have it as open.
  ///
  /// @param saving what is done before the true cluster dies
  private void partBeforeAHeartbeat(Runnable saving) {
    site.begin();
    List<Path> images = copiesOfTheOthers();
    put(m1, "order", "paid");
    m1.put("beat", "beat", "beat");
    saving.run();
    m1.noteCommitted();
    startOldCopies(images);
    put(m2, "order", "open");
    m2.put("beat", "beat", "beat");
    passTheRaftIndex();
  }

  private void passTheRaftIndex() {
    IntStream.range(0, 60).forEach(_ -> m2.noteCommitted());
  }

  private static void compactBelowTheEnd(Box box) {
    CompactionRequest request =
        CompactionRequest.newBuilder()
            .setRevision(box.header().getRevision() - 1)
            .setPhysical(true)
            .build();
    box.ask(client -> client.ask(Rpc.COMPACT, request));
  }

  @Test
  void aCompactionBelowTheLastSavedRevisionHidesNoOtherValue() {
    partBeforeAHeartbeat(() -> site.backup(m1));
    compactBelowTheEnd(m2);

    m2.node("wait --timeout 1s").ends(6, "other keys or values");
    m2.fireweed("doctor").ends(3, "other keys or values");
    m1.fireweed("backup").ends(3, Code.CLUSTER_CONTRADICTS_BACKUPS, "a new history begins");
  }

  private void growBeyondASmallDb() {
    site.all().forEach(Box::start);
    IntStream.range(0, 26).forEach(_ -> put(m1, "large", "x".repeat(1_400_000)));
  }

  @Test
  void aLargeDbIsHashedAfterAPauseOfTheBackups() throws IOException {
    growBeyondASmallDb();
    partBeforeAHeartbeat(() -> site.backup(m1));
    site.awaitStaleBackup();

    m2.node("wait --timeout 1s").ends(6, "read differently");
    m1.fireweed("backup").ends(3, Code.CLUSTER_CONTRADICTS_BACKUPS, "a new history begins");
  }

  @Test
  void aLargeDbThatWasOnlyRestartedAndCompactedRaisesNoAlarm() throws IOException {
    growBeyondASmallDb();
    site.begin();
    compactBelowTheEnd(m1);
    site.all().forEach(Box::kill);
    site.all().forEach(Box::start);
    site.write("later");
    site.backup(m1);
    m1.compact();
    site.awaitStaleBackup();
    site.backup(m1);

    assertThat(site.catalog().folders()).hasSize(1);
  }

  @Test
  void theFirstBackupOfAnotherMachineSeesThatValueToo() {
    partBeforeAHeartbeat(() -> site.backup(m1));
    compactBelowTheEnd(m2);

    m2.fireweed("backup").ends(3, Code.CLUSTER_CONTRADICTS_BACKUPS);
  }

  @Test
  void aCompactionOfTheTrueClusterRaisesNoAlarm() {
    site.begin();
    m1.put("beat", "beat", "beat");
    site.backup(m1);
    compactBelowTheEnd(m1);

    m2.node("wait").ends(0);
    site.backup(m2);
    assertThat(m1.fireweed("backup").ends(0).text()).doesNotContain("snapshot");
  }

  /// Between its full runs, an agent notes no digest of all keys.
  @Test
  void aHeadWithoutAFingerprintIsComparedByItsEarlierRevisions() throws IOException {
    partBeforeAHeartbeat(() -> site.backup(m1));
    Repository repository = site.catalog().repository();
    String path = "prod/" + m1.id + "/" + Head.NAME;
    Label head = repository.findLabel(path, Head.NAME).orElseThrow();
    repository
        .store()
        .put(
            path,
            head.withAll("fingerprint", List.of())
                .withAll("living", List.of())
                .encode(repository.keys()));

    m2.node("wait --timeout 1s").ends(6, "revisions before 13 read differently");
    m2.fireweed("backup").ends(3, Code.CLUSTER_CONTRADICTS_BACKUPS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"start", "join"})
  @Tag("soak")
  void aDirectoryIsNotStartedInAClusterThatOnlyEndsAlike(String verb) {
    partBeforeAHeartbeat(() -> {});
    m1.node(verb + " --timeout 5s").ends(4, Code.DATA_DIR_HAS_MORE_WRITES, "fireweed salvage");

    site.backup(m2);
    m1.node(verb + " --timeout 5s").ends(4, Code.DATA_DIR_HAS_MORE_WRITES, "fireweed salvage");
    assertThat(m1.findPid()).isEmpty();
  }

  @Test
  void oldCopiesThatLackOnlyTheDeletionOfAUserAreNotTaken() {
    site.begin();
    m1.addUser("fired");
    site.backup(m1);
    List<Path> images = copiesOfTheOthers();
    m1.deleteUser("fired");
    site.backup(m1);
    m2.node("wait").ends(0);
    startOldCopies(images);
    passTheRaftIndex();

    m2.node("wait --timeout 1s").ends(6, "changes of users or roles are gone");
    m2.fireweed("backup").ends(3, Code.CLUSTER_CONTRADICTS_BACKUPS);
    m1.fireweed("backup").ends(3, "changes of users or roles were gone");
    m1.fireweed("backup").ends(3, Code.CLUSTER_CONTRADICTS_BACKUPS);
    assertThat(m1.fireweed("points --max-age 1h").exitCode()).isEqualTo(3);
  }

  @Test
  void aRestoreThatTheOldClusterHasPassedByUsersOnlyIsNotTaken() {
    site.begin();
    m1.addUser("fired");
    site.backup(m1);
    Path out = site.folder.resolve("out");
    m1.fireweed(
            "restore %s@latest --members %s --output-dir %s"
                .formatted(site.repository, site.initialCluster(m1), out))
        .ends(0);
    m1.deleteUser("fired");
    site.backup(m1);
    site.all().forEach(box -> box.putBack(out.resolve(box.name)));
    site.all().forEach(Box::start);
    m1.header();

    m1.node("wait --timeout 1s").ends(6, "changes of users or roles since");
    m1.fireweed("backup").ends(3, "changes of users or roles");
  }

  @Test
  void aBackupTellsALoneMemberFromItsCopyAtTheSameRevision() {
    site.size = 1;
    site.begin();
    m1.kill();
    m2.putBack(m1.image("copy"));
    List.of(m1, m2).forEach(Box::start);
    put(m1, "order", "paid");
    put(m2, "order", "open");
    m1.listed = Optional.of(List.of(m1, m2));

    m1.fireweed("backup").ends(3, Code.CLUSTER_SPLIT, "disagree about the keys");
  }

  @Test
  void aLoneMemberUnderTwoAddressesIsNoCopy() {
    site.size = 1;
    site.etcdFlags = "--listen-client-urls " + m1.clientUrl + "," + m2.clientUrl;
    m1.listed = Optional.of(List.of(m1, m2));
    site.begin();

    m1.fireweed("backup").ends(0);
  }
}
