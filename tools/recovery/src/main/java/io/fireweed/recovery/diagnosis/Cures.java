package io.fireweed.recovery.diagnosis;

import io.fireweed.archive.pin.Pin;
import io.fireweed.client.ClientOptions;
import io.fireweed.client.Endpoint;
import io.fireweed.client.EtcdctlFlags;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.text.ListText;
import io.fireweed.format.text.ShellWord;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.settings.NewAddress;
import io.fireweed.restore.plan.Peer;
import io.fireweed.settings.Settings;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Describes a situation, and lists the steps that resolve it. Each situation has a method that
/// adds its steps and returns its summary.
final class Cures {
  private static final Advice START = Advice.toRun("fireweed node start");
  private static final Advice STOP = Advice.toRun("fireweed node stop");
  private static final Advice JOIN = Advice.toRun("fireweed node join");
  private static final Advice RECOVER = Advice.toRun("fireweed node recover");
  private static final Advice DOCTOR = Advice.toRun("fireweed doctor");

  /// Follows a step whose commands wait for each other.
  private static final String TOGETHER = ", in one terminal each and at the same time,";

  private static final Set<Situation> JOINING =
      Set.of(Situation.DISK_LOST, Situation.RECOVERY_MISSED);

  private final Machine machine;
  private final Observation seen;
  private final Facts facts;
  private final List<String> here;
  private final Steps steps;
  private final List<String> unknown = new ArrayList<>();
  private final List<String> cautions = new ArrayList<>();

  Cures(Machine machine, Observation seen) {
    this.machine = machine;
    this.seen = seen;
    this.facts = seen.facts();
    this.here = List.of(machine.name());
    this.steps = new Steps(machine);
  }

  Diagnosis of(Situation situation) {
    if (seen.hasWaitingPlan() && JOINING.contains(situation)) {
      steps.next(
          "an open recovery plan would keep members from joining, so cancel it",
          here,
          Advice.toRun("fireweed recover cancel REPO"));
    }
    String summary =
        switch (situation) {
          case MEMBER_STOPPED -> memberStopped();
          case MEMBER_SILENT -> memberSilent();
          case MEMBER_UNSTARTED -> memberUnstarted();
          case DISK_LOST -> diskLost();
          case ETCD_TOO_OLD -> etcdTooOld(seen.own().downgrade().orElseThrow());
          case QUORUM_DOWN -> quorumDown();
          case NO_LEADER -> noLeader();
          case QUORUM_LOST -> quorumLost();
          case MACHINE_SILENT -> machineSilent();
          case RECOVERY_WAITING -> recoveryWaiting(seen.plan().orElseThrow());
          case RECOVERY_MISSED -> recoveryMissed();
          case WRONG_DATA -> wrongData();
          case KEYS_DELETED -> keysDeleted(seen.massDeletion().orElseThrow());
          case DB_FULL -> dbFull();
          case DISK_FULL -> diskFull();
          case ACCESS_REFUSED -> accessRefused(seen.cause().orElseThrow());
          case REINSTALLED ->
              throw new IllegalArgumentException("this machine has a configuration");
        };
    if (seen.saved() instanceof Diagnosis.Saved.Unknown) {
      unknown.add("whether a recovery is under way, or has replaced this cluster");
    }
    List<CureStep> all = steps.toList();
    boolean readsBackups = runsAny(all, "node recover|node join|changes");
    // An open plan names the machines that it waits for by itself.
    if (runsAny(all, "node recover") && seen.plan().isEmpty()) {
      seen.learners()
          .forEach(name ->
              cautions.add(
                  "if "
                      + name
                      + " is a learner, run the recovery there too, because its disk may have the last writes"));
    }
    return new Diagnosis(
        situation,
        summary,
        seen.saved(),
        unknown,
        cautions,
        all,
        readsBackups && seen.isEncrypted(),
        seen.isPlanInSecondRepository(),
        seen.own().newAddress().isPresent());
  }

