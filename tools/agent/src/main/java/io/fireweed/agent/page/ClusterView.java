package io.fireweed.agent.page;

import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.agent.status.ClusterMembers;
import io.fireweed.agent.status.Coverage;
import io.fireweed.agent.status.DrillRecord;
import io.fireweed.agent.status.MemberAgreement;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.health.Overview;
import io.fireweed.archive.health.Reach;
import io.fireweed.archive.object.DbUsage;
import io.fireweed.archive.object.EtcdWarning;
import io.fireweed.archive.object.Head;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.schema.MemberRow;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/// One cluster's entry in the overview: whether its backups are up to date, and its alarms.
record ClusterView(
    String id,
    String name,
    String repository,
    Verdict verdict,
    String told,
    Teller toldBy,
    boolean readable,
    Optional<Coverage.Mark> newest,
    Optional<Coverage.Mark> proven,
    Optional<Reach> reach,
    Optional<Instant> baseTime,
    Optional<Instant> copyTime,
    Optional<Drill> drill,
    List<Machine> machines,
    List<Member> members,
    Hashes hashes,
    Optional<Db> db,
    List<Warning> warnings,
    List<AlarmLine> alarms,
    boolean recovering) {
  enum Verdict {
    COVERED,
    ALARM,
    STARTING,
    UNKNOWN
  }

  enum Teller {
    AGENT,
    REPOSITORY
  }

  record Drill(
      Instant time,
      String machine,
      Optional<String> failure,
      long revision,
      long pointAgeMillis,
      long restoreMillis,
      long totalMillis) {
    static Drill of(DrillRecord drill) {
      return new Drill(
          drill.time(),
          drill.machine(),
          drill.failure(),
          drill.revision(),
          drill.pointAge().toMillis(),
          drill.restoring().toMillis(),
          drill.took().toMillis());
    }
  }

  record Machine(
      String name,
      String history,
      Overview.State state,
      Instant reached,
      long revision,
      String how,
      Optional<String> failure,
      long bytes,
      boolean storesMore) {
    static Machine of(Overview.Entry entry) {
      Folder folder = entry.folder();
      return new Machine(
          folder.machine(),
          folder.id(),
          entry.state(),
          folder.reached(),
          folder.savedRevision(),
          folder.head().flatMap(Head::findTick).isPresent() ? "agent" : "timer",
          folder.head().flatMap(Head::findFailure),
          folder.sizeBytes(),
          !folder.unlisted().isEmpty());
    }
  }

  record Member(String name, List<String> urls) {}

  record Hashes(MemberAgreement.Verdict verdict, String told) {}

  /// @param warning repeats an entry of `warnings`, for programs that already read it from this
  ///     field
  record Db(long bytes, Optional<Long> quotaBytes, long percent, Optional<AlarmLine> warning) {
    static Db of(DbUsage db, Function<Advice, String> advice) {
      Failure.Step next = Failure.Step.of(DbUsage.HINT, advice);
      return new Db(
          db.sizeBytes(),
          db.findQuotaBytes(),
          db.percent(),
          db.findWarning()
              .map(
                  text ->
                      new AlarmLine("quota", Optional.empty(), text, next.hint(), next.command())));
    }
  }

  record AlarmLine(
      String kind, Optional<String> code, String text, String hint, Optional<String> command) {}

  /// @param steps the remedy, in order
  record Warning(String kind, boolean stopsWrites, String text, List<Failure.Step> steps) {
    static Warning of(EtcdWarning warning, Function<Advice, String> advice) {
      return new Warning(
          warning.kind().word(),
          warning.kind().isAlarm(),
          warning.text(),
          warning.hint().lines().stream().map(step -> Failure.Step.of(step, advice)).toList());
    }
  }

  /// @param discovered the alarms about damage that the page has found while reading objects
  static ClusterView of(Listing listing, List<AgentAlarm> discovered, Instant now) {
    List<AlarmLine> alarms = new ArrayList<>();
    listing
        .failure()
        .ifPresent(
            failure ->
                alarms.add(
                    new AlarmLine(
                        AgentAlarm.Kind.REPOSITORY.word(),
                        Optional.empty(),
                        failure.error(),
                        failure.hint(),
                        failure.command())));
    List<AgentAlarm> more = new ArrayList<>(discovered);
    Optional<Coverage> told = Optional.empty();
    try {
      told = listing.voice().agent().findCoverage();
    } catch (IOException | Fault silent) {
      more.add(
          AgentAlarm.of(
              AgentAlarm.Kind.FAILING,
              silent,
              Advice.of("ask it as its own user: ").run("fireweed status -c FILE")));
    }
    Coverage coverage = told.orElse(listing.coverage());
    // Add the alarms that only the page's listing has, because the agent lists less often.
    Set<AgentAlarm.Kind> kinds =
        coverage.alarms().stream().map(AgentAlarm::kind).collect(Collectors.toSet());
    coverage =
        coverage
            .with(
                listing.coverage().alarms().stream()
                    .filter(alarm -> !kinds.contains(alarm.kind()))
                    .toList())
            .with(more);
    for (AgentAlarm alarm : coverage.alarms()) {
      Failure.Step next = Failure.Step.of(alarm.hint(), listing.voice().advice());
      alarms.add(
          new AlarmLine(
              alarm.kind().word(),
              Optional.of(alarm.code().word()),
              alarm.text(),
              next.hint(),
              next.command()));
    }
    Verdict verdict =
        listing.isUnknown()
            ? Verdict.UNKNOWN
            : !alarms.isEmpty()
                ? Verdict.ALARM
                : coverage.stored().isEmpty() ? Verdict.STARTING : Verdict.COVERED;
    Optional<Overview> overview = listing.found().map(Listing.Found::overview);
    List<ClusterGeneration> generations = overview.map(Overview::generations).orElse(List.of());
    MemberAgreement agreement = MemberAgreement.of(generations, coverage, now);
    List<MemberRow> named = listing.found().map(Listing.Found::members).orElse(List.of());
    return new ClusterView(
        listing.id(),
        !listing.name().isEmpty()
            ? listing.name()
            : overview.isPresent() ? "(this folder)" : "(none found)",
        coverage.repository(),
        verdict,
        told(verdict, coverage, alarms.size()),
        told.isPresent() ? Teller.AGENT : Teller.REPOSITORY,
        listing.isReadable(),
        coverage.complete(),
        coverage.proven(),
        coverage.findReach(),
        coverage.base(),
        coverage.copied(),
        coverage.drill().map(Drill::of),
        overview.stream()
            .flatMap(known -> known.entries().stream())
            .map(Machine::of)
            .sorted(Comparator.comparing(Machine::state).thenComparing(Machine::name))
            .toList(),
        ClusterMembers.clientUrls(generations, named).entrySet().stream()
            .map(member -> new Member(member.getKey(), member.getValue()))
            .toList(),
        new Hashes(agreement.verdict(), agreement.evidence()),
        coverage.db().map(db -> Db.of(db, listing.voice().advice())),
        coverage.warnings().stream()
            .map(warning -> Warning.of(warning, listing.voice().advice()))
            .toList(),
        alarms,
        listing.found().filter(Listing.Found::isRecovering).isPresent());
  }

  private static String told(Verdict verdict, Coverage coverage, int alarmCount) {
    return switch (verdict) {
      case UNKNOWN -> "The repository cannot be read, so nothing is known of these backups.";
      case STARTING -> "The first backup is under way.";
      case ALARM ->
          (alarmCount == 1 ? "One alarm needs you. " : alarmCount + " alarms need you. ")
              + coverage
                  .complete()
                  .map(mark -> "The backups reach revision " + mark.revision() + ".")
                  .orElse("There is nothing to restore.");
      case COVERED ->
          "The backups are up to date"
              + (coverage.proven().isEmpty()
                  ? ", but no second member has confirmed them."
                  : ", and confirmed up to revision " + coverage.proven().get().revision() + ".");
    };
  }
}
