package io.fireweed.backup.prove;

import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Witness;
import io.fireweed.archive.rows.LivingRows;
import io.fireweed.archive.rows.RowLedger;
import io.fireweed.backup.connect.AnsweringMember;
import io.fireweed.backup.connect.LinearizableRead;
import io.fireweed.backup.connect.MemberHashCheck;
import io.fireweed.backup.job.BackupHints;
import io.fireweed.backup.job.BackupJob;
import io.fireweed.backup.save.write.HistoryWriter;
import io.fireweed.backup.state.agent.AgentState;
import io.fireweed.backup.state.run.ObservedCluster;
import io.fireweed.backup.state.run.RunState;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.wire.Bytes;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Has other members confirm what is saved.
///
/// etcd applies no write while it scans its db for a HashKV. So a large db is confirmed by
/// [CompactionProof], and where that gives nothing, by scans within the [ScanBudget]. Neither
/// raises an alarm: a mismatch leads to a check of all members, as on a small db.
public final class HashVerifier {
  /// Kubernetes compacts every five minutes, to the revision of five minutes ago. So the first
  /// proof comes up to 15 minutes after a base.
  private static final Duration PROOF_PATIENCE = Duration.ofMinutes(20);

  private final RunState run;
  private final HistoryWriter writer;
  private final ObservedCluster observed;
  private final LinearizableRead now;

  public HashVerifier(RunState run, ObservedCluster observed) {
    this.run = run;
    this.writer = run.writer();
    this.observed = observed;
    this.now = observed.now();
  }

  /// Due a run early, so that the time between two is not more than the setting.
  public boolean isDue() {
    Settings.Schedule schedule = run.job().schedule();
    return observed.hasPassed(
        schedule
            .witness()
            .minus(Collections.min(List.of(schedule.every(), schedule.witness().dividedBy(4)))),
        writer.head().witnessed());
  }

  private boolean avoidsScans() {
    return run.job().schedule().scanBudgetShares() > 0 && !now.member().isSmall();
  }

  /// {@return whether the next witness is a routine one of a large db}
  public boolean isBudgeted() {
    return avoidsScans() && !writer.head().witnessed().equals(Instant.EPOCH) && !hasMismatch();
  }

  /// Only another check of all members ends the alarm about a member.
  private boolean hasMismatch() {
    return !writer.head().dissenters().isEmpty()
        || run.findAgentState()
            .filter(agentState -> !agentState.divergedMembers().isEmpty())
            .isPresent();
  }

  /// Makes use of a compaction since the last run. After a mismatch a witness is due at once.
  public void followCompaction() throws IOException {
    Set<Long> suspects = avoidsScans() ? new CompactionProof(run, observed).follow() : Set.of();
    if (!suspects.isEmpty() && !hasMismatch()) {
      writer.change(head -> head.withDissenters(suspects).witnessedAt(Instant.EPOCH));
    }
  }

  /// Takes the witness that is due, as far as the budget allows.
  public void verify() throws IOException {
    if (isBudgeted() && (expectsProof() || scanOneMember())) {
      // The checks of the repository that go with a witness keep their interval.
      writer.change(head -> head.witnessedAt(now.asked()));
    } else {
      verifyAllMembers();
    }
  }

  private boolean expectsProof() {
    return now.compactRevision() > 0
        && observed.cluster().voters().stream().anyMatch(AnsweringMember::storesHashes)
        && !observed.hasPassed(PROOF_PATIENCE, writer.head().lastProofOrBase());
  }

  /// {@return false if the member whose turn it was differs from the saved rows}
  private boolean scanOneMember() throws IOException {
    Head head = writer.head();
    Optional<Witness> witness = findBudgetedHash(head);
    if (witness.isEmpty()) {
      return true;
    }
    try (RowLedger ledger = new RowLedger()) {
      Bytes link = head.position().link();
      boolean isKept = run.workspace().loadLedger(ledger, link);
      Optional<Boolean> agrees = isKept ? ledger.agreesWith(witness.get()) : Optional.empty();
      long member = witness.get().member();
      if (!agrees.orElse(true)) {
        writer.change(last -> last.withDissenters(Set.of(member)));
        return false;
      }
      // Readers would count a member that gave segments as a proof of its own rows.
      if (member == head.baseMember() || !head.sources().contains(member)) {
        Witness.Verdict equal =
            member == head.baseMember() ? Witness.Verdict.ALONE : Witness.Verdict.EQUAL;
        writer.saveWitness(
            new MemberHashCheck(
                witness.get(), agrees.isPresent() ? equal : Witness.Verdict.OPEN, List.of()),
            head.newest(),
            link);
      }
      if (isKept) {
        run.workspace().keepLedger(ledger, link);
      }
      return true;
    }
  }

