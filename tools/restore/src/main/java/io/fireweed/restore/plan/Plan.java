package io.fireweed.restore.plan;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.compare.GracePeriods;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.host.FireweedRelease;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// One recovery plan, as the last [Plans#refresh] has listed it. The plan's state is not stored,
/// but follows from which of its files exist.
public final class Plan {
  static final String KIND = "plan";

  private final Plans files;
  private final PlanDefinition first;

  /// Machines may act on a plan only while it is `OPEN`.
  public enum State {
    OPEN,
    FINISHED,
    EXPIRED,
    CANCELLED;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  Plan(Plans files, PlanDefinition first) {
    this.files = files;
    this.first = first;
  }

  /// {@return the content of a step that has no fields of its own}
  public static Label blank() {
    return Label.of(KIND);
  }

  /// {@return the plan's definition, including the old voters that machines have found since the
  /// plan was opened}
  public PlanDefinition definition() {
    return files.findAmended(id()).orElse(first);
  }

  /// {@return the plan's definition as it was when the plan was opened}
  public PlanDefinition first() {
    return first;
  }

  /// {@return the plan's definition as later steps have amended it; nothing if no step can have
  /// changed it}
  ///
  /// Once the recovery point is fixed, the definition cannot change any more: the step `point`
  /// holds the definition for which the point was chosen.
  Optional<PlanDefinition> readAmended() throws IOException {
    Optional<Roster> roster = findRoster();
    if (has(Step.POINT, "") && (roster.isPresent() || files.hasRead(path(Step.POINT, "")))) {
      return files.findDefinition(path(Step.POINT, ""));
    }
    return roster.map(found -> first.withVoters(found.voters()));
  }

  /// {@return the most recent list of voters among the steps `voters`} A machine writes such a step
  /// if it finds other voters than the backups have recorded.
  public Optional<Roster> findRoster() throws IOException {
    return readSteps(Step.VOTERS).stream().map(Roster::of).max(Roster.ORDER);
  }

  /// {@return the URLs that machines have reported because they belonged to no member of the plan}
  public List<String> addresses() throws IOException {
    return readSteps(Step.ADDRESSES).stream().flatMap(label -> label.all("url").stream()).toList();
  }

  /// Reads all steps of one kind, including those of machines that the plan's definition does not
  /// name.
  private List<Label> readSteps(Step step) throws IOException {
    return files.findAll(prefix(step));
  }

  private String prefix(Step step) {
    return Plans.FOLDER + "plan-" + id() + "-" + step.word() + ".";
  }

  /// {@return whether the operator has named an old member in `--lost`, by its name or by an
  /// address}
  public boolean isLost(String name) {
    return has(Step.LOST, name)
        || definition().findVoter(name).stream()
            .flatMap(voter -> Stream.of(voter.clientUrls(), voter.peerUrls()))
            .flatMap(urls -> Address.all(urls).stream())
            .anyMatch(address -> has(Step.LOST, address.toString()));
  }

  /// {@return the release of Fireweed that has opened the plan; nothing for 0.5.0 and earlier}
  public Optional<String> findOpeningRelease() throws IOException {
    return find(Step.OPEN, "").flatMap(label -> label.find(FireweedRelease.FIELD));
  }

  public String id() {
    return first.id();
  }

  public State state(Instant now) {
    if (has(Step.CANCELLED, "")) {
      return State.CANCELLED;
    }
    if (!having(Step.IN).isEmpty() && having(Step.IN).containsAll(expected())) {
      return State.FINISHED;
    }
    return Duration.between(definition().time(), now).abs().compareTo(GracePeriods.OPEN_PLAN) < 0
        ? State.OPEN
        : State.EXPIRED;
  }

  /// {@return the names of the machines to show to the operator} If a member moves to another
  /// address, its former machine is included only if it has reported or its report is awaited.
  public List<String> machines() throws IOException {
    List<String> unreported = unreported();
    return definition().names().stream()
        .filter(name ->
            name.equals(PlanDefinition.memberOf(name))
                || has(Step.REPORT, name)
                || unreported.contains(name))
        .toList();
  }

  /// {@return the machines that an open plan waits for} Until the recovery point is fixed, the plan
  /// waits for reports. After that, it waits for the new members to vote and catch up.
  public List<String> awaited() throws IOException {
    return has(Step.POINT, "")
        ? expected().stream().filter(name -> !has(Step.IN, name)).toList()
        : unreported();
  }

