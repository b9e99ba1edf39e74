package io.fireweed.archive.capture;

import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Witness;
import io.fireweed.archive.rows.LivingRows;
import io.fireweed.archive.rows.RowLedger;
import io.fireweed.archive.settings.Settings;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Has other members confirm what is saved.
final class Witnessing {

  private final Run run;
  private final HistoryWriter writer;
  private final Present present;
  private final Reading now;

  Witnessing(Run run, Present present) {
    this.run = run;
    this.writer = run.writer();
    this.present = present;
    this.now = present.now();
  }

  /// Due a run early, so that the time between two is not more than the setting.
  boolean isDue() {
    Settings.Schedule schedule = run.job().schedule();
    return present.hasPassed(
        schedule
            .witness()
            .minus(Collections.min(List.of(schedule.every(), schedule.witness().dividedBy(4)))),
        writer.head().witnessed());
  }

  /// Holds a hearing at the head's revision.
  void hear() throws IOException {
    Head head = writer.head();
    try (RowLedger ledger = new RowLedger()) {
      boolean isKept = run.workspace().loadLedger(ledger, head.position().link());
      Optional<Hearing> hearing =
          Hearing.hold(
              present.cluster(),
              head.baseMember(),
              head.sources(),
              head.revision(),
              isKept ? ledger::agreesWith : _ -> Optional.empty());
      if (hearing.filter(held -> held.verdict() == Witness.Verdict.DIFFERS).isPresent()) {
        writer.change(last -> last.wantingBase("a witness differed"));
      }
      keep(hearing, head.newest(), head.position().link());
      if (isKept) {
        ledger.compact(hearing.map(held -> held.witness().compactRevision()).orElse(0L));
        run.workspace().keepLedger(ledger, head.position().link());
      }
    }
  }

  /// Stores the witness of a hearing, and tells of those who dissent.
  void keep(Optional<Hearing> hearing, ObjectName of, Bytes link) throws IOException {
    if (hearing.isPresent()) {
      writer.saveWitness(hearing.get(), of, link);
      writer.change(head -> head.witnessedAt(now.asked()));
      Optional<Lasting> lasting = run.findLasting();
      if (lasting.isPresent()) {
        lasting.get().compareMembers(present.cluster(), hearing.get().witness());
      }
      hearing
          .get()
          .dissenters()
          .forEach(
              member ->
                  run.problem(
                      Problem.ofMember(
                          "the HashKV of %s at revision %d differs from what is saved"
                              .formatted(member, of.to()),
                          present.cluster())));
    } else {
      writer.change(head -> head.witnessedAt(Instant.EPOCH));
    }
  }

  /// Notes digests of all keys in the head, unless it has them since the last compaction.
  void fingerprint() throws IOException {
    if (!present.isOvertaken()
        && writer
            .head()
            .findFingerprint()
            .filter(last -> last.compactRevision() == now.compactRevision())
            .isEmpty()) {
      Optional<Head.Fingerprint> print =
          present.continuity().findFingerprint(present.cluster(), writer.head().revision());
      if (print.isPresent()) {
        writer.change(head -> head.withFingerprint(print.get()));
        noteLiving(print.get());
      }
    }
  }

  /// Only if the saved rows are those that the members have hashed.
  private void noteLiving(Head.Fingerprint print) throws IOException {
    Head last = writer.head();
    try (RowLedger saved = new RowLedger()) {
      if (last.findLiving().isEmpty()
          && run.workspace().loadLedger(saved, last.position().link())
          && saved.hash(last.revision(), print.compactRevision()).stream()
              .mapToObj(hash -> Head.Fingerprint.of(run.keys(), print.compactRevision(), hash))
              .anyMatch(print::equals)) {
        writer.change(head -> LivingRows.into(head, run.keys(), saved));
      }
    }
  }
}
