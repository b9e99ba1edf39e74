package io.fireweed.storage.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.error.EtcdError;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.format.bbolt.Db;
import io.fireweed.format.raftlog.ConfChange;
import io.fireweed.format.raftlog.ConfChangeType;
import io.fireweed.format.raftlog.ConfState;
import io.fireweed.format.raftlog.Dialect;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.EtcdVersion;
import io.fireweed.format.schema.MemberAttributes;
import io.fireweed.format.schema.MemberChange;
import io.fireweed.format.schema.MemberChange.Intent;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.schema.MemberRow.Role;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.ProtoWriter;
import io.fireweed.storage.apply.ApplyResult.MemberEvent;
import io.fireweed.storage.apply.ApplyRules.CheckpointPersistence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Whether members may come, change and go is decided when the entry is applied, by each member for
/// itself.
@Tag("server")
class MembershipApplyTest {
  @TempDir Path work;

  private Db db;
  private Applier applier;
  private long index;

  @BeforeEach
  void open() throws IOException {
    open(rules("3.7.1", 2));
    assertThat(add(1, Role.VOTER, "a")).isInstanceOf(ApplyResult.MembershipChanged.class);
  }

  private void open(ApplyRules rules) throws IOException {
    db = Replay.create(work.resolve("db"));
    applier = Applier.open(db, rules, _ -> Replay.HASH);
  }

  @AfterEach
  void close() throws IOException {
    applier.close();
    db.close();
  }

  @Test
  void whoExistsOrWasRemovedOrTakesAnUrlIsRefusedAndNothingChanges() throws IOException {
    add(2, Role.VOTER, "b");
    assertRefused(add(2, Role.VOTER, "c"), EtcdError.MEMBER_EXISTS);
    assertRefused(add(3, Role.VOTER, "b"), EtcdError.PEER_URL_EXISTS);
    assertRefused(update(2, Role.VOTER, "a"), EtcdError.PEER_URL_EXISTS);
    assertRefused(update(3, Role.VOTER, "c"), EtcdError.MEMBER_NOT_FOUND);
    assertRefused(remove(3), EtcdError.MEMBER_NOT_FOUND);
    remove(2);
    assertRefused(add(2, Role.VOTER, "c"), EtcdError.MEMBER_NOT_FOUND);
    assertRefused(remove(2), EtcdError.MEMBER_NOT_FOUND);
    assertRefused(promote(2), EtcdError.MEMBER_NOT_FOUND);
    assertThat(applier.confState()).isEqualTo(ConfState.ofVoters(List.of(1L)));
  }

  /// A restore by etcd 3.4 leaves the marks of the cluster that the db came from.
  @Test
  void whomRaftCountsAsAMemberWasNotRemoved() throws IOException {
    add(2, Role.VOTER, "b");
    add(3, Role.VOTER, "c");
    remove(2);
    remove(3);
    applier.settle(ConfState.ofVoters(List.of(1L, 2L)));
    applier.commit();
    assertThat(applier.memberStore().isRemoved(new MemberId(2))).isFalse();
    assertThat(applier.memberStore().isRemoved(new MemberId(3))).isTrue();
    assertThat(DbRows.of(db).of(EtcdBucket.MEMBERS_REMOVED)).containsOnlyKeys(Bytes.ofUtf8("3"));
  }

  @Test
  void aLearnerIsPromotedOnce() throws IOException {
    add(2, Role.LEARNER, "b");
    assertThat(applier.confState().learners()).containsExactly(2L);
    assertThat(promote(2))
        .isEqualTo(
            new ApplyResult.MembershipChanged(
                new MemberId(2), MemberEvent.PROMOTED, ConfState.ofVoters(List.of(1L, 2L))));
    assertRefused(promote(2), EtcdError.MEMBER_NOT_LEARNER);
    assertRefused(promote(1), EtcdError.MEMBER_NOT_LEARNER);
  }

  @Test
  void learnersAreLimitedToOneWhileAMemberMayBeOld() throws IOException {
    clusterVersion("3.5.0");
    add(2, Role.LEARNER, "b");
    assertRefused(add(3, Role.LEARNER, "c"), EtcdError.TOO_MANY_LEARNERS);
    clusterVersion("3.6.0");
    assertThat(add(3, Role.LEARNER, "c")).isInstanceOf(ApplyResult.MembershipChanged.class);
    assertRefused(add(4, Role.LEARNER, "d"), EtcdError.TOO_MANY_LEARNERS);
    assertThat(add(4, Role.VOTER, "d")).isInstanceOf(ApplyResult.MembershipChanged.class);
    promote(2);
    assertThat(add(5, Role.LEARNER, "e")).isInstanceOf(ApplyResult.MembershipChanged.class);
  }