  /// {@return a machine's progress in a word or two, such as `reported`}
  public String standing(String name) {
    return Stream.of(Step.IN, Step.WITHOUT, Step.BUILT, Step.REPORT, Step.DOWN, Step.LOST)
        .filter(step -> step == Step.LOST ? isLost(name) : has(step, name))
        .findFirst()
        .map(step ->
            step == Step.WITHOUT ? "left out" : step == Step.REPORT ? "reported" : step.word())
        .orElse("awaited");
  }

  /// {@return the names of the new members, except those that the operator has named in
  /// `--without`}
  public List<String> expected() {
    return Peer.names(definition().members()).stream()
        .filter(name -> !has(Step.WITHOUT, name))
        .toList();
  }

  /// {@return the machines that must still report before the recovery point can be fixed}
  ///
  /// The report of a lost member, or of a member that another machine has reported as stopped, is
  /// needed only if the new cluster is to start with that member.
  public List<String> unreported() throws IOException {
    List<String> starters = starters();
    Set<String> stopped = stoppedBy(Step.REPORT, definition().oldVoters());
    return definition().names().stream()
        .filter(name -> !has(Step.REPORT, name) && !has(Step.WITHOUT, name))
        .filter(name ->
            starters.contains(name)
                || !(isLost(PlanDefinition.memberOf(name))
                    || stopped.contains(PlanDefinition.memberOf(name))))
        .toList();
  }

  /// {@return the members with which the new cluster would start, if the recovery point were fixed
  /// now}
  ///
  /// A machine that works from a copy of the repository cannot record that it has built its member,
  /// so it joins the cluster later.
  public List<String> starters() throws IOException {
    List<String> starters = new ArrayList<>();
    for (String name : definition().founder().map(List::of).orElseGet(this::expected)) {
      if (find(Step.REPORT, name)
          .flatMap(label -> label.find("access"))
          .filter("copy"::equals)
          .isEmpty()) {
        starters.add(name);
      }
    }
    return starters;
  }

  /// {@return whether the plan's new cluster may have accepted writes, and so has replaced the old
  /// cluster} That stays true if the plan expires or is cancelled, but not if it is abandoned.
  public boolean hasReplaced() throws IOException {
    if (has(Step.ABANDONED, "") || having(Step.BUILT).isEmpty()) {
      return false;
    }
    return !having(Step.IN).isEmpty()
        || having(Step.BUILT).size()
            > findRecoveryPoint().map(recoveryPoint -> recoveryPoint.voters().size()).orElse(0) / 2;
  }

  /// {@return whether the plan counts as expired only because its time is far ahead of `now`, as
  /// when clocks differ}
  public boolean isAheadOf(Instant now) {
    return state(now) == State.EXPIRED && definition().time().isAfter(now);
  }

  /// Gives up the plan's new cluster with all its writes, so that the old cluster may run again.
  public void abandon() throws IOException {
    note(Step.CANCELLED, "");
    note(Step.ABANDONED, "");
  }

  /// Refuses to abandon the plan unless `--lost` names every member that the plan has created.
  public void requireAllNamed(List<String> lost) {
    if (!lost.containsAll(made())) {
      throw new RefusedException(
          Code.WRONG_MEMBERS,
          "cannot abandon plan %s: --lost must name every member that it has made, which are %s"
              .formatted(id(), String.join(", ", made())),
          howToAbandon());
    }
  }

  /// {@return whether a majority of the old voters has reported an intact log}
  public boolean hasQuorumOfLogs() throws IOException {
    return RecoveryPoint.hasQuorumOfLogs(reports().values(), definition().oldVoters().size());
  }

  /// @param why words that end with a colon and a space
  public static Advice howToBeginAgain(String why) {
    return Advice.of(why)
        .run("fireweed recover cancel REPO")
        .and("; then this command on each machine");
  }

  public Advice howToAbandon() {
    return Advice.of("to give that plan's cluster up with all its writes, stop its members, then: ")
        .run("fireweed recover cancel REPO --id " + id() + " --lost " + String.join(",", made()));
  }

