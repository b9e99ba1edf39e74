package io.fireweed.cli.fireweed.doctor;

import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.hint.Hints;
import io.fireweed.cli.fireweed.node.NextSteps;
import io.fireweed.cli.fireweed.output.Ages;
import io.fireweed.cli.fireweed.output.StoredText;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.text.Json;
import io.fireweed.format.text.ListText;
import io.fireweed.recovery.diagnosis.CureStep;
import io.fireweed.recovery.diagnosis.Diagnosis;
import io.fireweed.recovery.diagnosis.Situation;
import io.fireweed.recovery.doctor.Prognosis;
import io.fireweed.recovery.pod.KitSecret;
import java.io.PrintStream;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Prints a [Diagnosis], and what the checks say about its steps.
///
/// @param call as the commands of the steps are to inherit it
record DiagnosisPrinter(Invocation call, Diagnosis diagnosis) {
  static DiagnosisPrinter of(Invocation call, Diagnosis diagnosis) {
    return new DiagnosisPrinter(NextSteps.callFor(diagnosis, call), diagnosis);
  }

  /// Prints the lines that `doctor` begins with, and sends them at once.
  void print(PrintStream out) {
    out.println(
        label(diagnosis.situation().isNote() ? "note" : "problem")
            + diagnosis.situation().word()
            + ": "
            + StoredText.shown(diagnosis.summary()));
    out.println(label("backups") + StoredText.shown(saved()));
    diagnosis.unknown().forEach(text -> out.println(label("unknown") + StoredText.shown(text)));
    diagnosis.cautions().forEach(text -> out.println(label("caution") + text));
    findKitAdvice().ifPresent(text -> out.println(label("kit") + text));
    diagnosis.steps().forEach(step -> out.println(NextSteps.line(step, call)));
    out.println();
    out.flush();
  }

  private String saved() {
    return switch (diagnosis.saved()) {
      case Diagnosis.Saved.UpTo(long revision, Instant time) ->
          "safe up to revision %d, %s%s"
              .formatted(
                  revision,
                  Ages.old(time, call.now()),
                  diagnosis.situation() == Situation.QUORUM_LOST
                      ? "; a recovery adds what surviving disks hold"
                      : "");
      case Diagnosis.Saved.Unknown(String reason) -> reason;
    };
  }

  private Optional<String> findKitAdvice() {
    if (!diagnosis.needsKit()) {
      return Optional.empty();
    }
    String how =
        KitSecret.findHint(call.terminal().environment())
            .orElse("on each machine, give its file to --identity, or - to pipe it in");
    return Optional.of("the backups are encrypted, so you need the recovery kit: " + how);
  }

  /// Prints whether the steps would work. The verdict of a note is that of the checks.
  void printOutlook(Prognosis prognosis, PrintStream out) {
    String obstacles =
        ListText.of(
            prognosis.obstacles().stream()
                .map(item ->
                    item.code().map(Code::tag).orElse(item.part().name().toLowerCase(Locale.ROOT)))
                .distinct()
                .toList());
    boolean lacksKit =
        prognosis.checks().stream()
            .anyMatch(item -> item.code().equals(Optional.of(Code.KEYS_NEEDED)));
    out.println(
        label("outlook")
            + switch (prognosis.outlook()) {
              case WORKS -> "the checks on this machine found no obstacle to the steps at the top";
              case UNPROVEN ->
                  "the checks found no obstacle to the steps at the top, but did not try to restore the backups"
                      + (lacksKit
                          ? "; to try that first, add --identity with the recovery kit"
                          : "");
              case BLOCKED ->
                  "the steps at the top may fail or be refused, because these checks have failed: "
                      + obstacles;
            });
    out.println(
        label("verdict")
            + (prognosis.outlook() == Prognosis.Outlook.BLOCKED
                ? "first deal with those failed checks, and then follow the steps at the top"
                : "follow the steps at the top"));
  }

  /// Adds the diagnosis as an object.
  void addTo(Json json, Prognosis.Outlook outlook) {
    json.beginObject().name("situation").value(diagnosis.situation().word());
    json.name("summary").value(diagnosis.summary()).name("saved");
    switch (diagnosis.saved()) {
      case Diagnosis.Saved.UpTo(long revision, Instant time) ->
          json.beginObject()
              .name("revision")
              .value(revision)
              .name("age_seconds")
              .value(Ages.seconds(time, call.now()))
              .end();
      case Diagnosis.Saved.Unknown _ -> json.nothing();
    }
    json.name("unknown").values(diagnosis.unknown()).name("cautions").values(diagnosis.cautions());
    json.name("needs_kit").value(diagnosis.needsKit()).name("steps").beginArray();
    for (CureStep step : diagnosis.steps()) {
      json.beginObject().name("kind").value(step.kind().word()).name("action").value(step.action());
      json.name("machines").values(step.machines());
      json.name("command")
          .value(
              step.findCommand()
                  .flatMap(command ->
                      Hints.filled(call, new Advice(List.of(command))).lines().findFirst())
                  .orElse(""));
      json.name("risk").value(step.risk()).end();
    }
    json.end().name("cure").value(outlook.word()).end();
  }

  private static String label(String word) {
    return "%-9s".formatted(word);
  }
}
