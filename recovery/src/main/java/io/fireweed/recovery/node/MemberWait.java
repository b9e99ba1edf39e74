package io.fireweed.recovery.node;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.client.Endpoint;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.datadir.RecoveryMark;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.recovery.plan.Peer;
import io.fireweed.recovery.plan.Plan;
import io.fireweed.recovery.plan.Plans;
import io.fireweed.recovery.plan.RenamedPlan;
import io.fireweed.recovery.plan.ReplacedBackups;
import io.fireweed.recovery.plan.Step;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/// `fireweed node wait`: returns when clients may come in.
public final class MemberWait {
  /// A list of all objects is too dear for every look.
  private static final Duration LIST_LIFE = Duration.ofSeconds(10);

  private final Machine machine;
  private final Directories directories;
  private final Network network;
  private final Recollection recollection;
  private final Wish wish;
  private final Patience patience;
  private boolean hasWarned;

  /// The last list of the backups, and when it was read.
  private Optional<Map.Entry<Duration, Catalog>> listed = Optional.empty();

  /// Who must be in.
  public enum Scope {
    THIS_MEMBER,
    ALL
  }

  /// What is waited for.
  ///
  /// @param history of the backups, where they have several
  public record Wish(Scope scope, Orders.Kin kin, Optional<String> history) {}

  public MemberWait(Machine machine, Keys keys, Wish wish, Patience patience) {
    this(
        machine,
        new DiskDirectories(new LocalDisk(), machine.place()),
        new SocketNetwork(),
        Recollection.of(machine, keys),
        wish,
        patience);
  }

  MemberWait(
      Machine machine,
      Directories directories,
      Network network,
      Recollection recollection,
      Wish wish,
      Patience patience) {
    this.recollection = recollection;
    this.machine = machine;
    this.directories = directories;
    this.network = network;
    this.wish = wish;
    this.patience = patience;
  }

  /// @param plans nothing if the store is out of reach: then the directory's mark tells whom to
  ///     expect
  public Agreement await(Optional<Plans> plans, OtherRepository other, InstantSource clock)
      throws IOException {
    while (true) {
      Agreement.Look look;
      try {
        look = look(plans, other, clock);
      } catch (UnavailableException passing) {
        look = new Agreement.Look.Pending("for the store: " + passing.getMessage());
      }
      switch (look) {
        case Agreement.Look.Pending(String what) -> patience.pause(what);
        case Agreement.Look.Agreed(Agreement agreement) -> {
          if (wish.scope() == Scope.ALL
              && findMark()
                  .filter(
                      found ->
                          found.member().equals(machine.name())
                              && found.machine().equals(machine.id()))
                  .isPresent()) {
            directories.deleteMark();
          }
          return agreement;
        }
      }
    }
  }

