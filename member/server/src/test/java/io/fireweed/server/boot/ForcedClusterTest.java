package io.fireweed.server.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.EachRelease;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.GateCases;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.format.bbolt.Db;
import io.fireweed.format.bbolt.DbOptions;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.raftlog.ConfChange;
import io.fireweed.format.raftlog.ConfChangeType;
import io.fireweed.format.raftlog.ConfState;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.format.wire.Bytes;
import io.fireweed.raft.message.StorageMessage.StorageAppend;
import io.fireweed.server.cluster.Release;
import io.fireweed.server.log.DurableLog;
import io.fireweed.server.log.LogOptions;
import io.fireweed.server.state.StoredPlace;
import io.fireweed.storage.apply.Applier;
import io.fireweed.storage.apply.ApplyResult;
import io.fireweed.storage.apply.ApplyRules;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Member 1 of three is forced, with entries in its log that are not known to be committed.
@Tag("server")
@Tag("gate")
class ForcedClusterTest {
  private static final String FORCE = "--force-new-cluster";
  private static final int FOUNDERS = 3;

  private final List<Entry> entries = new ArrayList<>();
  private final List<Integer> ports = FreePorts.several(6);

  @TempDir Path temporary;

  private MemberDir places() {
    return MemberDir.of(temporary.resolve("m1"));
  }

  private RunningMember start(String... more) throws IOException, InterruptedException {
    return MemberHere.start(places().dataDir(), more);
  }

  private Bytes encoded(long request, ConfChangeType type, int id) {
    MemberRow row =
        MemberRow.voter(new MemberId(id), List.of("http://127.0.0.1:" + ports.get(id)), "m" + id);
    Bytes context =
        switch (type) {
          case REMOVE_NODE -> Bytes.EMPTY;
          case ADD_LEARNER_NODE -> row.withRole(MemberRow.Role.LEARNER).value();
          case ADD_NODE, UPDATE_NODE -> row.value();
        };
    return new ConfChange(request, type, id, context).encode(LogOptions.DEFAULT.dialect());
  }

  private void add(EntryType type, Bytes data) {
    entries.add(new Entry(2, FOUNDERS + 1L + entries.size(), type, data));
  }

  private void change(ConfChangeType type, int id) {
    add(EntryType.CONF_CHANGE, encoded(100L + entries.size(), type, id));
  }

  private void put(String key) {
    add(EntryType.NORMAL, LoneVoterTailTest.put(key));
  }

  private List<Entry> founders() {
    List<Entry> founders = new ArrayList<>();
    for (int id = 1; id <= FOUNDERS; id++) {
      founders.add(
          new Entry(1, id, EntryType.CONF_CHANGE, encoded(0, ConfChangeType.ADD_NODE, id)));
    }
    return founders;
  }

  /// Not even the state record that tells of the entries' term is written.
  private void write(long owner) throws IOException {
    try (DurableLog log =
        DurableLog.create(
            new LocalDisk(), places(), new WalMetadata(owner, 7), founders(), LogOptions.DEFAULT)) {
      log.write(
          List.of(
              new StorageAppend(owner, Optional.empty(), entries, Optional.empty(), List.of())));
    }
  }

  private void requireAloneWith(String key, String... flags) throws Exception {
    long self;
    try (RunningMember member = start(flags)) {
      assertThat(LoneVoterTailTest.count(member, key)).isEqualTo(1);
      self = member.id();
    }
    StoredPlace db = StoredPlace.read(new LocalDisk(), places().db());
    assertThat(db.confState()).isEqualTo(ConfState.ofVoters(List.of(self)));
  }

  /// The second learner is one too many, and refused when it is applied.
  private void writeChanges() throws IOException {
    change(ConfChangeType.ADD_LEARNER_NODE, 4);
    change(ConfChangeType.ADD_LEARNER_NODE, 5);
    change(ConfChangeType.REMOVE_NODE, 2);
    put("tail");
    write(1);
  }

  @Test
  void theTailStaysAndWhomItAddsGoes() throws Exception {
    writeChanges();
    requireAloneWith("tail", FORCE);
    requireAloneWith("tail");
    requireAloneWith("tail", FORCE);
  }

