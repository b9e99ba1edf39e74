package io.fireweed.cli.etcdutl;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.cli.command.CommandLine;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.Terminal;
import io.fireweed.fixtures.Fixtures;
import io.fireweed.format.bbolt.Db;
import io.fireweed.format.bbolt.DbOptions;
import io.fireweed.format.bbolt.WriteTx;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.AlarmRow;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.wire.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What `etcdutl snapshot restore` says of a restore that works and may still disappoint.
@Tag("tools")
class RestoreWarningsTest {
  @TempDir Path scratch;
  private Path db;

  @BeforeEach
  void expand() throws IOException {
    byte[] snapshot = Fixtures.bytes("v34-snapshot.db");
    db = Files.write(scratch.resolve("db"), Arrays.copyOf(snapshot, snapshot.length - 32));
  }

  private String restore(String... flags) {
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Terminal terminal =
        new Terminal(
            new PrintStream(new ByteArrayOutputStream(), false, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8),
            false,
            Map.of());
    List<String> words =
        List.of(
            "snapshot",
            "restore",
            db.toString(),
            "--skip-hash-check",
            "--data-dir",
            scratch.resolve("new").toString());
    String[] all = Stream.concat(words.stream(), Stream.of(flags)).toArray(String[]::new);
    assertThat(new CommandLine(EtcdUtl.program(), Dialect.ETCD, terminal).run(all))
        .as(err.toString(StandardCharsets.UTF_8))
        .isZero();
    return err.toString(StandardCharsets.UTF_8);
  }

  @Test
  void theDefaultTokenLetsOldMembersIn() {
    assertThat(restore().lines())
        .filteredOn(line -> line.contains("--initial-cluster-token"))
        .singleElement()
        .asString()
        .startsWith("warning: ");
  }

  @Test
  void everyMemberIsLoggedForWhoWaitsForIt() {
    assertThat(
            restore("--initial-cluster=default=http://localhost:2380,b=http://localhost:2381,")
                .lines())
        .filteredOn(line -> line.contains("\tinfo\tadded member\t{\"cluster-id\":\""))
        .hasSize(2)
        .anyMatch(line -> line.contains("\"added-peer-peer-urls\":[\"http://localhost:2381\"]"));
  }

  @Test
  void aTokenAndABumpAreEnough() {
    assertThat(
            restore(
                "--initial-cluster-token=new", "--bump-revision=1000000000", "--mark-compacted"))
        .doesNotContain("warning");
  }

  @Test
  void revisionsThatStartAgainAreToldWithTheFlagsOfThisTool() {
    assertThat(restore()).contains("--bump-revision 1000000000 --mark-compacted");
  }

  @Test
  void aLogBesideTheDbIsTold() {
    db = Fixtures.copyTree("v34-dirty", scratch.resolve("m1")).resolve("member/snap/db");
    assertThat(restore())
        .contains("warning: only the db is restored")
        .contains("the WAL with entry 10");
  }

  /// With the defaults the restored member has the id of the one that raised the alarm.
  @Test
  void anAlarmOfTheSameMemberStopsWritesAllTheSame() throws IOException {
    MemberId self = MemberId.atBootstrap(List.of("http://localhost:2380"), "etcd-cluster");
    try (Db opened = Db.open(new LocalDisk(), db, DbOptions.existing());
        WriteTx tx = opened.begin()) {
      tx.requireBucket(EtcdBucket.ALARM.bytes())
          .put(new AlarmRow(self, AlarmRow.Type.NOSPACE).key(), Bytes.EMPTY);
      tx.commit();
    }
    assertThat(restore())
        .contains("alarm NOSPACE of member " + self)
        .contains("refuses writes until etcdctl alarm disarm");
  }
}
