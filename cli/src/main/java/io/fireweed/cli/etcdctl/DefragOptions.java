package io.fireweed.cli.etcdctl;

import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.Member;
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
import java.time.Duration;
import java.util.ArrayList;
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
  private static final Duration LEARNER_LIMIT = Duration.ofSeconds(5);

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

  /// Refuses to begin unless every voter answers a linearizable read, and the rule makes sense.
  ///
  /// @return the places without the learners, which etcd does not defragment
  List<Place> requireHealthyVoters() {
    try {
      DefragRule.holds(call.text(RULE), new DbSizes(0, 0, 1).names());
    } catch (RefusedException mistake) {
      throw KeyRange.bad(FailureText.of(mistake));
    }
    threshold();
    // A learner that is down cannot say what it is.
    List<Place> learners =
        call.isOn(LiveDefrag.CLUSTER) ? online.placesOf(Member::getIsLearner) : List.of();
    List<Place> voters = new ArrayList<>();
    for (Place place : online.places()) {
      if (!learners.contains(place) && isHealthyVoter(place)) {
        voters.add(place);
      } else {
        online
            .out()
            .println(
                "Left etcd member["
                    + place.text()
                    + "] alone: it is a learner, which etcd does not defragment");
      }
    }
    if (voters.isEmpty()) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "every endpoint is a learner, nothing was defragmented: give a voter with --endpoints");
    }
    return voters;
  }

  /// {@return false for a learner} Any other member that refuses the read ends the command.
  private boolean isHealthyVoter(Place place) {
    Optional<Fault> failure = at(place).findUnhealthy();
    if (failure.isPresent()
        && !CallWords.isAbout(failure.get(), EtcdError.NOT_SUPPORTED_FOR_LEARNER)) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "member "
              + place.text()
              + " is unhealthy ("
              + CallWords.of(failure.get())
              + "), nothing was defragmented");
    }
    return failure.isEmpty();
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
    long target = status(others.getFirst()).getHeader().getMemberId();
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
  void disarm(List<Place> voters) {
    if (!call.isOn(AUTO_DISALARM) || isDryRun()) {
      return;
    }
    List<String> obstacles =
        online.places().stream()
            .map(
                place -> voters.contains(place) ? findLackOfVoter(place) : findLackOfLearner(place))
            .flatMap(Optional::stream)
            .toList();
    if (obstacles.isEmpty()) {
      new CarefulDefrag(online::ask)
          .disarm(id -> online.out().println("Disarmed NOSPACE of member " + Long.toHexString(id)));
    }
    obstacles.forEach(obstacle -> online.out().println("Alarms stay: " + obstacle));
  }

  private Optional<String> findLackOfVoter(Place place) {
    return Optional.of(place.text() + " has too little space")
        .filter(_ -> sizes(place).usage() >= threshold());
  }

  /// A full learner would raise the alarm again at the next write. A learner may be down, so it is
  /// asked once, and not for as long as a defragmentation may take.
  private Optional<String> findLackOfLearner(Place place) {
    String lack;
    try {
      StatusResponse status =
          online
              .client()
              .askOnce(
                  place.endpoint(),
                  Rpc.STATUS,
                  StatusRequest.getDefaultInstance(),
                  call.duration(GlobalFlags.DIAL_TIMEOUT).plus(LEARNER_LIMIT));
      if (DbSizes.of(status, call.number(QUOTA)).usage() < threshold()) {
        return Optional.empty();
      }
      lack = "has too little space";
    } catch (Fault silent) {
      lack = "does not report its size (" + CallWords.of(silent) + ")";
    }
    return Optional.of(
        "the learner %s %s. Remove it with etcdctl member remove, repeat this command, and add the learner again with an empty data directory"
            .formatted(place.text(), lack));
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