  @Test
  void otherUrlsLeaveALearnerOneWhereAllReleasesAgree() throws IOException {
    add(2, Role.LEARNER, "b");
    update(2, Role.LEARNER, "c");
    assertThat(role(2)).isEqualTo(Role.LEARNER);
    update(2, Role.VOTER, "d");
    assertThat(role(2)).as("3.7").isEqualTo(Role.LEARNER);
    clusterVersion("3.5.0");
    update(2, Role.LEARNER, "e");
    assertThat(role(2)).as("named by the entry").isEqualTo(Role.LEARNER);
    update(2, Role.VOTER, "f");
    assertThat(role(2)).as("3.5, not named").isEqualTo(Role.VOTER);
    assertThat(applier.confState().learners()).as("raft is not told").containsExactly(2L);
    assertRefused(promote(2), EtcdError.MEMBER_NOT_LEARNER);
  }

  @Test
  void everyMemberDecidesTheSameWhereverItCommitsAndRestarts() {
    SeededRandom.check(
        10,
        random -> {
          List<Entry> entries = entries(random);
          List<ApplyResult> expected = play(entries, () -> entries.size());
          assertThat(play(entries, () -> 1 + random.nextInt(40))).isEqualTo(expected);
        });
  }

  private List<ApplyResult> play(List<Entry> entries, IntSupplier batch) throws IOException {
    Path path = work.resolve("played");
    Files.deleteIfExists(path);
    List<ApplyResult> results = new ArrayList<>();
    while (results.size() < entries.size()) {
      boolean isNew = Files.notExists(path);
      try (Db played = isNew ? Replay.create(path) : Replay.reopen(path);
          Applier one = Applier.open(played, rules("3.7.1", 2), _ -> Replay.HASH)) {
        int until = Math.min(entries.size(), results.size() + batch.getAsInt());
        for (Entry entry : entries.subList(results.size(), until)) {
          results.add(one.apply(entry));
        }
        one.commit();
      }
    }
    return results;
  }

  private List<Entry> entries(Random random) {
    List<Entry> entries = new ArrayList<>();
    index = 0;
    for (int i = 0; i < 80; i++) {
      long id = 1 + random.nextInt(6);
      String url = "u" + random.nextInt(8);
      Role role = random.nextBoolean() ? Role.LEARNER : Role.VOTER;
      entries.add(
          switch (random.nextInt(8)) {
            case 0, 1, 2 -> entry(addition(id, role, url));
            case 3 -> entry(removal(id));
            case 4 -> entry(change(ConfChangeType.UPDATE_NODE, row(id, role, url), Intent.SET));
            case 5 -> versionEntry(random.nextBoolean() ? "3.5.0" : "3.6.0");
            default -> entry(promotion(id));
          });
    }
    return entries;
  }

  private static void assertRefused(ApplyResult result, EtcdError error) {
    assertThat(result).isEqualTo(new ApplyResult.Rejected(error));
  }

  private Role role(long id) {
    return applier.memberStore().find(new MemberId(id)).orElseThrow().role();
  }

  private static ApplyRules rules(String version, int maxLearners) {
    return new ApplyRules(
        EtcdVersion.find(version).orElseThrow(), 2, CheckpointPersistence.OFF, maxLearners);
  }

  private ApplyResult add(long id, Role role, String url) throws IOException {
    return applier.apply(entry(addition(id, role, url)));
  }

  private ApplyResult update(long id, Role role, String url) throws IOException {
    return applier.apply(entry(change(ConfChangeType.UPDATE_NODE, row(id, role, url), Intent.SET)));
  }

  private ApplyResult promote(long id) throws IOException {
    return applier.apply(entry(promotion(id)));
  }

  private ApplyResult remove(long id) throws IOException {
    return applier.apply(entry(removal(id)));
  }

  private void clusterVersion(String version) throws IOException {
    assertThat(applier.apply(versionEntry(version)))
        .isInstanceOf(ApplyResult.ClusterVersionSet.class);
  }

  private Entry versionEntry(String version) {
    Bytes request =
        new ProtoWriter()
            .bytes(2, Bytes.ofUtf8("PUT"))
            .bytes(3, Bytes.ofUtf8("/0/version"))
            .bytes(4, Bytes.ofUtf8(version))
            .toBytes();
    return new Entry(2, ++index, EntryType.NORMAL, request);
  }

  private static MemberRow row(long id, Role role, String url) {
    return new MemberRow(new MemberId(id), List.of("http://" + url), role, MemberAttributes.NONE);
  }

  private static ConfChange addition(long id, Role role, String url) {
    ConfChangeType type =
        role == Role.LEARNER ? ConfChangeType.ADD_LEARNER_NODE : ConfChangeType.ADD_NODE;
    return change(type, row(id, role, url), Intent.SET);
  }

  private static ConfChange promotion(long id) {
    MemberRow row = new MemberRow(new MemberId(id), List.of(), Role.VOTER, MemberAttributes.NONE);
    return change(ConfChangeType.ADD_NODE, row, Intent.PROMOTE);
  }

  private static ConfChange removal(long id) {
    return new ConfChange(0, ConfChangeType.REMOVE_NODE, id, Bytes.EMPTY);
  }

  private static ConfChange change(ConfChangeType type, MemberRow row, Intent intent) {
    return new ConfChange(0, type, row.id().value(), new MemberChange(row, intent).encode());
  }

  private Entry entry(ConfChange change) {
    return new Entry(2, ++index, EntryType.CONF_CHANGE, change.encode(Dialect.EXPLICIT_ZEROS));
  }
}
