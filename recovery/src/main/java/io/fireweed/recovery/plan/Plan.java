package io.fireweed.recovery.plan;

import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectName;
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

/// One plan, as of the last [Plans#refresh]. Its state follows from which files there are.
public final class Plan {
  static final String KIND = "plan";
  private static final Duration LIFE = Duration.ofHours(24);

  private final Plans files;
  private final Opening opening;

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

  Plan(Plans files, Opening opening) {
    this.files = files;
    this.opening = opening;
  }

  /// {@return the label of a step that has nothing more to say}
  public static Label blank() {
    return Label.of(KIND);
  }

  public Opening opening() {
    return opening;
  }

  public String id() {
    return opening.id();
  }

  public State state(Instant now) {
    if (has(Step.CANCELLED, "")) {
      return State.CANCELLED;
    }
    if (!having(Step.IN).isEmpty() && having(Step.IN).containsAll(expected())) {
      return State.FINISHED;
    }
    return Duration.between(opening.time(), now).abs().compareTo(LIFE) < 0
        ? State.OPEN
        : State.EXPIRED;
  }

  /// {@return the members that were not left out}
  public List<String> expected() {
    return Peer.names(opening.members()).stream().filter(name -> !has(Step.WITHOUT, name)).toList();
  }

  /// {@return the machines whose reports the point waits for}
  ///
  /// One that is lost is waited for only if the cluster is to start with it.
  public List<String> unreported() throws IOException {
    List<String> starters = starters();
    Set<String> stopped = stoppedBy(Step.REPORT);
    return opening.names().stream()
        .filter(name -> !has(Step.REPORT, name) && !has(Step.WITHOUT, name))
        .filter(
            name ->
                starters.contains(name)
                    || !(has(Step.LOST, Opening.memberOf(name))
                        || stopped.contains(Opening.memberOf(name))))
        .toList();
  }

  /// {@return the members with which the cluster would start, if the point were fixed now}
  ///
  /// A machine that works from a copy cannot record that it was built, so it joins afterwards.
  public List<String> starters() throws IOException {
    List<String> starters = new ArrayList<>();
    for (String name : opening.founder().map(List::of).orElseGet(this::expected)) {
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
            > findVerdict().map(verdict -> verdict.voters().size()).orElse(0) / 2;
  }

  /// {@return whether it seems expired only because it was opened after `now`}
  public boolean isAheadOf(Instant now) {
    return state(now) == State.EXPIRED && opening.time().isAfter(now);
  }

  /// Gives its cluster up.
  ///
  /// @param lost must name every member that it has made
  public void abandon(List<String> lost) throws IOException {
    if (!lost.containsAll(made())) {
      throw new RefusedException(
          "--lost expected every member that plan "
              + id()
              + " has made, "
              + made()
              + ", found "
              + lost,
          howToAbandon());
    }
    note(Step.CANCELLED, "");
    note(Step.ABANDONED, "");
  }

  public String howToAbandon() {
    return "to give that plan's cluster up with all its writes, stop its members, then: fireweed recover cancel REPO --id "
        + id()
        + " --lost "
        + String.join(",", made());
  }

  private List<String> made() {
    return opening.names().stream()
        .filter(name -> has(Step.BUILT, name) || has(Step.IN, name))
        .toList();
  }

  /// {@return the voters of the furthest disk, if the plan lacks one of them and it has that
  /// revision}
  public Optional<List<Peer>> findLaterVoters(long revision) throws IOException {
    return findDiskVoters(revision).filter(voters -> !opening.unknown(voters).isEmpty());
  }

  /// {@return the voters of the furthest disk, if it has that revision}
  public Optional<List<Peer>> findDiskVoters(long revision) throws IOException {
    Set<Long> replaced = files.replaced().keySet();
    return reports().values().stream()
        .filter(report -> !replaced.contains(report.trace().cluster()))
        .filter(
            report ->
                !report.trace().voters().isEmpty() && report.committed().revision() >= revision)
        .max(
            Comparator.comparing(
                Report::committed,
                Comparator.comparingLong(Offer::revision).thenComparing(Offer::end)))
        .map(report -> report.trace().voters());
  }

  /// @param about a member's name; empty for a step of the whole plan
  public boolean has(Step step, String about) {
    return files.has(path(step, about));
  }

  public List<String> having(Step step) {
    return opening.names().stream().filter(name -> has(step, name)).toList();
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

  /// Takes back that a member is down, and ends a plan that nothing else has been written to.
  public void withdraw(String member) throws IOException {
    files.delete(path(Step.DOWN, member));
    if (having(Step.DOWN).isEmpty()
        && having(Step.REPORT).isEmpty()
        && find(Step.OPEN, "").filter(label -> label.find("by").isPresent()).isPresent()) {
      note(Step.CANCELLED, "");
    }
  }

  /// {@return the old voters that a kind of step tells to be stopped}
  public Set<String> stoppedBy(Step step) throws IOException {
    Set<String> stopped = new TreeSet<>();
    for (String name : having(step)) {
      find(step, name).ifPresent(label -> stopped.addAll(label.all("stopped")));
    }
    return stopped;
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
  public void fix(Verdict verdict, List<ObjectName> objects) throws IOException {
    Label _ =
        write(
            Step.POINT,
            "",
            verdict
                .into(opening.label())
                .withAll("object", objects.stream().map(ObjectName::text).toList()));
  }

  public Optional<Verdict> findVerdict() throws IOException {
    return find(Step.POINT, "").map(Verdict::of);
  }

  /// {@return the verdict, once it is certain that no machine acts on another}
  public Verdict confirmVerdict() throws IOException {
    Verdict verdict = findVerdict().orElseThrow();
    note(Step.POINT, verdict.digest());
    files.refresh();
    if (files.count(Plans.FOLDER + "plan-" + id() + "-point.") > 2) {
      throw new RefusedException(
          "plan "
              + id()
              + " expected one point, found that two machines fixed different ones at once",
          "begin anew: fireweed recover cancel REPO; then this command on each machine");
    }
    return verdict;
  }

  /// {@return the id of the new cluster, once a member of it was built}
  public Optional<Long> findClusterId() throws IOException {
    List<String> built = having(Step.BUILT);
    return built.isEmpty()
        ? Optional.empty()
        : find(Step.BUILT, built.getFirst()).map(label -> label.number("cluster-id"));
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
}
