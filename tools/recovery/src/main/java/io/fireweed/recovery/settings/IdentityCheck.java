package io.fireweed.recovery.settings;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.machine.LastSeenMember;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.process.RunningMember;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Verifies that the configured member and directories are really this machine's, before a command
/// reports that member as stopped, stops it or removes it.
///
/// In a plan, `--peer-urls` with another address than the member's is refused, unless this
/// machine's directory or backups show that it is the member's machine.
///
/// The machine of a new member must have the address that the plan gives that member, or pass
/// `--peer-urls`. That is not required if the machine has built the member, or a backup has seen
/// the member there behind NAT.
public record IdentityCheck(CommandContext context) {
  /// A member that is starting listens a moment before it has locked its files.
  private static final int ATTEMPTS = 4;

  private static final Duration PAUSE = Duration.ofSeconds(1);

  private static final Advice FOR_OTHER_ADDRESS =
      Advice.of(
              "correct member.name or --peer-urls. If the member is to move here, end an open plan: ")
          .run("fireweed recover cancel REPO")
          .and("; then join a cluster that runs, or write a plan with the new address: ")
          .run("fireweed recover REPO --members members.yaml");

  /// Refuses a `member.release` that is not the release of the running member.
  public void requireReleaseOfRunningMember() throws IOException {
    if (context.machine().member().release().isPresent()
        && context.machine().findKubeadm().isEmpty()
        && context.directories().isInUse()) {
      requireRelease();
    }
  }

  private void requireRelease() throws IOException {
    try (ClientProbe probe = context.probeClients(List.of(), ClientProbe.Wait.BRIEFLY)) {
      Optional<Finding> flaw =
          context
              .directories()
              .findIdentity()
              .flatMap(own -> probe.find(own.clusterId(), own.nodeId()))
              .flatMap(responder ->
                  MemberCheck.findOtherRelease(context.machine(), responder.status().getVersion()));
      if (flaw.isPresent()) {
        throw flaw.get()
            .withHint(
                flaw.get()
                    .hint()
                    .and(". If you have changed etcd since this member started, first: ")
                    .run("fireweed node stop"))
            .refusal();
      }
    }
  }

  /// Refuses if this machine has the address of another member, and not that of `member.name`.
  void requireNoOther(Peer own, List<Peer> members) {
    Optional<Peer> other =
        members.stream()
            .filter(member -> !member.name().equals(own.name()) && isHere(member))
            .findFirst();
    if (other.isPresent() && !isHere(own)) {
      throw elsewhere(
          own,
          "it has the address of "
              + other.get().name()
              + ", "
              + String.join(", ", other.get().peerUrls()));
    }
  }

  /// Refuses unless the plan evidently puts that member on this machine. A second machine with the
  /// same name would report in its place, and the right machine's disk would never be read.
  void requireAsPlanned(Peer planned, Plan plan) throws IOException {
    if (isHere(planned)) {
      return;
    }
    List<String> givenUrls = context.options().peerUrls();
    if (!givenUrls.isEmpty()) {
      throw new Finding(
              Code.WRONG_SETTING,
              "--peer-urls is %s, but the open plan has %s at %s"
                  .formatted(
                      String.join(", ", givenUrls),
                      planned.name(),
                      String.join(", ", planned.peerUrls())),
              FOR_OTHER_ADDRESS)
          .refusal();
    }
    Optional<String> builder =
        plan.find(Step.BUILT, planned.name()).flatMap(step -> step.find("machine"));
    if (builder.filter(id -> !id.equals(context.machine().id())).isPresent()) {
      throw elsewhere(planned, "the machine " + builder.get() + " has built that member");
    }
    if (builder.isEmpty()
        && findLastSeenHere()
            .filter(seen -> seen.isOf(planned) && seen.reach() != LastSeenMember.Reach.DIRECT)
            .isEmpty()) {
      throw elsewhere(planned, "it lacks the address " + String.join(", ", planned.peerUrls()));
    }
  }

