package io.fireweed.agent.status;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.MachineTitle;
import io.fireweed.archive.object.EtcdWarning;
import io.fireweed.archive.object.Label;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.text.DurationText;
import io.fireweed.format.wire.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/// The result of one drill. It holds no keys, and no output of the operator's command.
///
/// @param time when the drill began
/// @param every how often the agent that ran it runs drills
/// @param pointAge how old the restored point was when the drill began
/// @param restoring the time from the start of the drill until the member served
/// @param failure why the drill failed; empty if it passed
/// @param keyLack says which of Kubernetes' encrypted values the newest saved keys cannot decrypt;
///   the drill passes nevertheless
/// @param member the member on the machine, as the heads name it; a stored record has none
public record DrillRecord(
    String machine,
    Instant time,
    Duration every,
    long revision,
    Duration pointAge,
    Duration restoring,
    Duration took,
    Optional<String> failure,
    Optional<String> keyLack,
    Optional<String> member) {
  public static final String KIND = "drill";

  public DrillRecord(
      String machine,
      Instant time,
      Duration every,
      long revision,
      Duration pointAge,
      Duration restoring,
      Duration took,
      Optional<String> failure) {
    this(
        machine,
        time,
        every,
        revision,
        pointAge,
        restoring,
        took,
        failure,
        Optional.empty(),
        Optional.empty());
  }

  public DrillRecord withKeyLack(Optional<String> lack) {
    return new DrillRecord(
        machine, time, every, revision, pointAge, restoring, took, failure, lack, member);
  }

  /// {@return this record with the member that the folders of its cluster name}
  public DrillRecord namedBy(List<Folder> folders) {
    Optional<String> name = MachineTitle.findMember(folders, machine);
    return new DrillRecord(
        machine, time, every, revision, pointAge, restoring, took, failure, keyLack, name);
  }

  public String machineTitle() {
    return MachineTitle.of(machine, member);
  }

  public static DrillRecord of(Label label) {
    return new DrillRecord(
        label.text("machine"),
        label.time("time"),
        millis(label, "every"),
        label.number("revision"),
        millis(label, "point-age"),
        millis(label, "restoring"),
        millis(label, "took"),
        label.find("failure"),
        label.find("key-lack"),
        label.find("member"));
  }

  private static Duration millis(Label label, String field) {
    return Duration.ofMillis(label.number(field));
  }

  public Label label() {
    return Label.of(KIND)
        .with("machine", machine)
        .with("time", time)
        .with("every", every.toMillis())
        .with("revision", revision)
        .with("point-age", Math.max(0, pointAge.toMillis()))
        .with("restoring", restoring.toMillis())
        .with("took", took.toMillis())
        .withAll("failure", failure.stream().toList())
        .withAll("key-lack", keyLack.stream().toList())
        .withAll("member", member.stream().toList());
  }

  /// {@return the warning to give if this is the last drill}
  Optional<EtcdWarning> findWarning() {
    return keyLack.map(lack ->
        new EtcdWarning(
            EtcdWarning.Kind.SECRETS,
            "at the last drill, " + Bytes.ofUtf8(lack),
            Advice.of("see which values, and what to do: ")
                .runAnywhere("fireweed drill REPO@latest")));
  }

  /// {@return the alarm to raise if this is the last drill, and it has failed or is too old}
  Optional<AgentAlarm> findAlarm(Instant now) {
    if (failure.isPresent()) {
      return Optional.of(
          new AgentAlarm(
              AgentAlarm.Kind.DRILL_FAILED,
              "the last drill, on "
                  + Bytes.ofUtf8(machineTitle())
                  + ", failed: "
                  + Bytes.ofUtf8(failure.get()),
              Advice.of("read the agent's log there, and repeat it by hand: ")
                  .runAnywhere("fireweed drill REPO@latest")));
    }
    return Optional.of(
            new AgentAlarm(
                AgentAlarm.Kind.DRILL_OVERDUE,
                "a drill is due every "
                    + DurationText.printGo(every)
                    + ", but the last one ran at "
                    + time.truncatedTo(ChronoUnit.SECONDS)
                    + ", on "
                    + Bytes.ofUtf8(machineTitle()),
                "start the agent there again; if drills were turned off on purpose, delete the folder drills of this cluster in the repository"))
        .filter(
            _ -> now.isAfter(time.plus(every).plus(every.dividedBy(2)).plus(took.multipliedBy(3))));
  }
}
