package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.fireweed.cli.command.CommandLine;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.Terminal;
import io.fireweed.cli.etcdctl.EtcdCtl;
import io.fireweed.cli.etcdutl.EtcdUtl;
import io.fireweed.fixtures.CrashedCluster;
import io.fireweed.fixtures.Fixtures;
import io.fireweed.format.bbolt.Db;
import io.fireweed.format.bbolt.DbOptions;
import io.fireweed.format.bbolt.WriteBucket;
import io.fireweed.format.bbolt.WriteTx;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// What `verify` calls damaged no verb answers from as if it were sound: every verb that reads a
/// file against every kind of damage that the pages alone do not show.
@Tag("restore")
@Tag("gate")
class OneVerdictTest {
  private static final int DAMAGED = 3;
  private static final Revision WRITTEN = Revision.of(12);

  @TempDir Path scratch;

  /// A way to damage a file.
  private interface Damage {
    Path make(Path target) throws IOException;
  }

  private static final Map<String, Damage> DAMAGES = new LinkedHashMap<>();

  static {
    DAMAGES.put("copied while etcd wrote", OneVerdictTest::tornCopy);
    DAMAGES.put(
        "a revision missing",
        target -> edited(target, keys -> keys.delete(RevisionKey.put(WRITTEN).encode())));
    DAMAGES.put(
        "a version skipped",
        target ->
            edited(
                target,
                keys -> {
                  Bytes row = RevisionKey.put(WRITTEN).encode();
                  KeyValue old =
                      KeyValue.decode(keys.find(row).orElseThrow(), new Origin("row", 0));
                  keys.put(
                      row,
                      new KeyValue(
                              old.key(),
                              old.createRevision(),
                              old.modRevision(),
                              old.version() + 1,
                              old.value(),
                              old.lease())
                          .encode());
                }));
  }

  private static Path tornCopy(Path target) throws IOException {
    Path folder = CrashedCluster.unpack("torn-copy", target.resolveSibling("unpacked"));
    return Files.move(folder.resolve("db"), target);
  }

  private interface Edit {
    void apply(WriteBucket keys);
  }

  /// A plain db of a sound member, edited.
  private static Path edited(Path target, Edit edit) throws IOException {
    byte[] snapshot = Fixtures.bytes("v34-snapshot.db");
    Files.write(target, Arrays.copyOf(snapshot, snapshot.length - 32));
    try (Db db = Db.open(new LocalDisk(), target, DbOptions.existing());
        WriteTx tx = db.begin()) {
      edit.apply(tx.requireBucket(EtcdBucket.KEY.bytes()));
      tx.commit();
    }
    return target;
  }

  /// FILE stands for the damaged file, DIR for a directory with it as its db, NEW for a new name,
  /// and REPO for an empty repository.
  private static final List<String> CALLS =
      List.of(
          "fireweed verify FILE",
          "fireweed ls FILE",
          "fireweed get FILE a",
          "fireweed log FILE a",
          "fireweed diff FILE FILE",
          "fireweed inspect FILE",
          "fireweed inspect FILE --pages",
          "fireweed inspect FILE --bucket key",
          "fireweed drill FILE --etcd none",
          "fireweed extract FILE --output NEW",
          "fireweed import FILE REPO --cluster a",
          "fireweed serve FILE",
          "fireweed restore FILE --skip-hash-check --members a=http://h:1 --output-dir NEW",
          "fireweed restore FILE --skip-hash-check --members a=http://h:1 --output-dir NEW --dry-run",
          "etcdutl hashkv FILE",
          "etcdutl hashkv FILE --rev 13",
          "etcdutl snapshot status FILE",
          "etcdutl snapshot restore FILE --skip-hash-check --data-dir NEW",
          "etcdutl list-bucket FILE",
          "etcdutl iterate-bucket FILE key",
          "etcdutl defrag --data-dir DIR",
          "etcdutl migrate --data-dir DIR --target-version 3.6",
          "etcdctl snapshot status FILE",
          "etcdctl snapshot restore FILE --skip-hash-check --data-dir NEW",
          "etcdctl defrag --data-dir DIR");

  static Stream<Arguments> table() {
    return DAMAGES.keySet().stream()
        .flatMap(damage -> CALLS.stream().map(call -> arguments(damage, call)));
  }

  @ParameterizedTest
  @MethodSource("table")
  void aDamagedFileIsDamagedForEveryVerb(String damage, String call) throws IOException {
    Path directory = scratch.resolve("dir");
    Files.createDirectories(directory.resolve("member/snap"));
    Path file = DAMAGES.get(damage).make(directory.resolve("member/snap/db"));
    Path repository = scratch.resolve("repository");
    if (call.contains("REPO")) {
      run("fireweed init --encrypt=false " + repository).requireExit(0);
    }
    FireweedRun run =
        run(
            call.replace("REPO", "" + repository)
                .replace("FILE", file.toString())
                .replace("DIR", "" + directory));
    assertThat(run.exitCode()).as("%s", run).isEqualTo(DAMAGED);
    assertThat(run.out() + run.err()).contains(file.toString());
    assertThat(scratch.resolve("new/a")).doesNotExist();
    assertThat(scratch.resolve("new/member")).doesNotExist();
  }

  @Test
  void aDamagedFileCanBeLookedIntoAndSaysWhatItIsWorth() throws IOException {
    Path file = tornCopy(scratch.resolve("torn.db"));
    FireweedRun ls = run("fireweed ls " + file + " --skip-hash-check").requireExit(0);
    assertThat(ls.lines()).hasSize(313);
    assertThat(ls.err()).contains("what is shown may be wrong or incomplete", "expected 51473");
    FireweedRun restore =
        run("fireweed restore " + file + " --accept-damage --members a=http://h:1 --output-dir NEW")
            .requireExit(DAMAGED);
    assertThat(restore.out()).contains("expected 51473", "restored  revision 51491");
    assertThat(scratch.resolve("new/a/member/snap/db")).isRegularFile();
  }

  private FireweedRun run(String call) {
    String[] words = call.replace("NEW", scratch.resolve("new").toString()).split(" ");
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Terminal terminal =
        new Terminal(
            new PrintStream(out, false, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8),
            false,
            Map.of());
    CommandLine program =
        switch (words[0]) {
          case "fireweed" -> new CommandLine(Fireweed.program(), Dialect.FIREWEED, terminal);
          case "etcdutl" -> new CommandLine(EtcdUtl.program(), Dialect.ETCD, terminal);
          default -> new CommandLine(EtcdCtl.program(), Dialect.ETCD, terminal);
        };
    int exitCode = program.run(Arrays.copyOfRange(words, 1, words.length));
    return new FireweedRun(
        exitCode, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }
}