  /// {@return the names of the new members that were built from this plan, or have joined its
  /// cluster}
  public List<String> made() {
    return definition().names().stream()
        .filter(name -> has(Step.BUILT, name) || has(Step.IN, name))
        .toList();
  }

  /// {@return the result of [#findDiskVoters], but only if the plan does not know one of those
  /// voters}
  public Optional<List<Peer>> findLaterVoters(long revision) throws IOException {
    return findDiskVoters(revision).filter(voters -> !definition().unknown(voters).isEmpty());
  }

  /// {@return the voters on the most advanced disk that has reported, if that disk has committed at
  /// least `revision`} Disks of replaced clusters are ignored. Nothing is returned if an earlier
  /// plan has recorded a more recent list of voters.
  public Optional<List<Peer>> findDiskVoters(long revision) throws IOException {
    Set<Long> replaced = files.replaced().keySet();
    Optional<Roster> furthest =
        reports().values().stream()
            .filter(report -> !replaced.contains(report.trace().cluster()))
            .filter(report ->
                !report.trace().voters().isEmpty() && report.committed().revision() >= revision)
            .max(
                Comparator.comparing(
                    Report::committed,
                    Comparator.comparingLong(Candidate::revision).thenComparing(Candidate::end)))
            .map(Report::roster);
    return furthest.isEmpty() || files.knewBetter(definition(), furthest.get())
        ? Optional.empty()
        : furthest.map(Roster::voters);
  }

  /// @param about a member's name; empty for a step of the whole plan
  public boolean has(Step step, String about) {
    return files.has(path(step, about));
  }

  public List<String> having(Step step) {
    return files.hasAny(prefix(step))
        ? definition().names().stream().filter(name -> has(step, name)).toList()
        : List.of();
  }

  public Optional<Label> find(Step step, String about) throws IOException {
    return files.find(path(step, about));
  }

  /// Writes a step, unless it exists. Returns the stored content, which another machine may have
  /// written.
  public Label write(Step step, String about, Label content) throws IOException {
    return files.write(path(step, about), content);
  }

  /// Writes a step that has no fields of its own, unless it exists.
  public void note(Step step, String about) throws IOException {
    Label _ = write(step, about, blank());
  }

  /// Writes a step, and overwrites it if it exists.
  public void renew(Step step, String about, Label content) throws IOException {
    files.replace(path(step, about), content);
  }

  /// Reads a step from the repository instead of the cache, because [#renew] may have overwritten
  /// it.
  public Optional<Label> findRenewed(Step step, String about) throws IOException {
    files.forget(path(step, about));
    return find(step, about);
  }

  /// Deletes the step that says that a member is down.
  public void retract(String member) throws IOException {
    files.delete(path(Step.DOWN, member));
  }

  /// Deletes the step that says that a member is down. The plan is cancelled too if a machine has
  /// opened it by itself, and no step `down` or `report` is left.
  public void withdraw(String member) throws IOException {
    retract(member);
    if (having(Step.DOWN).isEmpty()
        && having(Step.REPORT).isEmpty()
        && find(Step.OPEN, "").filter(label -> label.find("by").isPresent()).isPresent()) {
      note(Step.CANCELLED, "");
    }
  }

  /// {@return the names of the given voters that any step of one kind reports as stopped}
  public Set<String> stoppedBy(Step step, List<Peer> voters) throws IOException {
    Set<String> stopped = new TreeSet<>();
    for (Label label : readSteps(step)) {
      stopped.addAll(stoppedBy(label, voters));
    }
    return stopped;
  }

  /// {@return the names of the given voters that one step reports as stopped} The peer URLs must
  /// match too, because the member may have moved to another machine than the one that wrote the
  /// step.
  public static List<String> stoppedBy(Label step, List<Peer> voters) {
    List<String> urls = step.all("stopped-at");
    return Peer.names(
        voters.stream()
            .filter(voter ->
                step.all("stopped").contains(voter.name())
                    && (urls.isEmpty() || urls.equals(voter.peerUrls())))
            .toList());
  }

  /// {@return the step with the fields that report a voter as stopped}
  public static Label stopping(Label step, Optional<Peer> voter) {
    return step.withAll("stopped", voter.map(Peer::name).stream().toList())
        .withAll("stopped-at", voter.map(Peer::peerUrls).orElse(List.of()));
  }