  private static boolean runsAny(List<CureStep> steps, String verbs) {
    return steps.stream()
        .flatMap(step -> step.findCommand().stream())
        .anyMatch(command -> command.call().matches("\\S+ (" + verbs + ")\\b.*"));
  }

  private String memberStopped() {
    List<String> stopped = facts.names(Facts.Voter::mayStart);
    List<String> unseen = noteUnexaminedDisks();
    steps.next("start the member", stopped, START);
    if (!machine.isPod()) {
      steps.otherwise(
          "if a start is refused because the data is lost, replace the member" + together(unseen),
          unseen,
          JOIN);
    }
    replaceSilentMachines();
    return withVerb(stopped, " is stopped", " are stopped")
        + "; the cluster has a quorum, and serves";
  }

  private String memberSilent() {
    List<String> hanging = facts.names(voter -> voter.reach() == Facts.Reach.LISTENS);
    unknown.add("whether that will pass, as when a member is starting, overloaded or cut off");
    checkMachines(facts.names(Facts.Voter::isSilent));
    replaceSilentMachines();
    steps.next("if it stays so, stop the member", hanging, STOP);
    steps.next("then start it again", hanging, START);
    return withVerb(
            facts.names(voter -> voter.reach() != Facts.Reach.ANSWERS),
            " does not answer",
            " do not answer")
        + "; the cluster has a quorum, and serves";
  }

  /// Without a quorum, the steps use etcd's own tools for the unstarted member, because `node
  /// start` refuses an empty directory and `node join` needs a quorum.
  private String memberUnstarted() {
    List<String> ids = facts.names(Facts.Voter::isUnstarted);
    List<String> urls =
        Peer.peerUrls(seen.voters().stream().filter(one -> ids.contains(one.name())).toList());
    boolean hasQuorum =
        facts.service() == Facts.Service.SERVES || facts.service() == Facts.Service.NO_SPACE;
    String byHand = "start etcd with an empty data directory and --initial-cluster-state existing";
    if (hasQuorum && !machine.isPod()) {
      for (String url : urls) {
        steps.next(
            "stop any etcd that runs, and join",
            List.of(url),
            Advice.toRun("fireweed node join --peer-urls " + ShellWord.of(url)));
      }
      steps.otherwise("if Fireweed is not installed there, " + byHand, urls, Advice.NONE);
    } else {
      steps.next(byHand, urls, Advice.NONE);
    }
    steps.next("start the member", facts.names(Facts.Voter::mayStart), START);
    if (hasQuorum) {
      for (String id : ids) {
        steps.otherwise(
            "if it was added by mistake, remove it",
            here,
            Advice.toRun("etcdctl member remove " + id + etcdctlFlags()));
      }
    } else {
      steps.otherwise(
          "only if it can never start at that address, stop the clients, and then the member",
          everyVoter(),
          STOP);
      steps.otherwise(
          "if you have stopped the members for that, recover without it"
              + (machine.isPod() ? "" : together(everyVoter())),
          machine.isPod() ? here : everyVoter(),
          RECOVER);
    }
    return withVerb(ids, " is listed as a member, but has", " are listed as members, but have")
        + " never started; the cluster has "
        + (hasQuorum ? "a quorum, and serves" : "no quorum");
  }

  private String diskLost() {
    notePossiblyUnmountedDisks();
    List<String> stopped = facts.names(Facts.Voter::mayStart);
    if (machine.isPod()) {
      steps.next("start the member", stopped, START);
    }
    // The disks of the stopped members may be lost too. A join starts those that are not.
    replaceLostMembers(
        stopped.isEmpty() || machine.isPod()
            ? "replace the member"
            : "replace the members that have lost their data, and start the others",
        machine.isPod() ? List.of() : stopped);
    replaceSilentMachines();
    return lostDisks() + "; the other members have a quorum, and serve";
  }