  @ParameterizedTest
  @EachRelease
  @GateCases(2)
  void etcdGoesOnWithTheTail(String release) throws Exception {
    EtcdPrograms programs = EtcdPrograms.assume(release);
    writeChanges();
    requireAloneWith("tail", FORCE, "--fireweed-cluster-version=" + release);

    try (RealEtcd etcd = RealEtcd.start(programs, places().dataDir())) {
      assertThat(etcd.etcdctl("get", "tail").requireSuccess().out()).contains("tail");
      assertThat(etcd.etcdctl("member", "list").requireSuccess().out().lines()).hasSize(1);
    }
  }

  @Test
  void aNewcomerWhoseLogEndsBeforeItsAdditionAddsItself() throws Exception {
    put("tail");
    write(4);
    assertThatThrownBy(
            () -> start(FORCE, "--initial-advertise-peer-urls=http://127.0.0.1:" + ports.get(2)))
        .hasMessageContaining("of another member");
    requireAloneWith("tail", FORCE);
  }

  @Test
  void itsOwnRemovalAtTheEndIsLeftOut() throws Exception {
    put("tail");
    change(ConfChangeType.REMOVE_NODE, 1);
    add(EntryType.NORMAL, Bytes.EMPTY);
    write(1);
    requireAloneWith("tail", FORCE);
  }

  @Test
  void aWriteBehindItsOwnRemovalIsNotGivenUp() throws Exception {
    change(ConfChangeType.REMOVE_NODE, 1);
    put("tail");
    write(1);
    assertThatThrownBy(() -> start(FORCE))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("entry 4 removes this member");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void anInterruptedStartGoesOnOnlyWithTheFlag(int written) throws Exception {
    put("tail");
    for (int other = 2; other < 2 + written; other++) {
      add(EntryType.CONF_CHANGE, encoded(0, ConfChangeType.REMOVE_NODE, other));
    }
    write(1);

    assertThatThrownBy(this::start)
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("was interrupted");
    requireAloneWith("tail", FORCE);
  }

  @Test
  void onceCommittedItNeedsNoFlag() throws Exception {
    writeChanges();
    try (DurableLog log = DurableLog.open(new LocalDisk(), places(), LogOptions.DEFAULT).log()) {
      ForcedCluster.plan(places(), log, 1, 0, ConfState.EMPTY)
          .carryOut(log, List.of(), LogOptions.DEFAULT.dialect());
    }
    requireAloneWith("tail");
  }

  /// etcd applies entries while it saves them, so a power cut may leave such a directory. Entries
  /// behind the gap would make the log unreadable for good.
  @Test
  void aDbAheadOfItsLogIsRefusedBeforeAnythingIsAppended() throws Exception {
    put("logged");
    write(1);
    put("only applied");
    try (Db db = Db.open(new LocalDisk(), places().db(), DbOptions.create());
        Applier applier = Applier.open(db, ApplyRules.of(Release.SERVER), _ -> Bytes.EMPTY)) {
      for (Entry entry : Stream.concat(founders().stream(), entries.stream()).toList()) {
        ApplyResult _ = applier.apply(entry);
      }
      applier.commit();
    }
    assertThat(StoredPlace.read(new LocalDisk(), places().db()).confState().voters()).hasSize(3);

    assertThatThrownBy(() -> start(FORCE))
        .isInstanceOf(RefusedException.class)
        .hasMessageContainingAll("db reflects entry 5", "ends at 4");

    try (DurableLog log = DurableLog.open(new LocalDisk(), places(), LogOptions.DEFAULT).log()) {
      assertThat(log.lastIndex()).isEqualTo(4);
    }
  }

  @Test
  void theSalvageCommandHasAPlaceForEveryDirectory() {
    assertThat(
            OldMembers.salvage(MemberDir.of(Path.of("d"), Path.of("w")), List.of(new MemberId(10))))
        .isEqualTo("fireweed salvage d DIR_OF_a --wal-dir w,WAL_OF_a --output FILE");
  }
}
