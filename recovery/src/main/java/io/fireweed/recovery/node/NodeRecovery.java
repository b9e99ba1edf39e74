package io.fireweed.recovery.node;

import io.fireweed.api.rpc.Member;
import io.fireweed.archive.Waiting;
import io.fireweed.archive.catalog.Lines;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.object.Keys;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LockMode;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.RawWords;
import io.fireweed.recovery.plan.ConditionalWrite;
import io.fireweed.recovery.plan.Opening;
import io.fireweed.recovery.plan.Peer;
import io.fireweed.recovery.plan.Plan;
import io.fireweed.recovery.plan.Plans;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// `fireweed node recover`, `restore` and `join`: finds or opens the plan, and goes through it.
public final class NodeRecovery {
  /// Where the store has no lock, each machine gives those before it so long to open the plan.
  private static final Duration HEAD_START = Duration.ofSeconds(4);

  private final Node node;
  private final Machine machine;
  private final Orders orders;
  private final Plans plans;

  public NodeRecovery(
      Disk disk,
      Machine machine,
      Orders orders,
      Backups backups,
      Patience patience,
      InstantSource clock)
      throws IOException {
    Directories directories = new Directories(disk, machine.place());
    this.machine = machine;
    this.orders = orders;
    this.plans = new Plans(backups.repository(), machine.cluster().name());
    this.node =
        new Node(
            machine,
            orders,
            backups,
            plans,
            directories,
            new MemberProcess(machine, directories, patience),
            patience,
            clock);
  }

  public Outcome carryOut() throws IOException {
    Disk disk = node.directories().disk();
    disk.createDirectories(machine.workDir());
    Path file = machine.workFile(".lock");
    try (DiskFile lock = disk.exists(file) ? disk.openWrite(file) : disk.create(file)) {
      try {
        lock.lock(LockMode.EXCLUSIVE);
      } catch (RefusedException held) {
        throw new RefusedException(
            "expected one fireweed node command on this machine, found another at work",
            "let it go on; to tell it more: fireweed recover REPO --lost NAME --without NAME");
      }
      return locked();
    }
  }

  private Outcome locked() throws IOException {
    Optional<Plan> plan = findPlan();
    while (plan.isEmpty() && orders.role() == Orders.Role.JOIN) {
      Optional<Outcome> joined = joinWithoutPlan();
      if (joined.isPresent()) {
        return joined.get();
      }
      node.patience().pause("for a cluster to join, or for fireweed node restore on its founder");
      plans.refresh();
      plan = plans.findOpen(node.now());
    }
    return follow(plan.isPresent() ? plan.get() : open());
  }

  private Optional<Plan> findPlan() throws IOException {
    Optional<String> id = orders.plan();
    if (id.isPresent() && Files.isRegularFile(RawWords.path(id.get()))) {
      List<String> known = plans.all().stream().map(Plan::id).toList();
      id = Optional.of(plans.adopt(RawWords.path(id.get())));
      String history = plans.require(id.get()).opening().history();
      if (!known.contains(id.get())
          && (orders.access() == Orders.Access.SHARED
              || node.backups().catalog().folders().stream()
                  .noneMatch(folder -> folder.id().equals(history)))) {
        throw new RefusedException(
            orders.plan().orElseThrow()
                + ": expected a plan of "
                + node.backups().repository().store().location()
                + ", found a foreign one",
            "see its plans with: fireweed recover status REPO");
      }
    }
    Optional<Plan> interrupted = findInterrupted();
    if (interrupted.isPresent() && (id.isEmpty() || id.equals(interrupted.map(Plan::id)))) {
      return interrupted;
    }
    return id.isPresent()
        ? Optional.of(plans.choose(id.get(), node.now()))
        : plans.findOpen(node.now());
  }

  /// {@return the last plan, if it was finished while this machine's command was killed}
  private Optional<Plan> findInterrupted() throws IOException {
    Optional<String> noted =
        node.directories().findNote().filter(note -> !note.isOfStop()).map(Directories.Note::plan);
    return plans.all().reversed().stream()
        .limit(1)
        .filter(
            plan ->
                noted.equals(Optional.of(plan.id()))
                    && plan.state(node.now()) == Plan.State.FINISHED
                    && Duration.between(plan.opening().time(), node.now()).toDays() == 0)
        .findFirst();
  }

  private Plan open() throws IOException {
    if (orders.access() == Orders.Access.COPY) {
      throw new RefusedException(
          node.backups().repository().store().location() + ": expected an open plan, found none",
          "name its file with --plan FILE; if the cluster runs again: fireweed node join --from DIR");
    }
    Optional<String> founder =
        orders.role() == Orders.Role.RESTORE
            ? machine.member().founder().or(() -> Optional.of(machine.name()))
            : Optional.empty();
    requireRole(founder);
    Opening opening;
    try {
      new OldQuorum(List.of(), machine.cluster().client()).requireNotAlive();
      opening =
          new Drafting(node.backups(), plans)
              .draft(new Moment.Latest(), orders.history(), Optional.empty(), founder, node.now())
              .opening();
      requirePlace(opening, Peer.names(opening.members()));
      new OldQuorum(opening.oldVoters(), machine.cluster().client()).requireNotAlive();
    } catch (RefusedException refusal) {
      // Faster machines may have begun meanwhile.
      plans.refresh();
      return plans.findOpen(node.now()).orElseThrow(() -> refusal);
    }
    ConditionalWrite.Worth lock = ConditionalWrite.tryOut(node.backups().repository().store());
    if (lock == ConditionalWrite.Worth.FAILS) {
      node.patience()
          .say(
              "this store lets two writers have one name; if two plans are opened, you will be asked to name one");
      Waiting.pause(
          HEAD_START.multipliedBy(
              founder.isPresent() ? 0 : opening.names().indexOf(machine.name())));
    }
    plans.refresh();
    return plans.nextNumber() > opening.number()
        ? plans.all().getLast()
        : plans.open(opening, Optional.of(machine.name()), lock);
  }