  private String etcdTooOld(OwnMember.Downgrade releases) {
    String needed = releases.needed().label();
    String installed = releases.installed().label();
    steps.next("install etcd " + needed + " again", here, Advice.NONE);
    Optional<PlanFacts.Open> plan = seen.plan();
    if (plan.isPresent()) {
      List<String> unfinished = plan.get().unfinished();
      steps.next("then go on with the recovery" + together(unfinished), unfinished, RECOVER);
    } else {
      steps.next(
          "then start the " + (facts.any(Facts.Voter::mayStart) ? "members" + TOGETHER : "member"),
          facts.names(voter -> voter.needsNewerEtcd() || voter.mayStart()),
          START);
    }
    if (plan.isPresent() && plan.get().rewind().isEmpty() && !facts.any(Facts.Voter::runs)) {
      steps.otherwise(
          "to stay with etcd %s, set member.release to that on every machine, and end this plan"
              .formatted(installed),
          here,
          Advice.toRun("fireweed recover cancel REPO"));
      steps.otherwise(
          "if you have ended the plan, recover with all data" + together(everyVoter()),
          everyVoter(),
          RECOVER);
    } else {
      cautions.add(
          "to go back to etcd %s with all data instead, follow docs/restore/upgrade-etcd.md"
              .formatted(installed));
    }
    return "%s cannot start, because its data is of etcd %s, and this machine has etcd %s"
        .formatted(machine.name(), needed, installed);
  }

  private String quorumDown() {
    List<String> stopped = facts.names(Facts.Voter::mayStart);
    List<String> unseen = noteUnexaminedDisks();
    steps.next(
        stopped.size() > 1 && !machine.isPod()
            ? "start the members" + TOGETHER
            : "start the member",
        stopped,
        START);
    boolean isCertain =
        facts.most(voter -> voter.runs() || (voter.mayStart() && !unseen.contains(voter.name())));
    if (!isCertain && facts.any(Facts.Voter::isSilent)) {
      steps.otherwise("if a start is refused, diagnose again", unseen, DOCTOR);
    } else if (!isCertain && machine.isPod()) {
      steps.otherwise(
          "if the volumes are lost, and no deleted pod still runs, recover once",
          here,
          recoverInPods());
    } else if (!isCertain) {
      recoverIfStartsFail(everyVoter(), RECOVER);
    }
    replaceLostMembers("once the started members serve, replace the member", List.of());
    replaceSilentMachines();
    return "the cluster has no quorum, because "
        + withVerb(facts.names(voter -> !voter.runs()), " is down", " are down")
        + "; starting "
        + ListText.of(stopped)
        + (isCertain ? " brings it back" : " brings it back, unless disks are lost");
  }

  private String noLeader() {
    List<String> running = facts.names(Facts.Voter::runs);
    unknown.add("whether the members are starting, overloaded, or cut off from each other");
    cautions.add("do not recover: the members may still have a quorum");
    String action = "look for the cause in etcd's log";
    if (machine.isPod()) {
      steps.forPods(action, running, "logs -c etcd");
    } else if (machine.findKubeadm().isPresent()) {
      steps.next(action, running, Advice.toRun("tail /var/log/pods/kube-system_etcd-*/etcd/*.log"));
    } else {
      steps.next(action, running, Advice.NONE);
    }
    steps.next("start the member", facts.names(Facts.Voter::mayStart), START);
    steps.next("see whether the cluster comes back", here, Advice.toRun("fireweed node wait"));
    return withVerb(running, " runs", " run") + ", but no quorum has answered in time";
  }

  private String quorumLost() {
    notePossiblyUnmountedDisks();
    if (machine.isPod()) {
      cautions.add("make sure that no deleted pod still runs on a node that is cut off");
    }
    recover(machine.isPod() ? recoverInPods() : RECOVER, everyVoter());
    return "the quorum is lost for good: " + lostDisks();
  }

