package io.fireweed.recovery.node;

import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.format.wire.Bytes;
import io.fireweed.recovery.plan.Opening;
import io.fireweed.recovery.plan.Peer;
import io.fireweed.recovery.plan.Plan;
import io.fireweed.recovery.plan.Step;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Who a machine is in a plan.
///
/// @param name under which it writes its steps
/// @param voter of the old cluster, for which it may say that it is stopped
record Seat(String name, Optional<Peer> voter) {
  /// Refuses a machine that is known to be another than its configuration says.
  static Seat take(Node node, Plan plan) throws IOException {
    String name = node.machine().name();
    Opening opening = plan.opening();
    Optional<Peer> named =
        opening.oldVoters().stream().filter(voter -> voter.name().equals(name)).findFirst();
    long id = node.directories().findIdentity().map(WalMetadata::nodeId).orElse(0L);
    Optional<Peer> held =
        opening.oldVoters().stream().filter(voter -> voter.id() == id).findFirst();
    if (named.isPresent()
        && held.isPresent()
        && !held.get().name().equals(name)
        && node.orders().directory() == Orders.Directory.ASK) {
      throw new RefusedException(
          node.machine().place().dataDir()
              + ": expected the directory of "
              + name
              + ", found that of "
              + held.get().name(),
          "correct member.name; if that is right, run the command again with --directory use or --directory ignore");
    }
    Seat seat =
        opening.moved().contains(name)
            ? ofMoved(node, named.orElseThrow(), opening.findMember(name).orElseThrow(), held)
            : new Seat(name, named);
    seat.requireOwnAddress(node, opening);
    seat.requireOnlyOne(node, plan);
    return seat;
  }

  /// A name with a new address may be on two machines. The new one cannot speak for the old.
  private static Seat ofMoved(Node node, Peer old, Peer fresh, Optional<Peer> held) {
    boolean wasHere =
        held.equals(Optional.of(old))
            || node.backups().catalog().folders().stream()
                .anyMatch(folder -> folder.machine().equals(node.machine().id()));
    if (isHere(node, fresh) || (!wasHere && !isHere(node, old))) {
      return new Seat(fresh.name(), Optional.of(old).filter(_ -> wasHere));
    }
    if (isHere(node, old)) {
      return new Seat(Opening.formerSeat(old.name()), Optional.of(old));
    }
    throw new RefusedException(
        old.name()
            + " moves; expected this machine at "
            + old.peerUrls()
            + " or at "
            + fresh.peerUrls()
            + ", found neither address here",
        "say which is this machine's: run the command again with --peer-urls URL");
  }

  private static boolean isHere(Node node, Peer peer) {
    List<String> told = node.orders().peerUrls();
    return told.isEmpty()
        ? RollCall.isLocal(peer)
        : peer.peerUrls().equals(told.stream().sorted().toList());
  }

  /// On an empty disk only the address tells that names were mixed up.
  private void requireOwnAddress(Node node, Opening opening) {
    Optional<Peer> away = opening.findMember(name).filter(own -> !isHere(node, own));
    Optional<Peer> other =
        away.flatMap(
            _ -> opening.members().stream().filter(member -> isHere(node, member)).findFirst());
    if (other.isPresent()) {
      throw new RefusedException(
          "expected the address of "
              + name
              + " on this machine, found that of "
              + other.get().name()
              + ", "
              + other.get().peerUrls(),
          "correct member.name; if that is right, run the command again with --peer-urls "
              + String.join(",", away.orElseThrow().peerUrls()));
    }
  }

  /// One machine that has spoken for two members would make a quorum seem gone.
  private void requireOnlyOne(Node node, Plan plan) throws IOException {
    Path file = node.machine().workFile(".seat");
    String before =
        Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
    for (String other : plan.opening().names()) {
      if (!other.equals(name)
          && before.equals(plan.path(Step.DOWN, other))
          && !plan.has(Step.POINT, "")
          && (plan.has(Step.DOWN, other) || plan.has(Step.REPORT, other))) {
        throw new RefusedException(
            "plan "
                + plan.id()
                + " expected one name for this machine, found that it has spoken as "
                + other,
            "begin anew: fireweed recover cancel REPO; then this command on each machine");
      }
    }
    node.directories().overwrite(file, Bytes.ofUtf8(plan.path(Step.DOWN, name)));
  }
}