  private Agreement.Look look(Optional<Plans> plans, OtherRepository second, InstantSource clock)
      throws IOException {
    if (plans.isPresent()) {
      plans.get().refresh();
    }
    Optional<Plan> open = plans.flatMap(all -> all.findOpen(clock.instant()));
    Optional<Long> made = open.isPresent() ? open.get().findClusterId() : Optional.empty();
    if (open.isPresent() && made.isEmpty()) {
      return new Agreement.Look.Pending(
          "for plan "
              + open.get().id()
              + " to make its cluster; if it is not wanted: fireweed recover cancel REPO");
    }
    Map<Long, Plan> replaced = plans.isPresent() ? plans.get().replaced() : Map.of();
    Agreement.Demand demand = demand(plans, open);
    List<Endpoint> endpoints = machine.cluster().client().endpoints();
    try (RollCall call =
        new RollCall(network, machine.cluster().client(), List.of(), RollCall.Haste.THOROUGH)) {
      LongPredicate wanted =
          id -> open.isEmpty() ? !replaced.containsKey(id) : made.equals(Optional.of(id));
      boolean isChecked = wish.kin() == Orders.Kin.OF_THE_BACKUPS && !call.voices().isEmpty();
      boolean hasBackups = false;
      if (isChecked && plans.isPresent()) {
        Descent descent =
            new Descent(
                catalog(plans.get()),
                plans.get().all(),
                wish.history(),
                recollection.saved(),
                second);
        hasBackups = !descent.catalog().folders().isEmpty();
        if (!hasBackups && !hasWarned) {
          hasWarned = true;
          patience.say(
              "warning: "
                  + plans.get().repository().store().location()
                  + " has no backups of "
                  + machine.cluster().name()
                  + ", so only what this machine remembers tells the right cluster from one that started empty; check repository and cluster.name");
        }
        Optional<RenamedPlan> renamed =
            RenamedPlan.find(plans.get(), descent.catalog(), Optional.empty(), clock.instant());
        if (renamed.isPresent()) {
          return forTheBackups(
              "that " + renamed.get().told(),
              renamed.get().advice() + "; if that was for a clone: fireweed backup");
        }
        Optional<RollCall.Voice> serving = descent.findServing(call, wanted);
        Descent.Finding finding =
            serving.isPresent() ? descent.of(serving.get()) : new Descent.Finding.Unknown();
        if (finding instanceof Descent.Finding.Breaks(String found, String hint)) {
          return forTheBackups(found, hint);
        }
        if (finding instanceof Descent.Finding.Continues && hasBackups) {
          long cluster = serving.orElseThrow().clusterId();
          Optional<String> ahead = descent.findAhead(call, cluster, endpoints);
          Optional<String> rival = descent.findEqual(call, cluster, endpoints).or(() -> ahead);
          if (rival.isPresent()) {
            return besideAnother(rival.get());
          }
        }
        Optional<Flaw> lone =
            serving.isPresent() && open.isEmpty() && wish.scope() == Scope.ALL
                ? LoneVoter.find(
                    serving.get().clusterId(),
                    serving.get().voters(),
                    plans.get().all(),
                    descent.catalog())
                : Optional.empty();
        if (lone.isPresent()) {
          return forTheBackups(lone.get().message(), lone.get().hint());
        }
        if (finding instanceof Descent.Finding.Continues(Optional<String> doubt)
            && doubt.isPresent()
            && !hasWarned) {
          hasWarned = true;
          patience.say("warning: " + doubt.get());
        }
        wanted =
            id ->
                finding instanceof Descent.Finding.Continues
                    && id == serving.orElseThrow().clusterId();
      }
      if (isChecked && !hasBackups) {
        Optional<RollCall.Voice> serving = call.findServing(wanted);
        Optional<String> objection =
            serving.isPresent()
                ? findWithoutBackups(serving.get(), plans, second)
                : Optional.empty();
        if (objection.isPresent()) {
          return new Agreement.Look.Pending(
              "for the cluster of the backups; found cluster %s at %s, at revision %d, although %s. To take that one, and give up what it lacks, add --accept-other-history. Else stop it, and check the store, repository and cluster.name"
                  .formatted(
                      new ClusterId(serving.orElseThrow().clusterId()),
                      serving.get().endpoint(),
                      serving.get().status().getHeader().getRevision(),
                      objection.get()));
        }
        Optional<Descent.Finding> there =
            serving.isPresent() && plans.isEmpty() && wish.history().isEmpty()
                ? SecondOpinion.alone(second, recollection.replaced()).of(serving.get())
                : Optional.empty();
        if (there.orElse(null) instanceof Descent.Finding.Breaks(String found, String hint)) {
          return forTheBackups(found, hint);
        }
        for (RollCall.Voice rival :
            serving.stream().flatMap(own -> call.others(own.clusterId(), endpoints)).toList()) {
          if (wanted.test(rival.clusterId())
              && findWithoutBackups(rival, plans, second).isEmpty()) {
            return besideAnother(RollCall.toldOther(rival));
          }
        }
        wanted = id -> there.isEmpty() && serving.isPresent() && id == serving.get().clusterId();
      }
      Optional<RollCall.Voice> forced =
          isChecked && wish.scope() == Scope.ALL ? call.findServing(wanted) : Optional.empty();
      if (forced.isPresent()
          && isForcedOut(forced.get())
          && call.findSplit(forced.get().clusterId()).isEmpty()) {
        return new Agreement.Look.Pending(
            "for "
                + machine.name()
                + ", which the cluster no longer lists, as after --force-new-cluster; "
                + machine.place().dataDir()
                + " may have writes that it lacks. Compare them, and bring it in: fireweed node join");
      }
      // Clients that know the same endpoints would write to both.
      String other = passedOver(call, replaced);
      if (!other.isEmpty()) {
        return new Agreement.Look.Pending("for the new cluster alone" + other);
      }
      Optional<ReplacedBackups> apart =
          hasBackups && wish.scope() == Scope.ALL
              ? ReplacedBackups.findRunning(
                  catalog(plans.orElseThrow()),
                  plans.get().all(),
                  head -> BackupReads.isFresh(head, clock.instant()))
              : Optional.empty();
      if (apart.isPresent()) {
        return new Agreement.Look.Pending(
            "for the new cluster alone; "
                + apart.get().text()
                + ". This ends two runs after you "
                + apart.get().hint());
      }
      Agreement.Look look =
          wish.scope() == Scope.ALL
              ? Agreement.lookForClients(call, wanted, demand, endpoints)
              : Agreement.look(call, wanted, demand);
      Optional<String> split =
          hasBackups && look instanceof Agreement.Look.Agreed(Agreement agreed)
              ? new FormerAddresses(
                      network, machine.cluster().client(), catalog(plans.orElseThrow()))
                  .findSplit(call, agreed.cluster().value())
              : Optional.empty();
      if (split.isPresent()) {
        return Agreement.awaitingOne(split.get());
      }
      Optional<String> beside =
          hasBackups && look instanceof Agreement.Look.Agreed(Agreement agreed)
              ? new FormerAddresses(
                      network, machine.cluster().client(), catalog(plans.orElseThrow()))
                  .findBeside(agreed.cluster().value(), plans.get())
              : Optional.empty();
      if (beside.isPresent()) {
        return new Agreement.Look.Pending(
            "for one cluster; found also " + beside.get() + "; " + FormerAddresses.STOP_OTHER);
      }
      if (look instanceof Agreement.Look.Agreed(Agreement agreed)) {
        LoneVoter.findDoubt(call, agreed.cluster().value(), endpoints)
            .ifPresent(doubt -> patience.say("warning: " + doubt));
        if (wish.scope() == Scope.ALL) {
          warnOfDirectory(call, agreed);
        } else {
          warnOfOther(call, agreed.cluster().value(), machine, patience);
        }
      }
      return look;
    }
  }