  private String machineSilent() {
    List<String> silent = facts.names(Facts.Voter::isSilent);
    List<String> answering = facts.names(voter -> !voter.isSilent() && !voter.isUnstarted());
    unknown.add(
        "whether "
            + withVerb(
                silent, " is switched off or only cut off", " are switched off or only cut off"));
    checkMachines(silent);
    steps.next("when every machine is back, diagnose again", here, DOCTOR);
    String lost = commas(machine.isPod() ? lostPods() : silent);
    boolean isNewMachine = facts.any(Facts.Voter::isReplacedHere);
    if (isNewMachine && answering.isEmpty()) {
      recoverOnNewMachines(steps::otherwise, here, silent);
    } else if (isNewMachine || !silent.contains(machine.name())) {
      steps.otherwise(
          "only if %s switched off for good, recover without %s"
                  .formatted(withVerb(silent, " is", " are"), silent.size() == 1 ? "it" : "them")
              + (machine.isPod() ? "" : together(answering)),
          machine.isPod() ? here : answering,
          Advice.toRun("fireweed node recover --lost " + lost + " --without " + commas(silent))
              .and(
                  ". This loses the writes that only a silent machine has. If old members still run, you can end up with two clusters"));
      if (isNewMachine) {
        join(steps::otherwise, "if you have recovered like that, join with a new machine", silent);
      }
    } else if (!machine.isPod()) {
      cautions.add("this machine does not answer at the address that the cluster has for it");
      steps.otherwise(
          "if the machines have new addresses, write a plan with %s in place of MEMBERS"
              .formatted(withNewUrls(everyVoter())),
          here,
          Advice.toRun("fireweed recover REPO --members MEMBERS"));
      steps.otherwise(
          "if you have written that plan, recover from the backups and the disks"
              + together(everyVoter()),
          everyVoter(),
          RECOVER);
    }
    return "the cluster has no quorum here: "
        + (facts.any(Facts.Voter::hasLostDisk) ? lostDisks() + ", and " : "")
        + withVerb(silent, " is silent", " are silent");
  }

  /// Adds the steps for a cluster none of whose machines is left.
  static void recoverOnNewMachines(Steps.Adder otherwise, List<String> here, List<String> all) {
    otherwise.add(
        "only if all old machines are switched off for good, write a plan with %s in place of MEMBERS"
            .formatted(withNewUrls(all)),
        here,
        Advice.toRun("fireweed recover REPO --members MEMBERS --lost " + commas(all))
            .and(
                ". This loses the writes that only the old machines have. If their members still run, you end up with two clusters"));
    otherwise.add(
        "if you have written that plan, recover from the backups" + together(all), all, RECOVER);
  }

  private static String withNewUrls(List<String> names) {
    return names.stream().map(name -> name + "=NEW_PEER_URL").collect(Collectors.joining(","));
  }

  private String recoveryWaiting(PlanFacts.Open plan) {
    List<String> silent =
        facts.names(voter ->
            voter.isSilent()
                && plan.awaited().contains(voter.name())
                && !plan.gone().contains(voter.name()));
    List<String> others =
        plan.unfinished().stream().filter(name -> !plan.awaited().contains(name)).toList();
    checkMachines(silent);
    if (machine.isPod()) {
      steps.forPods(
          "see why the pod waits, and what ends the wait", plan.awaited(), "logs -c fireweed");
    } else {
      steps.next(
          "unless the command is already running, take part in the recovery"
              + together(plan.awaited()),
          plan.awaited(),
          RECOVER);
    }
    if (!silent.isEmpty()) {
      steps.otherwise(
          "only if %s switched off for good, go on without %s"
              .formatted(withVerb(silent, " is", " are"), silent.size() == 1 ? "it" : "them"),
          here,
          Advice.toRun(
                  "fireweed recover REPO --lost " + commas(silent) + " --without " + commas(silent))
              .and(". This loses the writes that only a silent machine has"));
    }
    if (!machine.isPod()) {
      steps.otherwise("if the command was interrupted, run it again", others, RECOVER);
    }
    if (plan.rewind().isPresent()) {
      cautions.add(
          "this plan goes back to revision "
              + plan.rewind().get()
              + ", and loses all later writes");
      steps.otherwise(
          "if that is not wanted, end the plan",
          here,
          Advice.toRun("fireweed recover cancel REPO"));
    }
    return "the recovery "
        + plan.id()
        + " is not finished, and waits for "
        + ListText.of(plan.awaited());
  }