  /// Refuses unless this is evidently that member's machine. The name alone proves nothing, because
  /// configurations get copied.
  public void requireOwn(Peer own, List<Peer> members) throws IOException {
    requireNoOther(own, members);
    List<String> givenUrls = context.options().peerUrls();
    if (!givenUrls.isEmpty()) {
      if (!isHere(own) && !isKnownAs(own)) {
        throw new Finding(
                Code.WRONG_SETTING,
                "--peer-urls is %s, but %s is at %s; a machine at another address cannot tell that this member is stopped"
                    .formatted(
                        String.join(", ", givenUrls),
                        own.name(),
                        String.join(", ", own.peerUrls())),
                FOR_OTHER_ADDRESS)
            .refusal();
      }
      return;
    }
    Optional<LastSeenMember> mine = findLastSeenHere();
    if (!isHere(own)) {
      // Having the directory without the address is enough only behind NAT. Otherwise the member
      // has moved.
      boolean isDirect =
          Stream.concat(
                  mine.filter(found -> found.name().equals(own.name())).stream(),
                  LastSeenMember.all(context.backups().catalog()).values().stream()
                      .filter(found -> found.isOf(own)))
              .findFirst()
              .filter(found -> found.reach() == LastSeenMember.Reach.DIRECT)
              .isPresent();
      if (isDirect || !isKnownAs(own)) {
        throw withoutAddress(own);
      }
    } else if (!isKnownAs(own) && members.stream().filter(this::isHere).count() > 1) {
      requireNotSeenElsewhere(own, members, mine);
    }
  }

  /// If several members share an address, only the backups show which of them runs on this machine.
  private void requireNotSeenElsewhere(
      Peer own, List<Peer> members, Optional<LastSeenMember> mine) {
    Optional<String> found =
        mine.filter(seen ->
                members.stream().anyMatch(seen::isOf)
                    && seen.place().equals(context.machine().place()))
            .map(seen -> seen.name() + " here")
            .or(() ->
                LastSeenMember.all(context.backups().catalog()).entrySet().stream()
                    .filter(seen -> seen.getValue().isOf(own))
                    .map(seen -> own.name() + " on the machine " + seen.getKey())
                    .findFirst());
    if (found.isPresent()) {
      throw elsewhere(own, "the backups saw " + found.get());
    }
  }

  /// {@return whether this machine has that member's directory, or its backups saw that member
  /// here}
  public boolean isKnownAs(Peer member) throws IOException {
    return findLastSeenHere().filter(found -> found.isOf(member)).isPresent()
        || context
            .directories()
            .findIdentity()
            .filter(found -> found.nodeId() == member.id())
            .isPresent();
  }

  /// {@return whether this machine has that member's address, or `--peer-urls` says so}
  boolean isHere(Peer member) {
    List<String> givenUrls = context.options().peerUrls();
    return givenUrls.isEmpty()
        ? context.network().isLocal(member)
        : member.peerUrls().equals(givenUrls.stream().sorted().toList());
  }

  /// {@return the member that the backups last saw on this machine}
  public Optional<LastSeenMember> findLastSeenHere() {
    return Optional.ofNullable(
        LastSeenMember.all(context.backups().catalog()).get(context.machine().id()));
  }

  private RefusedException withoutAddress(Peer own) throws IOException {
    Finding flaw = findingOf(own, "it lacks the address " + String.join(", ", own.peerUrls()));
    return NewAddress.find(context, own)
        .map(fresh ->
            flaw.withHint(
                flaw.hint()
                    .and(
                        ". If this machine replaces that one, which is switched off, and the others serve: ")
                    .and(fresh.join())))
        .orElse(flaw)
        .refusal();
  }

  private static RefusedException elsewhere(Peer own, String reason) {
    return findingOf(own, reason).refusal();
  }

  private static Finding findingOf(Peer own, String reason) {
    return new Finding(
        Code.WRONG_MACHINE,
        "this does not seem to be the machine of " + own.name() + ": " + reason,
        "correct member.name, or run the command on that member's machine; if this is that one, run the command again with --peer-urls "
            + String.join(",", own.peerUrls()));
  }

