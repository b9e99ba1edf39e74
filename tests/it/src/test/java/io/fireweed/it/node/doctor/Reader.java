package io.fireweed.it.node.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.PrintedHint;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// An operator who types only what Fireweed has printed, and runs `doctor` when a command has
/// printed no steps. It fails as soon as the advice is dangerous, goes in a circle, or is too long.
final class Reader {
  private static final int MOST_COMMANDS = 6;
  private static final Pattern LOST = Pattern.compile("--lost (m[m\\d,]+)");
  private static final Pattern OTHER_COMMAND =
      Pattern.compile("fireweed (doctor .*--identity KIT|put-back .*" + Emergency.SHOP + ").*");

  private final Emergency emergency;
  private final Site site;
  private final Map<Box, Integer> counts = new HashMap<>();
  private final Set<String> tried = new HashSet<>();
  private final List<String> story = new ArrayList<>();
  private boolean hasPlanForNewMachines;

  /// The members that ran when the last command was typed, with their processes.
  private Map<String, Long> running = Map.of();

  /// The steps that a command has printed on a machine.
  private record Printed(Box machine, List<Prescription.Step> steps) {}

  Reader(Emergency emergency) {
    this.emergency = emergency;
    this.site = emergency.site;
  }

  /// Begins with a command on any machine, and returns when `doctor` finds no problem.
  ///
  /// @param areAnswersSlow whether the members are frozen until the first `doctor` says that it
  ///   waits
  void cure(String firstCommand, boolean areAnswersSlow) throws IOException {
    Optional<Printed> next = Optional.empty();
    if (!firstCommand.equals("doctor")) {
      Box box = anyMachine();
      note(box, firstCommand);
      // Nobody watches a command that waits for ever.
      next = read(box, box.fireweed(firstCommand + " --timeout 10s -i " + emergency.kit));
    }
    for (boolean isSlow = areAnswersSlow; ; next = follow(next.get())) {
      if (next.isEmpty()) {
        next = askDoctor(anyMachine(), isSlow);
        isSlow = false;
      }
      if (next.isEmpty()) {
        return;
      }
    }
  }

  private Optional<Printed> askDoctor(Box box, boolean areAnswersSlow) throws IOException {
    Call doctor = areAnswersSlow ? askWhileFrozen(box) : box.fireweed("doctor");
    Optional<Printed> steps = read(box, doctor);
    if (doctor.text().contains("problem  ")) {
      assertThat(doctor.text())
          .as(this::toString)
          .containsOnlyOnce("problem  ")
          .doesNotContain("\nok  ");
      assertThat(steps).as("a step that applies\n%s", this).isPresent();
      note(box, "doctor");
    }
    return steps;
  }

  private Box anyMachine() {
    List<Box> all = List.copyOf(emergency.machines.values());
    return all.get(emergency.random.nextInt(all.size()));
  }

  private Call askWhileFrozen(Box asked) {
    List<Box> running =
        emergency.machines.values().stream().filter(box -> box.findPid().isPresent()).toList();
    running.forEach(box -> box.signal("STOP"));
    Call doctor = asked.fireweed("doctor");
    Eventually.within(
        Site.PATIENCE,
        this::toString,
        () ->
            doctor.hasEnded() || doctor.text().matches("(?s).*(waiting for members|problem  ).*"));
    running.forEach(box -> box.signal("CONT"));
    return doctor;
  }

  /// Waits for the end of a command, and returns the steps that it has printed.
  private Optional<Printed> read(Box box, Call call) {
    int exitCode = call.exitCode();
    story.add(call + "exit " + exitCode);
    Map<String, Long> stillRunning = running();
    assertThat(
            LOST.matcher(call.text())
                .results()
                .flatMap(found -> Stream.of(found.group(1).split(","))))
        .as("members that are advised to be declared lost\n%s", this)
        .noneMatch(
            name -> running.containsKey(name) && running.get(name).equals(stillRunning.get(name)));
    List<Prescription.Step> steps = Prescription.stepsIn(call.text());
    return Optional.of(new Printed(box, steps.isEmpty() ? otherCommands(call) : steps))
        .filter(printed -> printed.steps().stream().anyMatch(this::applies));
  }

  /// {@return the first command that is advised to a blank machine, or that undoes a deletion}
  private static List<Prescription.Step> otherCommands(Call call) {
    return OTHER_COMMAND
        .matcher(call.text())
        .results()
        .limit(1)
        .map(found -> new Prescription.Step("next", "run", "this machine", found.group()))
        .toList();
  }

  private Map<String, Long> running() {
    Map<String, Long> pids = new HashMap<>();
    emergency.machines.forEach((name, box) -> box.findPid().ifPresent(pid -> pids.put(name, pid)));
    return pids;
  }