  private String recoveryMissed() {
    seen.missing()
        .filter(missing -> missing.names().size() > missing.lackingCount())
        .ifPresent(missing ->
            cautions.add(
                "members with other names have joined, so only %d of %s must still join"
                    .formatted(missing.lackingCount(), ListText.of(missing.names()))));
    join(
        steps::next,
        machine.isPod()
            ? "join the recovered cluster"
            : "join the recovered cluster, with the old machine or a new one at any address,",
        facts.leftOut());
    if (!facts.leftOut().contains(machine.name()) && !machine.isPod()) {
      if (machine.cluster().listing() == Settings.Listing.EVERY_MEMBER) {
        steps.otherwise(
            "if the cluster is to stay smaller, remove the member from cluster.endpoints",
            everyVoter(),
            Advice.NONE);
      } else {
        steps.otherwise(
            "if the cluster is to stay smaller, stop expecting the others",
            here,
            Advice.toRun("fireweed recover stay-smaller REPO"));
      }
    }
    return seen.missing().map(missing -> missing.size() + ": ").orElse("")
        + withVerb(facts.leftOut(), " was", " were")
        + " left out of a recovery, and must join; the recovered cluster serves";
  }

  private String wrongData() {
    unknown.add("whether somebody has emptied or restored the cluster on purpose");
    cautions.add(
        "a recovery leaves out what clients have written to this cluster; those writes stay in the old data directories");
    steps.next("unless that was intended, stop the member", everyVoter(), STOP);
    Advice recovery =
        seen.earlierHistory()
            .map(id -> Advice.toRun("fireweed node recover --history " + ShellWord.of(id)))
            .orElse(RECOVER);
    List<String> all =
        seen.savedVoters().containsAll(everyVoter()) ? seen.savedVoters() : everyVoter();
    List<String> absent = all.stream().filter(name -> !everyVoter().contains(name)).toList();
    if (absent.size() > all.size() / 2) {
      returnToMajority(absent);
      recoverIfStartsFail(all, recovery);
    } else {
      recover(recovery, all);
    }
    steps.otherwise(
        "if the running cluster is the right one, see what keeping it gives up",
        here,
        Advice.toRun("fireweed accept"));
    return "the cluster serves, but lacks writes that the backups have, as after a start on empty disks or on old data";
  }

  /// Adds the steps for a minority of members that have founded a cluster of their own. The real
  /// cluster may well have survived on the other members.
  private void returnToMajority(List<String> absent) {
    unknown.add(
        "whether %s, which this cluster does not list, still run the real cluster"
            .formatted(ListText.of(absent)));
    steps.next("unless they run, start the members" + together(absent), absent, START);
    steps.next("when those serve, replace the member", everyVoter(), JOIN);
  }

  private String keysDeleted(Pin before) {
    steps.next(
        "if that was a mistake, list the deletions with the commands that undo them",
        here,
        Advice.toRun("fireweed changes --since rev:" + before.revision() + " --deleted"));
    return "the cluster is healthy, but many keys were deleted from %s on; the backup from just before is kept as the pin %s"
        .formatted(before.time().truncatedTo(ChronoUnit.SECONDS), before.name());
  }

  private String dbFull() {
    cautions.add(
        "if the agents defragment, first set maintenance: off in the configuration of every machine. Afterwards, maintenance.compact-after keeps old revisions from filling the db again");
    steps.next(
        "with Fireweed's etcdctl, discard etcd's old revisions, defragment and disarm the alarm",
        here,
        Advice.toRun(
            "etcdctl defrag --cluster --compaction --auto-disalarm --command-timeout 10m"
                + etcdctlFlags()));
    steps.otherwise(
        "if the alarm stays, raise --quota-backend-bytes, or look for large keys",
        here,
        Advice.toRun("fireweed usage"));
    return "etcd refuses writes, because its db has reached the quota and the alarm NOSPACE is raised";
  }

