package io.fireweed.cli.etcdctl;

import io.fireweed.api.rpc.RangeRequest;
import io.fireweed.api.rpc.StatusRequest;
import io.fireweed.api.rpc.StatusResponse;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.etcdctl.Dialling.Place;
import io.fireweed.client.CallWords;
import io.fireweed.client.Rpc;
import io.fireweed.client.defrag.CarefulDefrag;
import io.fireweed.client.defrag.DbSizes;
import io.fireweed.client.defrag.DefragRule;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.host.Waiting;
import java.util.List;
import java.util.Optional;

/// What `defrag` does besides, when asked: health first, compaction, a rule that says which members
/// are worth it, a leader that is moved away, pauses, and the alarm about space taken back.
final class DefragOptions {
  static final String MOVE_LEADER = "move-leader";
  static final String RULE = "defrag-rule";
  static final String COMPACTION = "compaction";
  static final String DRY_RUN = "dry-run";
  static final String WAIT = "wait-between-defrags";
  static final String AUTO_DISALARM = "auto-disalarm";
  static final String THRESHOLD = "disalarm-threshold";
  static final String QUOTA = "etcd-storage-quota-bytes";
  private static final String THRESHOLD_DEFAULT = Double.toString(CarefulDefrag.SAFE_SHARE);

  private final Invocation call;
  private final Online online;

  DefragOptions(Invocation call, Online online) {
    this.call = call;
    this.online = online;
  }

  static List<Flag> flags() {
    return List.of(
        Flag.onOff(AUTO_DISALARM, "disarm NOSPACE alarms when enough space is free afterwards"),
        Flag.onOff(COMPACTION, "compact the history up to the present revision first"),
        Flag.string(RULE, "", "defragment only members whose db the expression holds for"),
        Flag.string(
            THRESHOLD, THRESHOLD_DEFAULT, "disarm when less than this share of the quota is taken"),
        Flag.onOff(DRY_RUN, "say what would be done, and do nothing"),
        Flag.integer(QUOTA, DbSizes.USUAL_QUOTA_BYTES, "quota of members that do not tell theirs"),
        Flag.onOff(MOVE_LEADER, "move the leadership away before the leader's turn"),
        Flag.duration(WAIT, "0s", "pause between two members"));
  }

  /// {@return whether any of this was asked for}
  boolean isAskedFor() {
    return flags().stream().anyMatch(flag -> call.isGiven(flag.name()));
  }

  boolean isDryRun() {
    return call.isOn(DRY_RUN);
  }

  /// Refuses to begin unless every member answers a linearizable read, and the rule makes sense.
  void check() {
    try {
      DefragRule.holds(call.text(RULE), new DbSizes(0, 0, 1).names());
    } catch (RefusedException mistake) {
      throw KeyRange.bad(FailureText.of(mistake));
    }
    threshold();
    for (Place place : online.places()) {
      Optional<Fault> failure = at(place).findUnhealthy();
      if (failure.isPresent()) {
        throw new CommandFailure(
            ExitCode.FAILED,
            "member "
                + place.text()
                + " is unhealthy ("
                + CallWords.of(failure.get())
                + "), nothing was defragmented");
      }
    }
  }

  /// Compacts the history, if asked to.
  void compact() {
    if (!call.isOn(COMPACTION)) {
      return;
    }
    long revision =
        online
            .ask(Rpc.RANGE, RangeRequest.newBuilder().setKey(Typed.bytes("health")).build())
            .getHeader()
            .getRevision();
    if (isDryRun()) {
      online.out().println("Would compact up to revision " + revision);
      return;
    }
    try {
      if (new CarefulDefrag(online.client()::ask).compact(revision)) {
        online.out().println("Compacted up to revision " + revision);
      }
    } catch (Fault e) {
      throw new CommandFailure(ExitCode.FAILED, CallWords.of(e));
    }
  }

  /// {@return whether a member is to be defragmented; says why not}
  boolean isWanted(Place place) {
    DbSizes sizes = sizes(place);
    boolean wanted = DefragRule.holds(call.text(RULE), sizes.names());
    String member = "etcd member[" + place.text() + "]";
    if (!wanted) {
      online.out().println("Left " + member + " alone: " + sizes.text());
    } else if (isDryRun()) {
      online.out().println("Would defragment " + member + ": " + sizes.text());
    }
    return wanted && !isDryRun();
  }

  /// Moves the leadership to a member that is done, if asked to.
  void moveLeader(Place leader, List<Place> others) {
    if (!call.isOn(MOVE_LEADER) || others.isEmpty()) {
      return;
    }
    if (isDryRun()) {
      online.out().println("Would move the leadership away from " + leader.text());
      return;
    }
    long target =
        others.stream()
            .map(this::status)
            .filter(status -> !status.getIsLearner())
            .findFirst()
            .orElseThrow(
                () -> new CommandFailure(ExitCode.FAILED, "no member that could lead instead"))
            .getHeader()
            .getMemberId();
    try {
      at(leader).handOver(target);
    } catch (Fault e) {
      throw new CommandFailure(ExitCode.FAILED, CallWords.of(e));
    }
    online.out().println("Moved the leadership to " + Long.toHexString(target));
  }

  /// Waits between two members, if asked to.
  void pause() {
    if (!Waiting.hasPaused(call.duration(WAIT))) {
      throw new CommandFailure(ExitCode.ETCD_INTERRUPTED, "interrupted");
    }
  }

  /// Disarms alarms about space, if asked to and if all members have enough of it.
  void disarm() {
    if (!call.isOn(AUTO_DISALARM) || isDryRun()) {
      return;
    }
    Optional<Place> full =
        online.places().stream().filter(place -> sizes(place).usage() >= threshold()).findFirst();
    if (full.isPresent()) {
      online.out().println("Alarms stay: " + full.get().text() + " has too little space");
      return;
    }
    new CarefulDefrag(online::ask)
        .disarm(id -> online.out().println("Disarmed NOSPACE of member " + Long.toHexString(id)));
  }

  private CarefulDefrag at(Place place) {
    return new CarefulDefrag(
        new CarefulDefrag.Calls() {
          @Override
          public <Q, A> A ask(Rpc<Q, A> rpc, Q request) {
            return online.askAt(place, rpc, request);
          }
        });
  }

  private double threshold() {
    try {
      return Double.parseDouble(call.text(THRESHOLD));
    } catch (NumberFormatException e) {
      throw KeyRange.bad("bad --" + THRESHOLD + " " + call.text(THRESHOLD));
    }
  }

  private DbSizes sizes(Place place) {
    return DbSizes.of(status(place), call.number(QUOTA));
  }

  private StatusResponse status(Place place) {
    try {
      return online.askAt(place, Rpc.STATUS, StatusRequest.getDefaultInstance());
    } catch (Fault e) {
      throw new CommandFailure(ExitCode.FAILED, "member " + place.text() + ": " + CallWords.of(e));
    }
  }
}