  private void requireRole(Optional<String> founder) {
    if (orders.role() == Orders.Role.RESTORE && !founder.equals(Optional.of(machine.name()))) {
      throw new RefusedException(
          "node restore expected on the founder, found that "
              + founder
                  .map(name -> "this is " + machine.name() + " and the founder is " + name)
                  .orElse("the open plan starts all members together"),
          "run here: fireweed node join; for another founder set member.founder, after fireweed recover cancel REPO if a plan is open");
    }
  }

  private void requirePlace(Opening opening, List<String> expected) {
    if (!opening.names().contains(machine.name())) {
      throw new RefusedException(
          "member.name expected one of " + opening.names() + ", found " + machine.name(),
          "correct it; for other members: fireweed recover REPO --members members.yaml");
    }
    orders.decisions().requireFit(opening, expected);
  }

  private void requireHistory(Opening opening) throws IOException {
    if (orders.history().isPresent()
        && opening.at().isEmpty()
        && new Lines(node.backups().catalog())
            .choose(new Moment.Latest(), orders.history()).folders().stream()
                .noneMatch(folder -> folder.id().equals(opening.history()))) {
      throw new RefusedException(
          "--history expected "
              + opening.history()
              + ", as plan "
              + opening.id()
              + " has it, found "
              + orders.history().orElseThrow(),
          "run the command without it; if the plan is wrong: fireweed recover cancel REPO, then this command on each machine");
    }
  }

  private Outcome follow(Plan plan) throws IOException {
    requireRole(plan.opening().founder());
    requirePlace(plan.opening(), plan.expected());
    requireHistory(plan.opening());
    Keys keys = node.backups().repository().keys();
    if (keys.hasLinkKey() && !keys.hasRecipient()) {
      throw new RefusedException(
          "the repository is encrypted; expected recipients for what this disk adds, found none",
          "add them from the recovery kit: sed -n 's/^#> //p' KIT >>CONFIGURATION");
    }
    node.patience()
        .say(
            "plan "
                + plan.id()
                + " for "
                + Peer.names(plan.opening().members())
                + plan.opening().founder().map(name -> ", founded by " + name).orElse(""));
    Seat seat = Seat.take(node, plan);
    new Gathering(node, plan, seat).carryOut();
    return new Rebuilding(
            node,
            what -> {
              node.patience().pause(what);
              node.refresh(plan);
            })
        .by(plan, seat.name());
  }

  /// {@return nothing if no cluster has a quorum}
  private Optional<Outcome> joinWithoutPlan() throws IOException {
    Map<Long, Plan> replaced = plans.replaced();
    Optional<RollCall.Voice> serving;
    List<Member> listed;
    try (RollCall call = node.rollCall(RollCall.Haste.THOROUGH)) {
      serving = call.findServing(id -> !replaced.containsKey(id));
      Optional<Plan> passedOver =
          serving.isPresent()
              ? Optional.empty()
              : call.findServing(replaced::containsKey)
                  .map(voice -> replaced.get(voice.clusterId()));
      if (passedOver.isPresent()) {
        throw new RefusedException(
            "expected a cluster to join, found only the one that plan "
                + passedOver.get().id()
                + " has replaced",
            "stop its members, and start the new ones; or, " + passedOver.get().howToAbandon());
      }
      listed = serving.map(RollCall.Voice::members).orElse(List.of());
      if (serving.isPresent()) {
        OldDirectory.requireNotAhead(node, serving.get());
      }
    }
    plans.refresh();
    if (listed.isEmpty() || plans.findOpen(node.now()).isPresent()) {
      return Optional.empty();
    }
    List<String> urls =
        Stream.of(
                Stream.of(orders.peerUrls()),
                listed.stream()
                    .filter(member -> member.getName().equals(machine.name()))
                    .map(member -> List.copyOf(member.getPeerURLsList())),
                node.directories().findNote().stream().map(Directories.Note::peerUrls),
                plans.all().reversed().stream()
                    .flatMap(plan -> plan.opening().findMember(machine.name()).stream())
                    .map(Peer::peerUrls))
            .flatMap(known -> known)
            .filter(known -> !known.isEmpty())
            .findFirst()
            .orElseThrow(
                () ->
                    new RefusedException(
                        "expected the peer URLs of "
                            + machine.name()
                            + " in the cluster or in a plan, found none",
                        "name them: fireweed node join --peer-urls URL"));
    return Optional.of(
        new Rebuilding(node, node.patience()::pause)
            .into(
                serving.orElseThrow().clusterId(),
                listed,
                urls,
                serving.get().status().getDbSize()));
  }
}