  /// {@return what speaks against a cluster whose backups are not found}
  ///
  /// Only a repository that answers shows that there are none. Without one, a machine that knows
  /// nothing still holds back what looks like an empty start, and no other cluster.
  private Optional<String> findWithoutBackups(
      RollCall.Voice serving, Optional<Plans> plans, OtherRepository second) throws IOException {
    Optional<String> known = recollection.findObjection(serving);
    long revision = serving.findRevision().orElse(0L);
    if (known.isPresent()
        || recollection.saved().isPresent()
        || !DiskSalvage.isOfOneLife(1, revision)
        || (plans.isPresent()
            ? plans.get().repository().store().exists(Repository.MARK)
            : second.revision() > 0)) {
      return known;
    }
    String blind = "no repository answers that could vouch for it, and it has ";
    if (revision <= 1) {
      return Optional.of(blind + "never taken a write");
    }
    return Optional.of(blind + "fewer members than cluster.endpoints")
        .filter(
            _ ->
                serving.members().size() == 1 && machine.cluster().client().endpoints().size() > 1);
  }

  static void warnOfOther(RollCall call, long cluster, Machine machine, Patience patience) {
    call.findOther(cluster, machine.cluster().client().endpoints())
        .ifPresent(
            other ->
                patience.say(
                    "warning: expected one cluster, found also "
                        + other
                        + ". "
                        + RollCall.STOP_ONE));
  }

