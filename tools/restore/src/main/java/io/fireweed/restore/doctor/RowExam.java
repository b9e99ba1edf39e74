package io.fireweed.restore.doctor;

import io.fireweed.format.bbolt.Bucket;
import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.schema.AlarmRow;
import io.fireweed.format.schema.ClusterKey;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.schema.EtcdVersion;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.schema.check.SchemaFit;
import io.fireweed.format.schema.check.SchemaFit.Misfit;
import io.fireweed.format.schema.check.SchemaFit.Weight;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import java.util.Optional;

/// Looks for rows of a whole db that make a member, or a release, stumble.
final class RowExam {
  private static final int MAX_ALARMS = 1_000;

  private final ReadTx tx;
  private final Chart chart;
  private final MemberRows members;

  RowExam(ReadTx tx, Chart chart, MemberRows members) {
    this.tx = tx;
    this.chart = chart;
    this.members = members;
  }

  void run() {
    alarms();
    zombies();
    versions();
  }

  private void alarms() {
    Optional<Bucket> bucket = tx.findBucket(EtcdBucket.ALARM.bytes());
    if (bucket.isEmpty()) {
      return;
    }
    Cursor cursor = bucket.get().cursor();
    Origin where = new Origin(tx.file() + ": bucket " + EtcdBucket.ALARM.label(), 0);
    for (int i = 0; i < MAX_ALARMS && cursor.next(); i++) {
      alarm(AlarmRow.decode(cursor.key(), cursor.value(), where));
    }
  }

  /// An alarm of a type that etcd does not know blocks no writes.
  private void alarm(AlarmRow alarm) {
    if (alarm.type().isEmpty()) {
      return;
    }
    String what = tx.file() + ": alarm " + alarm.typeText() + " of member " + alarm.memberId();
    if (!members.has(alarm.memberId())) {
      chart.warn(
          Cause.FOREIGN_ALARM,
          what + ", who is not in this cluster; it stops writes all the same",
          Advice.of("when the cluster runs: ")
              .run("etcdctl alarm disarm")
              .and("; or restore with --format, which drops it"));
      return;
    }
    switch (alarm.type().get()) {
      case NOSPACE ->
          chart.warn(
              Cause.ALARM,
              what + "; writes are refused until it is disarmed",
              Advice.of("when the cluster runs: ")
                  .run("etcdctl compact REVISION")
                  .and("; etcdctl defrag; etcdctl alarm disarm"));
      case CORRUPT ->
          chart.warn(
              Cause.ALARM,
              what + "; members disagreed about their data",
              Advice.of("replace the member whose HashKV differs; to see that of this one: ")
                  .run("fireweed verify " + ShellWord.of(chart.place().dataDir())));
    }
  }

  private void zombies() {
    for (MemberRow member : members.present().values()) {
      if (members.removed().contains(member.id().toString())) {
        chart.warn(
            Cause.ZOMBIE_MEMBER,
            tx.file()
                + ": member "
                + member.id()
                + " is present and removed; harmless up to 3.5, a real member from 3.6 on",
            Advice.of("before an upgrade to 3.6: ")
                .run("etcdctl member list")
                .and(", and remove it there"));
      }
    }
  }

  /// Reports which other releases of etcd could not open the db.
  private void versions() {
    tx.findBucket(EtcdBucket.CLUSTER.bytes())
        .flatMap(bucket -> bucket.find(ClusterKey.CLUSTER_VERSION.bytes()))
        .flatMap(row -> EtcdVersion.find(Bytes.of(row).toUtf8()))
        .ifPresent(chart::version);
    for (EtcdRelease release : EtcdRelease.known()) {
      for (Misfit misfit : SchemaFit.find(tx, release, members.present().keySet())) {
        if (misfit.weight() == Weight.BLOCKS_START) {
          chart.note(Cause.VERSION_TOO_NEW, tx.file() + ": " + misfit.message());
        }
      }
    }
  }
}
