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

/// One plan, as of the last [Plans#refresh]. Its state follows from which files there are.
public final class Plan {
  static final String KIND = "plan";

  /// The format of the step that a release which cannot leave out locks must refuse.
  private static final int FORMAT_WITHOUT_LOCKS = 3;

  private final Plans files;
  private final PlanDefinition first;

  /// Whether machines may still act on it.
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

  /// {@return the label of a step that has nothing more to say}
  public static Label blank() {
    return Label.of(KIND);
  }

  /// {@return what it is about, with the voters that machines have found since it was opened}
  public PlanDefinition definition() {
    return files.findAmended(id()).orElse(first);
  }

  /// {@return what it was about when it was opened}
  public PlanDefinition first() {
    return first;
  }

  /// {@return the opening by its steps, if that may be another than the first}
  ///
  /// The point ends all amendments, and holds the opening that it was fixed for.
  Optional<PlanDefinition> readAmended() throws IOException {
    Optional<Roster> roster = findRoster();
    if (has(Step.POINT, "") && (roster.isPresent() || files.hasRead(path(Step.POINT, "")))) {
      return files.findDefinition(path(Step.POINT, ""));
    }
    return roster.map(found -> first.withVoters(found.voters()));
  }

  /// {@return the voters by the furthest member that has told of others than the backups saw}
  public Optional<Roster> findRoster() throws IOException {
    return every(Step.VOTERS).stream().map(Roster::of).max(Roster.ORDER);
  }

  /// {@return the URLs that machines know, and that belonged to no member when they told them}
  public List<String> addresses() throws IOException {
    return every(Step.ADDRESSES).stream().flatMap(label -> label.all("url").stream()).toList();
  }

  /// Also the steps of machines that the plan has no name for.
  private List<Label> every(Step step) throws IOException {
    return files.findAll(prefix(step));
  }

  private String prefix(Step step) {
    return Plans.FOLDER + "plan-" + id() + "-" + step.word() + ".";
  }