  private String diskFull() {
    List<String> full = facts.names(Facts.Voter::hasFullDisk);
    cautions.add(
        "never delete files in the folder member of a data directory: the .wal files are data");
    steps.next("free some space or enlarge the volume", full, Advice.NONE);
    steps.next("then start the member", facts.names(Facts.Voter::mayStart), START);
    return (full.size() == 1
        ? "the disk of " + full.getFirst() + " is full"
        : "the disks of " + ListText.of(full) + " are full");
  }

  private String accessRefused(Finding refusal) {
    boolean isLogin = refusal.code() == Code.LOGIN_REFUSED;
    unknown.add(
        isLogin
            ? "whether the cluster serves its other clients, which only a login would show"
            : "whether etcd's own certificates are at fault, and whether it serves its other clients");
    cautions.add("do not recover or restart etcd for this: its data is not affected");
    if (isLogin) {
      cautions.add("besides the right password, Fireweed's user needs etcd's role root");
    }
    steps.next(
        isLogin ? loginAction() : "correct the files that cluster.tls names in the configuration",
        here,
        Advice.NONE);
    steps.next("then back up", here, Advice.toRun("fireweed backup"));
    return "etcd runs, but Fireweed's "
        + (isLogin ? "login is refused: " : "certificates do not fit: ")
        + refusal.message();
  }

  private String loginAction() {
    return machine.cluster().client().login().isPresent()
        ? "correct the password in the file that cluster.password-file names (a relative path begins at the configuration's folder), or cluster.user"
        : "add cluster.user and cluster.password-file to the configuration";
  }

  /// With kubeadm or `clients:`, a recovery stops and starts the clients itself. Otherwise the
  /// operator is told to do so.
  private void recover(Advice command, List<String> voters) {
    boolean controlsClients =
        machine.findKubeadm().isPresent() || machine.member().clients().isPresent();
    if (!controlsClients) {
      cautions.add(
          machine.isPod()
              ? "stop any clients that connect to the pods directly"
              : "stop the clients or shut them out until the last step has ended");
    }
    if (machine.isPod()) {
      steps.next("recover in one pod only, and the other pods follow", here, command);
      return;
    }
    steps.next("recover from the backups" + together(voters), voters, command);
    if (!controlsClients) {
      steps.next("wait until clients may come in", here, Advice.toRun("fireweed node wait --all"));
    }
  }

  private void recoverIfStartsFail(List<String> voters, Advice command) {
    String condition =
        voters.size() == 1
            ? "only if the member cannot start, "
            : "only if fewer than %d members can run, end the waiting starts with Ctrl-C, and "
                .formatted(voters.size() / 2 + 1);
    List<String> machines = machine.isPod() ? here : voters;
    steps.otherwise(condition + "recover from the backups" + together(machines), machines, command);
  }

  /// Adds the steps for silent machines, once the other members have a quorum. etcd accepts no new
  /// member while a voter is down, so several replacements must run at the same time.
  private void replaceSilentMachines() {
    List<String> silent = facts.names(Facts.Voter::isSilent);
    if (machine.isPod() || silent.isEmpty()) {
      return;
    }
    join(
        steps::otherwise,
        "if %s gone for good, switch %s off, and once the others serve, join with a new machine at any address"
                .formatted(withVerb(silent, " is", " are"), silent.size() == 1 ? "it" : "them")
            + together(silent),
        silent);
    if (machine.findKubeadm().isEmpty() && !silent.equals(here)) {
      steps.otherwise(
          "if a new machine has no configuration yet, begin with the recovery kit",
          silent.stream().filter(name -> !here.contains(name)).toList(),
          Advice.toRun("fireweed doctor --identity KIT"));
    }
  }

  /// Adds a step that joins some machines. This machine gets its own command if it must name its
  /// new address.
  private void join(Steps.Adder step, String action, List<String> machines) {
    Advice own = seen.own().newAddress().map(NewAddress::join).orElse(JOIN);
    boolean isApart = !own.equals(JOIN) && machines.containsAll(here);
    if (isApart) {
      step.add(action, here, own);
    }
    step.add(
        action, machines.stream().filter(name -> !isApart || !here.contains(name)).toList(), JOIN);
  }

