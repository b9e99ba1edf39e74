package io.fireweed.agent.page;

import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.agent.status.ClusterMembers;
import io.fireweed.agent.status.Coverage;
import io.fireweed.agent.status.DrillRecord;
import io.fireweed.agent.status.MachineSilence;
import io.fireweed.agent.status.MemberAgreement;
import io.fireweed.agent.status.ServiceHints;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.health.Overview;
import io.fireweed.archive.health.Reach;
import io.fireweed.archive.object.DbUsage;
import io.fireweed.archive.object.EtcdWarning;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.MemberNames;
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
import java.util.stream.Stream;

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
    Optional<ReachView> reach,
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

  record ReachView(Instant since, Instant until, long millis, List<Reach.Outage> outages) {
    static ReachView of(Reach reach) {
      return new ReachView(
          reach.since(), reach.until(), reach.length().toMillis(), reach.outages());
    }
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
          drill.machineTitle(),
          drill.failure(),
          drill.revision(),
          drill.pointAge().toMillis(),
          drill.restoring().toMillis(),
          drill.took().toMillis());
    }
  }

  /// @param stopped whether it has recently ceased to make backups
  record Machine(
      String name,
      String history,
      Overview.State state,
      boolean stopped,
      Instant reached,
      long revision,
      String how,
      Optional<String> failure,
      long bytes,
      boolean storesMore) {
    static Machine of(Overview.Entry entry, MachineSilence silence) {
      Folder folder = entry.folder();
      return new Machine(
          folder.machineTitle(),
          folder.id(),
          entry.state(),
          silence.hasStopped(entry),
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

  /// @param warning repeats one of the warnings, for programs that already read it from this field
  record Db(long bytes, Optional<Long> quotaBytes, long percent, Optional<Quota> warning) {
    record Quota(String kind, String text, String hint, Optional<String> command) {}

    static Optional<Db> findIn(Coverage coverage, Function<Advice, String> advice) {
      return coverage.db().map(db -> of(db, coverage.warnings(), advice));
    }

    static Db of(DbUsage db, List<EtcdWarning> warnings, Function<Advice, String> advice) {
      Step next = Step.of(DbUsage.HINT, advice).getFirst();
      return new Db(
          db.sizeBytes(),
          db.findQuotaBytes(),
          db.percent(),
          warnings.stream()
              .filter(warning -> warning.kind() == EtcdWarning.Kind.QUOTA)
              .map(EtcdWarning::text)
              .findFirst()
              .or(() -> db.findWarning(MemberNames.UNKNOWN))
              .map(text -> new Quota("quota", text, next.hint(), next.command())));
    }
  }

  record AlarmLine(String kind, Optional<String> code, String text, List<Step> steps) {}

  /// @param steps the remedy, in order
  record Warning(String kind, boolean stopsWrites, String text, List<Step> steps) {
    static Warning of(EtcdWarning warning, Function<Advice, String> advice) {
      return new Warning(
          warning.kind().word(),
          warning.kind().isAlarm(),
          warning.text(),
          Step.of(warning.hint(), advice));
    }

    static Warning ofStoppedAgent(String machine) {
      return new Warning(
          "agent_stopped",
          /* stopsWrites= */ false,
          "the agent on " + machine + " has stopped, or cannot reach the repository",
          Step.of(
              Advice.of("on that machine, " + ServiceHints.HERE.readLog())
                  .and("\nif the machine was retired, this warning ends after a week"),
              Advice::text));
    }
  }

  /// @param discovered the alarms about damage that the page has found while reading objects
  static ClusterView of(Listing listing, List<AgentAlarm> discovered, Instant now) {
    List<AlarmLine> alarms = new ArrayList<>();
    listing
        .failure()
        .ifPresent(failure ->
            alarms.add(
                new AlarmLine(
                    AgentAlarm.Kind.REPOSITORY.word(),
                    Optional.empty(),
                    failure.error(),
                    failure.steps())));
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
      alarms.add(
          new AlarmLine(
              alarm.kind().word(),
              Optional.of(alarm.code().word()),
              alarm.text(),
              Step.of(alarm.hint(), listing.voice().advice())));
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
    // A protected copy has the heads as they were when it last caught up.
    MachineSilence silence =
        new MachineSilence(
            overview.map(Overview::skews).orElse(List.of()), coverage.copied().orElse(now));
    List<Machine> machines =
        overview.stream()
            .flatMap(known -> known.entries().stream())
            .map(entry -> Machine.of(entry, silence))
            .sorted(Comparator.comparing(Machine::state).thenComparing(Machine::name))
            .toList();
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
        coverage.findReach().map(ReachView::of),
        coverage.base(),
        coverage.copied(),
        coverage.drill().map(Drill::of),
        machines,
        ClusterMembers.clientUrls(generations, named).entrySet().stream()
            .map(member -> new Member(member.getKey(), member.getValue()))
            .toList(),
        new Hashes(agreement.verdict(), agreement.evidence()),
        Db.findIn(coverage, listing.voice().advice()),
        warnings(coverage, machines, listing.voice().advice()),
        alarms,
        listing.found().filter(Listing.Found::isRecovering).isPresent());
  }

  /// A machine without an agent gets no warning, because its backups may have been made by hand.
  private static List<Warning> warnings(
      Coverage coverage, List<Machine> machines, Function<Advice, String> advice) {
    return Stream.concat(
            coverage.warnings().stream().map(warning -> Warning.of(warning, advice)),
            machines.stream()
                .filter(machine -> machine.stopped() && machine.how().equals("agent"))
                .map(machine -> Warning.ofStoppedAgent(machine.name())))
        .toList();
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
