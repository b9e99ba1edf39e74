package io.fireweed.recovery.settings;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Head;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.text.ShellWord;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.machine.LastSeenMember;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.PlanDefinition;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Detects that a member has moved to another machine, and has left its name and an old directory
/// here. This machine then cannot know whether the member is stopped, or what its disk holds.
///
/// This machine may report for the member again if it has the member's current directory, or if the
/// operator passes `--history`.
public record MovedMember(CommandContext context) {
  /// Refuses to report for a moved member in a recovery, unless `--lost` names it.
  public void requireHere(PlanDefinition definition) throws IOException {
    requirePlannedAddress(definition);
    Optional<Peer> own = definition.findVoter(context.machine().name());
    if (own.isPresent() && !context.options().decisions().callsLost(own.get())) {
      Optional<String> machine = find(definition.oldClusters(), own.get(), definition.oldVoters());
      if (machine.isEmpty() && context.options().history().isEmpty()) {
        machine = MemberHosts.of(context).findLaterHost(own.get(), definition.oldClusters());
      }
      boolean runsThere =
          machine.isPresent()
              && !context.directories().isInUse()
              && context.network().listens(own.get());
      require(
          machine,
          runsThere
              ? Advice.of("The member still runs there")
              : Advice.of(
                      "If that machine is gone for good, and to lose the writes that only it has: ")
                  .runAnywhere("fireweed node recover --lost " + ShellWord.of(own.get().name())));
    }
  }

  /// Refuses a plan that has this machine's member at another address than this new machine.
  void requirePlannedAddress(PlanDefinition definition) throws IOException {
    Optional<Peer> planned = definition.findMember(context.machine().name());
    if (planned.isEmpty()
        || definition.moved().contains(planned.get().name())
        || !context.options().peerUrls().isEmpty()) {
      return;
    }
    Optional<NewAddress> own = NewAddress.find(context, planned.get());
    if (own.isPresent()) {
      throw new Finding(
              Code.WRONG_MACHINE,
              "the recovery has %s at %s, but this machine is at %s"
                  .formatted(
                      planned.get().name(),
                      String.join(", ", planned.get().peerUrls()),
                      String.join(", ", own.get().peerUrls())),
              Advice.of("correct member.name. If this is a new machine, see how it gets in: ")
                  .run("fireweed doctor"))
          .refusal();
    }
  }

  /// Refuses to start a moved member's old directory if it lists only one voter, and so would
  /// accept writes alone.
  public void requireStartable(long cluster, List<Peer> voters) throws IOException {
    if (voters.size() == 1) {
      require(
          find(List.of(cluster), voters.getFirst(), voters),
          Advice.of("To start this one all the same, and lose the writes since: ")
              .run("fireweed node start --accept-other-history"));
    }
  }

  private void require(Optional<String> machine, Advice overruling) {
    if (machine.isPresent()) {
      throw new Finding(
              Code.WRONG_MACHINE,
              "%s has moved away from this machine: the backups have seen it since on the machine %s"
                  .formatted(context.machine().name(), machine.get()),
              Advice.of("run the command there. ").and(overruling))
          .refusal();
    }
  }

  private Optional<String> find(Collection<Long> clusters, Peer own, List<Peer> voters)
      throws IOException {
    SortedMap<String, Head> heads = new TreeMap<>();
    for (Folder folder : context.backups().catalog().folders()) {
      folder
          .head()
          .filter(head -> clusters.contains(head.clusterId()))
          .filter(head ->
              LastSeenMember.find(head).filter(seen -> seen.name().equals(own.name())).isPresent())
          .ifPresent(head -> heads.put(folder.machine(), head));
    }
    Head here = heads.remove(context.machine().id());
    // With `--history`, the operator has declared that the member on the other machine is a clone.
    if (here == null || heads.isEmpty() || context.options().history().isPresent()) {
      return Optional.empty();
    }
    // If the member has moved back, the log here has everything that was saved on the other
    // machine.
    long end = context.directories().logEnd();
    heads
        .values()
        .removeIf(there -> there.clusterId() != here.clusterId() || there.appliedIndex() <= end);
    // Only the member of a one-member cluster can move without getting a new peer URL.
    return heads.entrySet().stream()
        .filter(there ->
            (saw(there.getValue(), own) && !saw(here, own))
                || (voters.size() == 1 && there.getValue().reached().isAfter(here.reached())))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  private static boolean saw(Head head, Peer member) {
    return LastSeenMember.find(head).filter(seen -> seen.isOf(member)).isPresent();
  }
}
