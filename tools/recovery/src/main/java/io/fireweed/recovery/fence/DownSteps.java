package io.fireweed.recovery.fence;

import io.fireweed.archive.object.Label;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.settings.PlanRole;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Writes and reads the steps `down`, which say that a machine's member does not run. The member
/// may start at any time, so a machine renews its step while it waits, and the other machines check
/// when it last did so.
final class DownSteps {
  private static final Duration RENEWAL = Duration.ofSeconds(10);
  private static final Duration LIFE = Duration.ofSeconds(45);

  private final CommandContext context;
  private final Plan plan;

  /// By member: the timestamp in its step, and when this command saw that timestamp change. The
  /// change is what counts, because the machines' clocks may differ.
  private final Map<String, List<String>> times = new HashMap<>();

  private final Map<String, Duration> changed = new HashMap<>();
  private Optional<Duration> renewed = Optional.empty();

  DownSteps(CommandContext context, Plan plan) {
    this.context = context;
    this.plan = plan;
  }

  /// Writes or renews this machine's step if its member is down, and retracts the step otherwise.
  void renew(PlanRole role) throws IOException {
    Duration now = context.waiter().elapsed();
    if (role.voter().isEmpty()
        || context.directories().isInUse()
        || context.network().listens(role.voter().get())) {
      plan.retract(role.name());
      renewed = Optional.empty();
    } else if (renewed.filter(then -> now.minus(then).compareTo(RENEWAL) < 0).isEmpty()) {
      plan.renew(
          Step.DOWN,
          role.name(),
          Plan.stopping(Plan.blank(), role.voter())
              .with("time", context.now())
              .with("machine", context.machine().id()));
      renewed = Optional.of(now);
      context.updateGuard();
    }
  }

  /// {@return the given voters, with those that reports and `down` steps show to be stopped}
  OldQuorum.VoterSet count(List<Peer> voters) throws IOException {
    Set<String> stopped = plan.stoppedBy(Step.REPORT, voters);
    Set<String> before = new HashSet<>();
    for (String name : plan.definition().names()) {
      Optional<Label> step =
          plan.has(Step.REPORT, name) ? Optional.empty() : plan.findRenewed(Step.DOWN, name);
      if (step.isPresent()) {
        (isFresh(name, step.get()) ? stopped : before).addAll(Plan.stoppedBy(step.get(), voters));
      }
    }
    return new OldQuorum.VoterSet(voters, stopped, before);
  }

  /// {@return by machine id, the members that each machine has reported as down or stopped}
  Map<String, Set<String>> stoppedByMachine() throws IOException {
    Map<String, Set<String>> told = new HashMap<>();
    for (String name : plan.definition().names()) {
      Optional<Label> step = plan.find(plan.has(Step.REPORT, name) ? Step.REPORT : Step.DOWN, name);
      step.flatMap(label -> label.find("machine"))
          .ifPresent(machine ->
              told.computeIfAbsent(machine, _ -> new HashSet<>())
                  .addAll(Plan.stoppedBy(step.get(), plan.definition().oldVoters())));
    }
    return told;
  }

  private boolean isFresh(String name, Label step) {
    Duration now = context.waiter().elapsed();
    List<String> before = times.put(name, step.all("time"));
    if (before != null && !before.equals(step.all("time"))) {
      changed.put(name, now);
    }
    Duration since = changed.get(name);
    return since != null
        ? now.minus(since).compareTo(LIFE) < 0
        : step.find("time").isPresent()
            && Duration.between(step.time("time"), context.now()).abs().compareTo(LIFE) < 0;
  }
}
