package io.fireweed.recovery.diagnosis;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.StoredAdvice;
import io.fireweed.format.text.ShellWord;
import io.fireweed.recovery.machine.Machine;
import java.util.ArrayList;
import java.util.List;

/// Collects the steps of a diagnosis. For the pods of a StatefulSet, each command is prefixed with
/// `kubectl exec`.
final class Steps {
  private final Machine machine;
  private final List<CureStep> all = new ArrayList<>();

  /// [#next] or [#otherwise].
  interface Adder {
    void add(String action, List<String> machines, Advice advice);
  }

  Steps(Machine machine) {
    this.machine = machine;
  }

  void next(String action, List<String> machines, Advice advice) {
    add(CureStep.Kind.NEXT, action, machines, advice);
  }

  /// @param action a description that begins with the condition under which the step applies
  void otherwise(String action, List<String> machines, Advice advice) {
    add(CureStep.Kind.ELSE, action, machines, advice);
  }

  /// Adds one step with a `kubectl` command for each pod.
  ///
  /// @param verb the command's words after `kubectl`, such as `logs -c etcd`
  void forPods(String action, List<String> pods, String verb) {
    for (String pod : pods) {
      all.add(
          new CureStep(
              CureStep.Kind.NEXT,
              action,
              List.of(),
              Advice.toRun("kubectl %s -n %s %s".formatted(verb, namespace(), ShellWord.of(pod)))));
    }
  }

  List<CureStep> toList() {
    return List.copyOf(all);
  }

  private void add(CureStep.Kind kind, String action, List<String> machines, Advice advice) {
    if (machine.isPod() && !advice.isEmpty()) {
      for (String pod : machines) {
        String launcher = StoredAdvice.POD_LAUNCHER.formatted(namespace(), ShellWord.of(pod));
        all.add(new CureStep(kind, action, List.of(), forMachines(advice, launcher, List.of(pod))));
      }
    } else if (!machines.isEmpty()) {
      all.add(new CureStep(kind, action, machines, forMachines(advice, "", machines)));
    }
  }

  private Advice forMachines(Advice advice, String launcher, List<String> machines) {
    Advice.Machine where =
        machines.equals(List.of(machine.name())) ? Advice.Machine.THIS : Advice.Machine.ANY;
    return advice.map(part ->
        part instanceof Advice.Command command
            ? new Advice.Command(launcher, command.call(), where)
            : part);
  }

  private String namespace() {
    return ShellWord.of(machine.environment().getOrDefault("POD_NAMESPACE", "default"));
  }
}
