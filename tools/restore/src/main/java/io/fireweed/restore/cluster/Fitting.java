package io.fireweed.restore.cluster;

import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.bbolt.WriteTx;
import io.fireweed.format.schema.AlarmRow;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.schema.check.SchemaFit;
import io.fireweed.format.schema.check.SchemaFit.Edit;
import io.fireweed.format.schema.check.SchemaFit.Misfit;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The rows of a snapshot that may trouble the new cluster, as [SchemaFit] finds them. They are
/// reported, and changed if the plan asks for it.
record Fitting(List<Misfit> changed, List<Misfit> left) {
  Fitting {
    changed = List.copyOf(changed);
    left = List.copyOf(left);
  }

  /// {@return what in the db does not fit the release and the members of the plan}
  static Fitting of(ReadTx snapshot, RestorePlan plan) {
    // Unless a release is named, the db of a newer etcd is meant for that etcd.
    EtcdRelease target =
        plan.fit().or(() -> MetaRows.findNewerRelease(snapshot)).orElse(plan.release());
    List<Misfit> changed = new ArrayList<>();
    List<Misfit> left = new ArrayList<>();
    for (Misfit misfit : SchemaFit.find(snapshot, target, List.of())) {
      boolean isChanged =
          plan.fit().isPresent()
              || (plan.noSpaceAlarms() == RestorePlan.NoSpaceAlarms.DROPPED
                  && isNoSpaceAlarm(misfit.edit(), snapshot));
      (isChanged ? changed : left).add(misfit);
    }
    return new Fitting(changed, left);
  }

  private static boolean isNoSpaceAlarm(Edit row, ReadTx snapshot) {
    Origin where = new Origin(snapshot.file() + ": bucket alarm", 0);
    return row.bucket() == EtcdBucket.ALARM
        && AlarmRow.decode(row.key().segment(), Bytes.EMPTY.segment(), where)
            .type()
            .equals(Optional.of(AlarmRow.Type.NOSPACE));
  }

  /// {@return whether a restore for `fit` writes `meta/term`, which 3.4 does not know}
  static boolean keepsTerm(Optional<EtcdRelease> fit) {
    return fit.isEmpty() || fit.get().isAtLeast(EtcdRelease.V3_5);
  }

  void apply(WriteTx tx) {
    for (Misfit misfit : changed) {
      switch (misfit.edit()) {
        case Edit.Put put -> tx.requireBucket(put.bucket().bytes()).put(put.key(), put.value());
        case Edit.Delete row -> tx.requireBucket(row.bucket().bytes()).delete(row.key());
      }
    }
  }

  List<Remark> remarks() {
    return Stream.concat(
            left.stream().map(misfit -> new Remark(Remark.Kind.LEFT, misfit.message())),
            changed.stream().map(misfit -> new Remark(Remark.Kind.CHANGED, misfit.edited())))
        .toList();
  }
}
