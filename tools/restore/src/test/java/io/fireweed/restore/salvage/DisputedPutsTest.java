package io.fireweed.restore.salvage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.InternalRaftRequest;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.raftlog.ConfChange;
import io.fireweed.format.raftlog.ConfChangeType;
import io.fireweed.format.raftlog.Dialect;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.raftlog.HardState;
import io.fireweed.format.schema.MemberChange;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.format.wal.WalWriter;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Puts inside nested transactions while a NOSPACE alarm stands: newer patches refuse them, and the
/// files do not name the patch.
@Tag("restore")
class DisputedPutsTest {
  private static final List<String> URLS = List.of("http://127.0.0.1:2380");

  private final Disk disk = new LocalDisk();
  private final Salvage salvage = new Salvage(disk, _ -> Bytes.ofUtf8("$2a$"), Progress.NONE);

  @TempDir Path scratch;

  private static InternalRaftRequest alarm() {
    InternalRaftRequest.Builder request = InternalRaftRequest.newBuilder();
    request.getAlarmBuilder().setMemberID(1).setActionValue(1).setAlarmValue(1);
    return request.build();
  }

  private static InternalRaftRequest nestedPut() {
    InternalRaftRequest.Builder request = InternalRaftRequest.newBuilder();
    request
        .getTxnBuilder()
        .addSuccessBuilder()
        .getRequestTxnBuilder()
        .addSuccessBuilder()
        .getRequestPutBuilder()
        .setKey(ByteString.copyFromUtf8("nested"));
    return request.build();
  }

  /// {@return the directory of a single member that has lost its db}
  private Path member(InternalRaftRequest... requests) throws IOException {
    Path directory = scratch.resolve("m1");
    Files.createDirectories(MemberDir.of(directory).snapDir());
    MemberId id = MemberId.atBootstrap(URLS, "token");
    Bytes change =
        new MemberChange(MemberRow.voter(id, URLS, "m1"), MemberChange.Intent.SET).encode();
    List<Entry> entries = new ArrayList<>();
    entries.add(
        new Entry(
            1,
            1,
            EntryType.CONF_CHANGE,
            new ConfChange(0, ConfChangeType.ADD_NODE, id.value(), change)
                .encode(Dialect.EXPLICIT_ZEROS)));
    for (InternalRaftRequest request : requests) {
      entries.add(
          new Entry(2, entries.size() + 1L, EntryType.NORMAL, Bytes.of(request.toByteArray())));
    }
    try (WalWriter wal =
        WalWriter.create(
            disk,
            MemberDir.of(directory).walDir(),
            new WalMetadata(id.value(), 1),
            Dialect.EXPLICIT_ZEROS)) {
      wal.save(entries, new HardState(2, id.value(), entries.size()));
      wal.force();
    }
    return directory;
  }

  private SalvageReport run(Path directory) throws IOException {
    Inquest inquest = salvage.inquest(List.of(MemberDir.of(directory)), Optional.empty());
    SalvagePlan plan = SalvagePlan.decide(inquest.evidence(), UncommittedTail.ASK);
    return salvage.carryOut(inquest, plan, scratch.resolve("salvaged.db"));
  }

  @Test
  void theyAreKeptAndToldUntilADbSettlesThem() throws IOException {
    Path directory = member(alarm(), nestedPut());
    SalvageReport report = run(directory);
    assertThat(report.revision()).isEqualTo(2);
    assertThat(report.plan().losses()).containsExactly(new Loss.InDispute(1));
    assertThat(report.isProven()).isFalse();
    Files.move(report.output(), MemberDir.of(directory).db());
    assertThat(run(directory).isProven()).as("with a db that reflects them").isTrue();
  }

  @Test
  void withoutAnAlarmNobodyRefusedThem() throws IOException {
    assertThat(run(member(nestedPut())).isProven()).isTrue();
  }
}