  /// Refuses unless the configured directories are those on which this machine's member runs, or
  /// last ran.
  public void requireDirectories(Peer own) throws IOException {
    switch (context.options().directory()) {
      case ASK -> requireNoFlaw(own);
      case USE -> requireNoneElsewhere(own);
      case IGNORE -> {}
    }
  }

  /// `--directory use` may have been given for another reason. It overrides a doubt, but not the
  /// proof that the member's data is in another directory.
  private void requireNoneElsewhere(Peer own) throws IOException {
    Directories directories = context.directories();
    if (directories.findWholeIdentity().isPresent()) {
      return;
    }
    Optional<MemberDir> other =
        new DirectoryCheck(directories, context.process()::running)
            .findProcess(own)
            .map(RunningMember::place)
            .or(() -> findLastSeenHere().map(LastSeenMember::place))
            .filter(place -> !place.equals(directories.place()));
    if (other.isPresent()
        && directories
            .findIdentity(other.get())
            .filter(found -> found.nodeId() == own.id())
            .isPresent()) {
      throw new Finding(
              Code.WRONG_SETTING,
              describeOtherPlace("the files of " + own.name() + " are in", other.get()),
              "set them as etcd's --data-dir and --wal-dir; to lose the writes that only those hold, run the command again with --directory ignore")
          .refusal();
    }
  }

  private void requireNoFlaw(Peer own) throws IOException {
    for (int look = 1; ; look++) {
      Optional<Finding> flaw = findWhileRunning(own);
      if (flaw.isEmpty()) {
        break;
      }
      if (look == ATTEMPTS) {
        throw overridableRefusal(flaw.get());
      }
      context.waiter().sleep(PAUSE);
    }
    Directories directories = context.directories();
    Optional<MemberDir> before =
        findLastSeenHere()
            .filter(found -> found.name().equals(context.machine().name()))
            .map(LastSeenMember::place);
    if (before.isPresent()
        && directories.findWholeIdentity().isEmpty()
        && !before.get().equals(directories.place())) {
      throw overridableRefusal(
          new Finding(
              Code.WRONG_SETTING,
              describeOtherPlace(
                  "they hold no complete member, and the backups saw " + own.name() + " run on",
                  before.get()),
              "set them as etcd's --data-dir and --wal-dir"));
    }
    Optional<Finding> started = findStartedElsewhere(own.id());
    if (started.isPresent()) {
      throw overridableRefusal(started.get());
    }
  }

  /// {@return a finding if etcd's own flags name other directories than the configuration} Paths
  /// differ inside a container, so the flags count only if the member's log is really there.
  public Optional<Finding> findStartedElsewhere(long member) throws IOException {
    Directories directories = context.directories();
    MemberDir place = directories.place();
    for (MemberDir named :
        directories.isInUse() ? List.<MemberDir>of() : context.process().configuredDirectories()) {
      if (directories.findIdentity(named).filter(one -> one.nodeId() == member).isPresent()
          && !(Files.exists(place.walDir()) && Files.isSameFile(named.walDir(), place.walDir()))) {
        return Optional.of(
            new Finding(
                Code.WRONG_SETTING,
                describeOtherPlace(
                    "member.start starts " + context.machine().name() + " on", named),
                "set them as etcd's --data-dir and --wal-dir"));
      }
    }
    return Optional.empty();
  }

  private Optional<Finding> findWhileRunning(Peer own) throws IOException {
    DirectoryCheck check = new DirectoryCheck(context.directories(), context.process()::running);
    return context.network().listens(own) && !check.isDeleted()
        ? check.findFlaw(own)
        : Optional.empty();
  }

  private String describeOtherPlace(String evidence, MemberDir other) {
    MemberDir place = context.directories().place();
    return "member.data-dir and member.wal-dir are %s and %s, but %s %s and %s"
        .formatted(place.dataDir(), place.walDir(), evidence, other.dataDir(), other.walDir());
  }

  private static RefusedException overridableRefusal(Finding flaw) {
    return flaw.withHint(
            flaw.hint()
                .and(
                    "; if the settings are right, run the command again with --directory use, which loses the writes that only another directory holds"))
        .refusal();
  }
}