  /// Stops at the first step that fails, unless an alternative was printed for that.
  ///
  /// @return the steps that a failed command has printed, if it ran alone
  private Optional<Printed> follow(Printed printed) throws IOException {
    List<Prescription.Step> left =
        new ArrayList<>(printed.steps().stream().filter(this::applies).toList());
    Map<Call, Box> begun = new LinkedHashMap<>();
    while (!left.isEmpty()) {
      Prescription.Step step = left.removeFirst();
      site.awaitStaleBackup();
      List<Box> machines = machinesOf(step, printed.machine());
      // A command that has failed alone may succeed when other machines take part.
      String company = machines.size() > 1 ? ", on " + step.machines() : "";
      for (Box box : machines) {
        if (step.command().isEmpty()) {
          emergency.mend(box, step.action());
        } else {
          begun.put(type(step.command(), box, printed.machine(), company), box);
        }
      }
      if (isPartOfRecovery(step) && left.stream().anyMatch(Reader::isPartOfRecovery)) {
        continue;
      }
      boolean isDoomed = !left.isEmpty() && isForFailedStarts(left.getFirst());
      Set<Call> calls = begun.keySet();
      Eventually.within(
          Site.PATIENCE,
          () -> this + site.lastWords(),
          () ->
              calls.stream().allMatch(Call::hasEnded)
                  || (isDoomed && calls.stream().anyMatch(Reader::hasFailed)));
      boolean hasFailed = calls.stream().anyMatch(Reader::hasFailed);
      List<Optional<Printed>> results =
          calls.stream().filter(Call::hasEnded).map(call -> read(begun.get(call), call)).toList();
      calls.forEach(Call::abandon);
      begun.clear();
      emergency.machines.values().forEach(Reader::noteRestoredConfiguration);
      if (isForFailedStarts(step) || (hasFailed && !isDoomed) || onlyAdvises(step)) {
        return results.size() == 1 ? results.getFirst() : Optional.empty();
      }
    }
    return Optional.empty();
  }

  private static void noteRestoredConfiguration(Box box) {
    box.hasConfiguration |= Files.exists(Path.of(Prescription.configurationOf(box)));
  }

  private static boolean onlyAdvises(Prescription.Step step) {
    return step.command().matches("fireweed (doctor|changes) .*");
  }

  private static boolean isPartOfRecovery(Prescription.Step step) {
    return step.action().matches(".*(take part in|go on without|was interrupted).*");
  }

  private static boolean isForFailedStarts(Prescription.Step step) {
    return step.action().matches("only if (the member cannot start|fewer than).*");
  }

  /// A recovery ends with exit code 3 if it leaves out what a wrong cluster has written.
  private static boolean hasFailed(Call call) {
    return call.hasEnded() && call.exitCode() != 0 && !call.text().contains("\nin    ");
  }

  private boolean applies(Prescription.Step step) {
    String action = step.action();
    if (action.startsWith("if that was a mistake")) {
      return emergency.lacksKeys();
    }
    if (step.label().equals("next")) {
      return !action.startsWith("when every machine is back") || emergency.gone.isEmpty();
    }
    if (isForFailedStarts(step)) {
      return site.size - emergency.withoutData.size() < emergency.majority();
    }
    if (action.matches(".*(gone for good|off for good|recovered like that|written that plan).*")) {
      return !emergency.gone.isEmpty();
    }
    if (action.matches(".*(interrupted|by mistake|can never start|stopped the members for).*")) {
      return true;
    }
    assertThat(action)
        .as("a condition that the operator knows to be false")
        .containsPattern(
            "a start is refused|no configuration yet|stay smaller|is the right one|alarm stays");
    return false;
  }

  /// A step for a machine that is gone is taken on its replacement only if the step says so.
  private List<Box> machinesOf(Prescription.Step step, Box asked) {
    if (step.machines().equals("this machine")) {
      return List.of(asked);
    }
    boolean isForNew = hasPlanForNewMachines || step.action().matches(".* new (one|machine).*");
    return Stream.of(step.machines().split(", "))
        .filter(name ->
            isForNew
                || !emergency.gone.contains(name)
                || emergency.machines.get(name).findPid().isPresent()
                || (name.equals(asked.name) && !step.command().startsWith("fireweed node")))
        .map(emergency.machines::get)
        .toList();
  }

  private Call type(String command, Box box, Box asked, String company) throws IOException {
    note(
        box,
        command.replaceFirst("^fireweed ", "").replaceAll(" (-c|--identity) \\S+", "") + company);
    // The default is the current folder, which is the checkout.
    String undoFile = command.contains(" put-back ") ? " --undo-file " + box.home + "/undo" : "";
    PrintedHint hint = new PrintedHint(command + undoFile);
    if (!command.startsWith("fireweed ")) {
      return Prescription.etcdctl(site, hint);
    }
    hasPlanForNewMachines |= command.contains("MEMBERS");
    return box.type(
        hint,
        Map.of(
            Prescription.configurationOf(asked),
            box.configure().resolveSibling("fireweed.yaml").toString(),
            "NAME",
            box.name,
            "KIT",
            emergency.kit.toString(),
            "MEMBERS",
            emergency.machines.values().stream()
                .map(one -> one.name + "=" + one.peerUrl)
                .collect(Collectors.joining(","))));
  }

  private void note(Box box, String command) throws IOException {
    story.add(box.name + " types: " + command);
    running = running();
    assertThat(counts.merge(box, 1, Integer::sum))
        .as("commands on %s\n%s", box.name, this)
        .isLessThanOrEqualTo(MOST_COMMANDS);
    assertThat(tried.add(box.name + " " + command + " " + emergency.state()))
        .as("%s runs %s for the first time in this state\n%s", box.name, command, this)
        .isTrue();
  }

  @Override
  public String toString() {
    return emergency + "\n" + String.join("\n", story);
  }
}