  /// The cluster is whole, but its next recovery would stumble.
  private void warnOfDirectory(RollCall call, Agreement agreed) {
    Optional<Peer> own =
        call.voices().stream()
            .filter(voice -> voice.clusterId() == agreed.cluster().value())
            .limit(1)
            .flatMap(voice -> voice.voters().stream())
            .filter(voter -> voter.name().equals(machine.name()) && network.isLocal(voter))
            .findFirst();
    try {
      if (own.isPresent()
          && agreed.names().contains(machine.name())
          && MemberCheck.isOpen(machine.place().dataDir())) {
        new DirectoryCheck(directories, List::of)
            .findFlaw(own.get())
            .ifPresent(
                flaw -> patience.say("warning: " + flaw.message() + "; see: fireweed doctor"));
      }
    } catch (IOException hidden) {
      // The user of a client's unit may not look there.
    }
  }

  private boolean isForcedOut(RollCall.Voice serving) throws IOException {
    MemberDir place = machine.place();
    if (serving.members().stream()
            .anyMatch(member -> List.of("", machine.name()).contains(member.getName()))
        || !Files.isReadable(place.walDir())) {
      return false;
    }
    return directories
            .findIdentity()
            .filter(own -> own.clusterId() == serving.clusterId())
            .isPresent()
        && directories.isRecent(place, Instant.now())
        && Leftover.mayBeForced(directories, place, serving.voters());
  }

  private static Agreement.Look forTheBackups(String found, String hint) {
    return new Agreement.Look.Pending(
        "for the cluster of the backups; found "
            + found
            + ". To take that one, and give up what it lacks, add --accept-other-history. Else, "
            + hint);
  }

  private static Agreement.Look besideAnother(String other) {
    return new Agreement.Look.Pending(
        "for one cluster; found also " + other + ". " + RollCall.STOP_ONE);
  }

  private Catalog catalog(Plans plans) throws IOException {
    if (listed
        .filter(last -> patience.elapsed().minus(last.getKey()).compareTo(LIST_LIFE) < 0)
        .isEmpty()) {
      listed =
          Optional.of(
              Map.entry(
                  patience.elapsed(),
                  Catalog.read(plans.repository(), machine.cluster().name() + "/")));
    }
    return listed.orElseThrow().getValue();
  }

  /// The user of a client's unit may not look into the data directory.
  private Optional<RecoveryMark> findMark() throws IOException {
    try {
      return directories.findMark();
    } catch (AccessDeniedException closed) {
      return Optional.empty();
    }
  }

  private Agreement.Demand demand(Optional<Plans> plans, Optional<Plan> open) throws IOException {
    Optional<RecoveryMark> mark = findMark();
    Optional<Plan> plan =
        open.or(
            () ->
                plans.stream()
                    .flatMap(all -> all.all().stream())
                    .filter(one -> mark.map(RecoveryMark::plan).equals(Optional.of(one.id())))
                    .findFirst());
    List<String> expected =
        plan.map(Plan::expected).or(() -> mark.map(RecoveryMark::awaited)).orElse(List.of());
    List<String> leftOut = plan.map(one -> one.having(Step.WITHOUT)).orElse(List.of());
    return listed ->
        wish.scope() == Scope.THIS_MEMBER
            ? List.of(machine.name())
            : Stream.concat(
                    expected.stream(),
                    listed.stream()
                        .filter(member -> !member.getIsLearner())
                        .map(Agreement::nameOf)
                        .filter(name -> !leftOut.contains(name)))
                .toList();
  }

  private static String passedOver(RollCall call, Map<Long, Plan> replaced) {
    return call.findServing(replaced::containsKey)
        .map(voice -> replaced.get(voice.clusterId()))
        .map(
            plan ->
                "; the cluster that plan "
                    + plan.id()
                    + " has replaced answers, and does not count: stop it; or, "
                    + plan.howToAbandon())
        .orElse("");
  }
}