  /// {@return whether the operator has called an old member lost, by its name or an address}
  public boolean isLost(String name) {
    return has(Step.LOST, name)
        || definition().findVoter(name).stream()
            .flatMap(voter -> Stream.of(voter.clientUrls(), voter.peerUrls()))
            .flatMap(urls -> Address.all(urls).stream())
            .anyMatch(address -> has(Step.LOST, address.toString()));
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

  /// {@return the machines to show} One that a name moves away from is shown only if it takes part.
  public List<String> machines() throws IOException {
    List<String> unreported = unreported();
    return definition().names().stream()
        .filter(
            name ->
                name.equals(PlanDefinition.memberOf(name))
                    || has(Step.REPORT, name)
                    || unreported.contains(name))
        .toList();
  }

  /// {@return the machines without which an open plan does not go on, or does not end}
  public List<String> awaited() throws IOException {
    return has(Step.POINT, "")
        ? expected().stream().filter(name -> !has(Step.IN, name)).toList()
        : unreported();
  }

  /// {@return how far a machine has come, in a word or two}
  public String standing(String name) {
    return Stream.of(Step.IN, Step.WITHOUT, Step.BUILT, Step.REPORT, Step.DOWN, Step.LOST)
        .filter(step -> step == Step.LOST ? isLost(name) : has(step, name))
        .findFirst()
        .map(
            step ->
                step == Step.WITHOUT ? "left out" : step == Step.REPORT ? "reported" : step.word())
        .orElse("awaited");
  }

  /// {@return the members that were not left out}
  public List<String> expected() {
    return Peer.names(definition().members()).stream()
        .filter(name -> !has(Step.WITHOUT, name))
        .toList();
  }

  /// {@return the machines whose reports the point waits for}
  ///
  /// One that is lost is waited for only if the cluster is to start with it.
  public List<String> unreported() throws IOException {
    List<String> starters = starters();
    Set<String> stopped = stoppedBy(Step.REPORT, definition().oldVoters());
    return definition().names().stream()
        .filter(name -> !has(Step.REPORT, name) && !has(Step.WITHOUT, name))
        .filter(
            name ->
                starters.contains(name)
                    || !(isLost(PlanDefinition.memberOf(name))
                        || stopped.contains(PlanDefinition.memberOf(name))))
        .toList();
  }

  /// {@return the members with which the cluster would start, if the point were fixed now}
  ///
  /// A machine that works from a copy cannot record that it was built, so it joins afterwards.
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

  /// {@return whether its cluster may have taken writes, however the plan has ended since}
  public boolean hasReplaced() throws IOException {
    if (has(Step.ABANDONED, "") || having(Step.BUILT).isEmpty()) {
      return false;
    }
    return !having(Step.IN).isEmpty()
        || having(Step.BUILT).size()
            > findRecoveryPoint().map(recoveryPoint -> recoveryPoint.voters().size()).orElse(0) / 2;
  }

  /// {@return whether it seems expired only because it was opened after `now`}
  public boolean isAheadOf(Instant now) {
    return state(now) == State.EXPIRED && definition().time().isAfter(now);
  }

  /// Gives its cluster up.
  public void abandon() throws IOException {
    note(Step.CANCELLED, "");
    note(Step.ABANDONED, "");
  }

  /// Refuses a list that lacks a member which it has made.
  public void requireAllNamed(List<String> lost) {
    if (!lost.containsAll(made())) {
      throw new RefusedException(
          Code.WRONG_MEMBERS,
          "cannot abandon plan %s: --lost must name every member that it has made, which are %s"
              .formatted(id(), String.join(", ", made())),
          howToAbandon());
    }
  }

  public Advice howToAbandon() {
    return Advice.of("to give that plan's cluster up with all its writes, stop its members, then: ")
        .run("fireweed recover cancel REPO --id " + id() + " --lost " + String.join(",", made()));
  }

  /// {@return the names of the members that it has built, or that have joined}
  public List<String> made() {
    return definition().names().stream()
        .filter(name -> has(Step.BUILT, name) || has(Step.IN, name))
        .toList();
  }

  /// {@return the voters of the furthest disk, if the plan lacks one of them and it has that
  /// revision}
  public Optional<List<Peer>> findLaterVoters(long revision) throws IOException {
    return findDiskVoters(revision).filter(voters -> !definition().unknown(voters).isEmpty());
  }

  /// {@return the voters of the furthest disk, if it has that revision}
  public Optional<List<Peer>> findDiskVoters(long revision) throws IOException {
    Set<Long> replaced = files.replaced().keySet();
    Optional<Roster> furthest =
        reports().values().stream()
            .filter(report -> !replaced.contains(report.trace().cluster()))
            .filter(
                report ->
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

  /// Writes a step, unless it is there. {@return what it holds now, which may be another's}
  public Label write(Step step, String about, Label content) throws IOException {
    return files.write(path(step, about), content);
  }

  /// Writes a step that has nothing more to say.
  public void note(Step step, String about) throws IOException {
    Label _ = write(step, about, blank());
  }

  /// Writes a step in place of what it held.
  public void renew(Step step, String about, Label content) throws IOException {
    files.replace(path(step, about), content);
  }

  /// {@return a step that is renewed, as it is now}
  public Optional<Label> findRenewed(Step step, String about) throws IOException {
    files.forget(path(step, about));
    return find(step, about);
  }

  /// Takes back that a member is down.
  public void retract(String member) throws IOException {
    files.delete(path(Step.DOWN, member));
  }

  /// Takes back that a member is down, and ends a plan that nothing else has been written to.
  public void withdraw(String member) throws IOException {
    retract(member);
    if (having(Step.DOWN).isEmpty()
        && having(Step.REPORT).isEmpty()
        && find(Step.OPEN, "").filter(label -> label.find("by").isPresent()).isPresent()) {
      note(Step.CANCELLED, "");
    }
  }

  /// {@return those of some voters that a kind of step tells to be stopped}
  public Set<String> stoppedBy(Step step, List<Peer> voters) throws IOException {
    Set<String> stopped = new TreeSet<>();
    for (Label label : every(step)) {
      stopped.addAll(stoppedBy(label, voters));
    }
    return stopped;
  }

  /// {@return the same by one step} A name may have been another machine's when it was written.
  public static List<String> stoppedBy(Label step, List<Peer> voters) {
    List<String> urls = step.all("stopped-at");
    return Peer.names(
        voters.stream()
            .filter(
                voter ->
                    step.all("stopped").contains(voter.name())
                        && (urls.isEmpty() || urls.equals(voter.peerUrls())))
            .toList());
  }

  /// {@return a step that tells a voter to be stopped}
  public static Label stopping(Label step, Optional<Peer> voter) {
    return step.withAll("stopped", voter.map(Peer::name).stream().toList())
        .withAll("stopped-at", voter.map(Peer::peerUrls).orElse(List.of()));
  }

  /// {@return the names under which another machine has reported than the one that has them now}
  public List<String> misreported() throws IOException {
    List<String> names = new ArrayList<>();
    for (String name : having(Step.REPORT)) {
      if (find(Step.REPORT, name)
          .filter(
              label ->
                  label.all("stopped").stream()
                          .anyMatch(Peer.names(definition().oldVoters())::contains)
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

  /// Fixes the point, unless another machine has. The file holds all that a machine needs of the
  /// plan.
  ///
  /// A store without a conditional write lets two machines do it. So each also leaves the digest of
  /// what it has found, and lists those before it acts: of two, at least one sees the other.
  public void fix(RecoveryPoint recoveryPoint, List<ObjectName> objects) throws IOException {
    Label _ =
        write(
            Step.POINT,
            "",
            recoveryPoint
                .into(definition().label())
                .withAll("object", objects.stream().map(ObjectName::text).toList()));
  }

  /// Makes release 0.2.0 refuse a plan that leaves out locks, which it would restore.
  ///
  /// Every command that follows a plan reads all steps `addresses` before it stops anything. The
  /// guard and the backups read none of them. They do read `open` and `point`, which keep format 1.
  void shutOutEarlierReleases() throws IOException {
    if (first.findDroppedLocks().isPresent()) {
      Label _ = write(Step.ADDRESSES, "locks@plan", blank().inFormat(FORMAT_WITHOUT_LOCKS));
    }
  }

  public Optional<RecoveryPoint> findRecoveryPoint() throws IOException {
    return find(Step.POINT, "").map(RecoveryPoint::of);
  }

  /// {@return the verdict, once it is certain that no machine acts on another}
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
          Advice.of("begin anew: ")
              .run("fireweed recover cancel REPO")
              .and("; then this command on each machine"));
    }
    return recoveryPoint;
  }

  /// {@return the id of the new cluster, once a member of it was built}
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

  /// {@return what stands before the names of the objects that surviving disks add}
  public String tailPrefix() {
    return "survivors/" + id() + "-";
  }

  /// {@return the file of a step, in the store}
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

  /// {@return the backups that it restores}
  public ClusterGeneration generationIn(Catalog catalog) throws IOException {
    ClusterGenerations generations = new ClusterGenerations(catalog);
    return generations.choose(new Moment.Latest(), definition().findHistoryToName(generations));
  }
}
