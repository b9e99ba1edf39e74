package io.fireweed.it.failure;

import io.fireweed.api.rpc.mvcc.KeyValue;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.bbolt.Db;
import io.fireweed.format.bbolt.DbOptions;
import io.fireweed.format.bbolt.WriteTx;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.cluster.Member;
import io.fireweed.it.served.Ask;
import java.io.IOException;
import java.util.List;

/// Rounds in which a promise is broken on purpose: checkers that pass them prove nothing.
final class Controls {
  private static final int STALE_READS = 40;

  private Controls() {}

  static void serializableReads(Round round) {
    List<Member> all = round.begin(read -> read.toBuilder().setSerializable(true).build());
    List<Member> away = all.subList(2, 3);
    round.site().bothWays(away, all.subList(0, 2), Host::reject);
    round.awaitWrites(all.subList(0, 2));
    long cut = System.nanoTime();
    Eventually.within(
        Member.PATIENCE,
        () -> "reads of a member that is cut off",
        () -> round.since(cut, away).filter(call -> call.status().isOk()).count() >= STALE_READS);
    round.site().heal();
  }

  /// The db of the last member gets a put that is in no log.
  static void entryOnOneMember(Round round) throws IOException {
    Member member = round.site().members().getLast();
    long revision = member.catchUp() + 1;
    member.stop();
    KeyValue row =
        KeyValue.newBuilder()
            .setKey(Ask.bytes("alone"))
            .setCreateRevision(revision)
            .setModRevision(revision)
            .setVersion(1)
            .build();
    try (Db db =
            Db.open(new LocalDisk(), MemberDir.of(member.directory()).db(), DbOptions.existing());
        WriteTx tx = db.begin()) {
      tx.requireBucket(Bytes.ofUtf8("key"))
          .put(RevisionKey.put(Revision.of(revision)).encode(), Bytes.of(row.toByteArray()));
      tx.commit();
    }
    member.restart();
    member.awaitReady();
    round.begin();
  }
}