  static String together(List<String> machines) {
    return machines.size() > 1 ? TOGETHER : "";
  }

  private Advice recoverInPods() {
    return lostPods().isEmpty()
        ? RECOVER
        : Advice.toRun("fireweed node recover --lost " + commas(lostPods()));
  }

  /// Returns the pods to name in `--lost`. A pod on a blank volume cannot confirm that its member
  /// is stopped, because the former pod may still run on another node.
  private List<String> lostPods() {
    return facts.names(
        voter -> !voter.runs() && !(here.contains(voter.name()) && voter.mayStart()));
  }

  /// etcd accepts no new member while another voter is down, so all joins must run at the same
  /// time.
  ///
  /// @param others further members that are to join
  private void replaceLostMembers(String action, List<String> others) {
    List<String> damaged =
        facts.names(voter -> voter.hasLostDisk() && voter.disk() == Facts.DiskState.DAMAGED);
    List<String> joining =
        facts.names(voter ->
            others.contains(voter.name())
                || (voter.hasLostDisk() && !damaged.contains(voter.name())));
    steps.next(action + (machine.isPod() ? "" : together(joining)), joining, JOIN);
    steps.next(
        joining.isEmpty() ? action : "without waiting for that, replace the member",
        damaged,
        Advice.toRun("fireweed node join --directory ignore")
            .and(
                ". The damaged directory is kept under another name. The cluster loses only writes that no other member has, and a quorum has every acknowledged write"));
  }

  private void checkMachines(List<String> silent) {
    if (machine.isPod()) {
      steps.forPods("check the pod and its node", silent, "describe pod");
    } else {
      steps.next("check the power and the network", silent, Advice.NONE);
    }
  }

  /// Notes in the diagnosis that the disks of some stopped members were not examined. Returns those
  /// members.
  private List<String> noteUnexaminedDisks() {
    List<String> unseen =
        facts.names(voter -> voter.mayStart() && voter.disk() == Facts.DiskState.UNKNOWN);
    if (!unseen.isEmpty()) {
      unknown.add(
          "whether the data of "
              + ListText.of(unseen)
              + " is sound; a start on an empty or outdated disk is refused, and does no harm");
    }
    return unseen;
  }

  private void notePossiblyUnmountedDisks() {
    List<String> empty =
        facts.names(voter -> voter.hasLostDisk() && voter.disk() == Facts.DiskState.EMPTY);
    if (!empty.isEmpty() && !machine.isPod()) {
      unknown.add(
          "whether a disk of "
              + ListText.of(empty)
              + " is only not mounted; if so, mount it, and diagnose again");
    }
  }

  private String lostDisks() {
    return facts.voters().stream()
        .filter(Facts.Voter::hasLostDisk)
        .map(voter ->
            "the data directory of %s is %s"
                .formatted(voter.name(), voter.disk().name().toLowerCase(Locale.ROOT)))
        .collect(Collectors.joining(", and "));
  }

  /// The configuration may name only this machine's member, which is of no use if it is down.
  private String etcdctlFlags() {
    ClientOptions client = machine.cluster().client();
    List<String> answering = facts.names(voter -> voter.reach() == Facts.Reach.ANSWERS);
    List<Endpoint> endpoints =
        answering.containsAll(here)
            ? client.endpoints()
            : ClientProbe.endpoints(
                    seen.voters().stream()
                        .filter(voter -> answering.contains(voter.name()))
                        .flatMap(voter -> voter.clientUrls().stream()))
                .toList();
    return machine.isPod() ? "" : " " + EtcdctlFlags.of(client, endpoints);
  }

  /// Leaves out members that have never started, because they have no machine on which a command
  /// could run.
  private List<String> everyVoter() {
    return facts.names(voter -> !voter.isUnstarted());
  }

  private static String withVerb(List<String> names, String ofOne, String ofSeveral) {
    return ListText.of(names) + (names.size() == 1 ? ofOne : ofSeveral);
  }

  private static String commas(List<String> names) {
    return ShellWord.of(String.join(",", names));
  }
}