  private Optional<Witness> findBudgetedHash(Head head) throws IOException {
    Map<Long, AnsweringMember> members = new LinkedHashMap<>();
    observed.cluster().voters().stream()
        .filter(AnsweringMember::follows)
        .sorted(
            Comparator.comparing((AnsweringMember one) -> one.first().getLeader() == one.id())
                .thenComparing(
                    one -> one.id() == head.baseMember() || head.sources().contains(one.id())))
        .forEach(one -> members.put(one.id(), one));
    BackupJob job = run.job();
    return new ScanBudget(
            job.repository().store(),
            job.cluster().name(),
            run.workspace().owner(),
            job.schedule().scanBudgetShares(),
            run.clock())
        .spend(
            List.copyOf(members.keySet()),
            now.status().getDbSize(),
            id -> MemberHashCheck.ask(Objects.requireNonNull(members.get(id)), head.revision()));
  }

  /// Compares the members with the saved rows at the head's revision.
  private void verifyAllMembers() throws IOException {
    Head head = writer.head();
    try (RowLedger ledger = new RowLedger()) {
      boolean isKept = run.workspace().loadLedger(ledger, head.position().link());
      Optional<MemberHashCheck> hashCheck =
          perform(head, isKept ? ledger::agreesWith : _ -> Optional.empty());
      if (hashCheck.filter(held -> held.verdict() == Witness.Verdict.DIFFERS).isPresent()) {
        writer.change(last -> last.wantingBase("a witness differed"));
      }
      keep(hashCheck, head.newest(), head.position().link());
      compareMembers(hashCheck);
      if (isKept) {
        ledger.compact(hashCheck.map(held -> held.witness().compactRevision()).orElse(0L));
        run.workspace().keepLedger(ledger, head.position().link());
      }
    }
  }

  /// A check ends with the first member that agrees, so members that differed before are asked as
  /// well.
  private Optional<MemberHashCheck> perform(
      Head head, Function<Witness, Optional<Boolean>> comparison) {
    Map<Long, Optional<Witness>> answers = new HashMap<>();
    Function<AnsweringMember, Optional<Witness>> askOnce =
        member ->
            answers.computeIfAbsent(member.id(), _ -> MemberHashCheck.ask(member, head.revision()));
    Predicate<AnsweringMember> stillDiffers =
        member ->
            avoidsScans()
                && head.dissenters().contains(member.id())
                && !askOnce.apply(member).flatMap(comparison).orElse(true);
    return MemberHashCheck.perform(
            observed.cluster(), head.baseMember(), head.sources(), askOnce, comparison)
        .map(
            held ->
                new MemberHashCheck(
                    held.witness(),
                    held.verdict(),
                    Stream.concat(
                            held.dissenters().stream(),
                            observed.cluster().voters().stream().filter(stillDiffers))
                        .distinct()
                        .toList()));
  }

  /// Stores the witness of the head's base. On a large db, further members are scanned only after a
  /// mismatch.
  public void keepForBase(Optional<MemberHashCheck> hashCheck, Bytes link) throws IOException {
    keep(hashCheck, writer.head().base(), link);
    if (!avoidsScans() || hasMismatch()) {
      compareMembers(hashCheck);
    }
  }

  private void compareMembers(Optional<MemberHashCheck> hashCheck) throws IOException {
    Optional<AgentState> agentState = run.findAgentState();
    if (hashCheck.isPresent() && agentState.isPresent()) {
      agentState.get().compareMembers(observed.cluster(), hashCheck.get().witness());
    }
  }

  /// Stores the witness of a check, and reports the members that differ.
  private void keep(Optional<MemberHashCheck> hashCheck, ObjectName of, Bytes link)
      throws IOException {
    if (hashCheck.isPresent()) {
      writer.saveWitness(hashCheck.get(), of, link);
      List<Long> dissenters =
          hashCheck.get().dissenters().stream().map(AnsweringMember::id).toList();
      writer.change(head -> head.witnessedAt(now.asked()).withDissenters(dissenters));
      hashCheck
          .get()
          .dissenters()
          .forEach(
              member ->
                  run.problem(
                      new Finding(
                          Code.MEMBERS_DIFFER,
                          "the HashKV of %s at revision %d differs from what is saved"
                              .formatted(member, of.to()),
                          BackupHints.compareMembers(observed.cluster()))));
    } else {
      writer.change(head -> head.witnessedAt(Instant.EPOCH));
    }
  }

  /// Notes digests of all keys in the head, unless it has them since the last compaction.
  public void fingerprint() throws IOException {
    if (!observed.isOutdated()
        && writer
            .head()
            .findFingerprint()
            .filter(last -> last.compactRevision() == now.compactRevision())
            .isEmpty()) {
      Optional<Head.Fingerprint> print =
          observed.continuity().findFingerprint(observed.cluster(), writer.head().revision());
      if (print.isPresent()) {
        writer.change(head -> head.withFingerprint(print.get()));
        noteLiveKeys(print.get());
      }
    }
  }

  /// Only if the saved rows are those that the members have hashed.
  private void noteLiveKeys(Head.Fingerprint print) throws IOException {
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
