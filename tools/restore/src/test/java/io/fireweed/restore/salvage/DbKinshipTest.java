package io.fireweed.restore.salvage;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.CrashedCluster;
import io.fireweed.fixtures.Fixtures;
import io.fireweed.format.bbolt.Db;
import io.fireweed.format.bbolt.DbOptions;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.wal.EntryCursor;
import io.fireweed.format.wire.Bytes;
import io.fireweed.storage.apply.Applier;
import io.fireweed.storage.apply.ApplyRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which dbs belong to which logs.
@Tag("restore")
@Tag("gate")
class DbKinshipTest {
  @TempDir Path scratch;

  private final LocalDisk disk = new LocalDisk();

  private DbKinship kinship(Path ofDb, Path ofLog) throws IOException {
    DbEvidence.Whole db = (DbEvidence.Whole) DbTriage.look(disk, MemberDir.of(ofDb).db());
    LogEvidence.Present log =
        (LogEvidence.Present) LogEvidence.look(disk, MemberDir.of(ofLog).walDir());
    return DbKinship.ofOwn(disk, db, log);
  }

  private Path fixture(String name) {
    return Fixtures.copyTree(name, scratch.resolve(name));
  }

  @Test
  void aDbIsShownByTheLogThatLedToIt() throws IOException {
    for (String name : new String[] {"v34-single", "v34-segments"}) {
      Path directory = fixture(name);
      assertThat(kinship(directory, directory)).as(name).isEqualTo(new DbKinship.Shown());
    }
  }

  @Test
  void aRestoredDbMayBelongToItsLogThoughNoEntryWroteIt() throws IOException {
    Path directory = fixture("v35-restored/m1");
    assertThat(kinship(directory, directory)).isEqualTo(new DbKinship.Possible());
  }

  @Test
  void theDbOfAnotherClusterIsExcludedWhicheverIsAhead() throws IOException {
    Path few = fixture("v34-single");
    Path many = fixture("v34-segments");
    assertThat(kinship(few, many)).isInstanceOf(DbKinship.Excluded.class);
    assertThat(kinship(many, few)).isInstanceOf(DbKinship.Excluded.class);
  }

  @Test
  void aDbFromBeforeARestoreIsExcludedThoughItsMembersAreTheSame() throws IOException {
    Path cluster = CrashedCluster.unpack("restored-same-address-plus-leftover", scratch);
    Path before = cluster.resolve("m1.old");
    Path after = cluster.resolve("m1");
    assertThat(kinship(after, after)).isEqualTo(new DbKinship.Shown());
    assertThat(kinship(before, after)).isInstanceOf(DbKinship.Excluded.class);
    assertThat(kinship(after, before)).isInstanceOf(DbKinship.Excluded.class);
  }

  /// A cluster of the same size that was only just founded has such a db.
  @Test
  void aDbWithoutKeysIsNotShownToBeWhatWasRestored() throws IOException {
    Path member = CrashedCluster.unpack("restored-cluster-dbs-lost", scratch).resolve("m1");
    LogEvidence.Present log =
        (LogEvidence.Present) LogEvidence.look(disk, MemberDir.of(member).walDir());
    long restored = log.restoredUpTo().orElseThrow();
    Files.createDirectories(MemberDir.of(member).snapDir());
    ApplyRules rules = ApplyRules.of(EtcdRelease.V3_5.version());
    try (Db db = Db.open(disk, MemberDir.of(member).db(), DbOptions.create());
        Applier applier = Applier.open(db, rules, _ -> Bytes.EMPTY);
        EntryCursor founding = log.sound().getFirst().read(disk, 1, restored)) {
      while (founding.next()) {
        applier.apply(founding.entry());
      }
      applier.commit();
    }
    assertThat(kinship(member, member)).isEqualTo(new DbKinship.Unshown());
  }
}