  /// {@return the names whose reports came from a former address of the member} Such a report says
  /// nothing about the machine on which the member ran last.
  public List<String> misreported() throws IOException {
    List<String> names = new ArrayList<>();
    for (String name : having(Step.REPORT)) {
      if (find(Step.REPORT, name)
          .filter(label ->
              label.all("stopped").stream().anyMatch(Peer.names(definition().oldVoters())::contains)
                  && stoppedBy(label, definition().oldVoters()).isEmpty())
          .isPresent()) {
        names.add(name);
      }
    }
    return names;
  }

  public SortedMap<String, Report> reports() throws IOException {
    SortedMap<String, Report> reports = new TreeMap<>();
    for (String name : having(Step.REPORT)) {
      find(Step.REPORT, name).ifPresent(label -> reports.put(name, Report.of(label)));
    }
    return reports;
  }

  /// Stores the recovery point, unless another machine has stored one. The file also holds the
  /// plan's definition, so a machine needs no other file of the plan.
  ///
  /// On a store without conditional writes, two machines can both store a point.
  /// [#confirmRecoveryPoint] detects that.
  public void fix(RecoveryPoint recoveryPoint, List<ObjectName> objects) throws IOException {
    Label _ =
        write(
            Step.POINT,
            "",
            recoveryPoint
                .into(definition().label())
                .withAll(FireweedRelease.FIELD, findOpeningRelease().stream().toList())
                .withAll("object", objects.stream().map(ObjectName::text).toList()));
  }

  public Optional<RecoveryPoint> findRecoveryPoint() throws IOException {
    return find(Step.POINT, "").map(RecoveryPoint::of);
  }

  /// {@return the recovery point, after making sure that no machine acts on a different point}
  ///
  /// Each machine writes a step that is named after the digest of the point it has read, and then
  /// lists those steps. So if two machines have read different points, at least one of them
  /// notices.
  public RecoveryPoint confirmRecoveryPoint() throws IOException {
    RecoveryPoint recoveryPoint = findRecoveryPoint().orElseThrow();
    PlanDefinition fixed = files.findDefinition(path(Step.POINT, "")).orElseThrow();
    note(
        Step.POINT,
        recoveryPoint.digest()
            + (fixed.members().equals(first.members())
                ? ""
                : Sha256Trailer.of(fixed.terms().encode(Keys.NONE).segment())
                    .slice(0, Integer.BYTES)
                    .toHex()));
    files.refresh();
    if (files.count(Plans.FOLDER + "plan-" + id() + "-point.") > 2) {
      throw new RefusedException(
          Code.PLAN_OUTDATED,
          "plan " + id() + " cannot continue: two machines chose different restore points at once",
          howToBeginAgain("begin anew: "));
    }
    return recoveryPoint;
  }

  /// {@return the id of the new cluster, once one of its members has been built}
  public Optional<Long> findClusterId() throws IOException {
    List<String> built = having(Step.BUILT);
    for (String name : built) {
      try {
        return find(Step.BUILT, name).map(label -> label.number("cluster-id"));
      } catch (CorruptException damaged) {
        if (name.equals(built.getLast())) {
          throw damaged;
        }
      }
    }
    return Optional.empty();
  }

  /// {@return the prefix of the objects that hold the writes which surviving disks add to the
  /// backups}
  public String tailPrefix() {
    return "survivors/" + id() + "-";
  }

  /// {@return the name of a step's file in the store}
  public String path(Step step, String about) {
    StringBuilder name =
        new StringBuilder(
            Plans.FOLDER + "plan-" + id() + "-" + step.word() + (about.isEmpty() ? "" : "."));
    for (byte one : about.getBytes(StandardCharsets.UTF_8)) {
      boolean isPlain = (one >= 'a' && one <= 'z') || (one >= '0' && one <= '9') || one == '-';
      name.append(isPlain ? Character.toString(one) : "." + HexFormat.of().toHexDigits(one));
    }
    return name + ".txt";
  }

  /// {@return the backups from which this plan restores}
  public ClusterGeneration generationIn(Catalog catalog) throws IOException {
    ClusterGenerations generations = new ClusterGenerations(catalog);
    return generations.choose(new Moment.Latest(), definition().findHistoryToName(generations));
  }
}
