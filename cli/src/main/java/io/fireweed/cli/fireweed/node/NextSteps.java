package io.fireweed.cli.fireweed.node;

import io.fireweed.archive.compare.Lookup;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.MachineFlag;
import io.fireweed.cli.fireweed.flags.PointFlags;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.hint.Hints;
import io.fireweed.cli.fireweed.output.StoredText;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.text.ListText;
import io.fireweed.recovery.diagnosis.CureStep;
import io.fireweed.recovery.diagnosis.Diagnosis;
import io.fireweed.recovery.diagnosis.Reinstalled;
import io.fireweed.recovery.diagnosis.Situation;
import io.fireweed.recovery.diagnosis.Survey;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.settings.Settings;
import io.fireweed.store.Persistence;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds the diagnosis that `doctor` prints, and gives its steps to a refusal of `fireweed node`.
/// So the two cannot advise different commands.
public final class NextSteps {
  /// The refusals that mean only that another command fits the situation, each with the part of its
  /// hint that no diagnosis has. The hints of other refusals name a flag or a file to change.
  private static final Map<Code, Advice> WRONG_COMMAND =
      Map.of(
          Code.CLUSTER_HAS_QUORUM,
          Advice.of("To go back in time instead, stop etcd on every machine first: ")
              .runAnywhere("fireweed node stop"),
          Code.DATA_DIR_EMPTY,
          Advice.of(
              "If the disk is only not mounted, mount it instead. If the data was moved, correct member.data-dir. For a new cluster, change cluster.name"),
          Code.RECOVERY_NEEDED,
          Advice.NONE);

  private NextSteps() {}

  /// The work of a `node` command.
  interface Work {
    ExitCode run() throws IOException;
  }

  /// {@return the diagnosis on a machine that has a configuration}
  public static Optional<Diagnosis> diagnose(
      Invocation call, Settings settings, Machine machine, OpenRepository access)
      throws IOException {
    try (Scratch scratch = PointFlags.folders(call).newScratch()) {
      return new Survey(machine, settings, access.repository(), call.now())
          .diagnose(call.findText("history"), scratch, call.terminal().err()::println);
    }
  }

  /// {@return the diagnosis on a machine that has only the recovery kit}
  public static Diagnosis diagnoseBlank(Invocation call, String location) {
    return new Reinstalled(
            call.pathFlag(Configuration.FLAG), location, call.findText(MachineFlag.ID), call.now())
        .diagnose(
            () ->
                RepositoryFlags.open(
                    call, Optional.of(location), Optional.empty(), Persistence.NONE),
            call.terminal().err()::println);
  }

  /// {@return the call whose flags the commands of a diagnosis are to inherit}
  public static Invocation callFor(Diagnosis diagnosis, Invocation call) {
    return diagnosis.isInSecondRepository() && !call.isOn(Configuration.SECOND)
        ? Hints.with(Map.of(Configuration.SECOND, "true"), call)
        : call;
  }

  /// {@return a step as `doctor` prints it}
  public static String line(CureStep step, Invocation call) {
    return Hints.filled(call, adviceOf(step));
  }

  private static Advice adviceOf(CureStep step) {
    Advice words =
        Advice.of(
            "%-9s".formatted(step.kind().word())
                + step.action()
                + (step.machines().isEmpty()
                    ? ""
                    : " on " + StoredText.shown(ListText.of(step.machines()))));
    return step.advice().isEmpty() ? words : words.and(": ").and(step.advice());
  }

  /// Runs a command. If it turns out to be the wrong one, its hint becomes the diagnosis.
  static ExitCode advising(Invocation call, Machine machine, Work work) throws IOException {
    try {
      return work.run();
    } catch (RefusedException | UnavailableException failure) {
      Optional<Diagnosis> diagnosis =
          mayBeWrongCommand(failure, call)
                  && !machine.isPod()
                  && !call.flags().given().containsKey("from")
              ? findDiagnosis(call, machine)
                  .filter(found -> explains(found, failure, call, machine))
              : Optional.empty();
      throw diagnosis.isEmpty() ? failure : withSteps(failure, diagnosis.get());
    }
  }

  static Fault withSteps(Fault failure, Diagnosis diagnosis) {
    Code code = failure.code().orElseThrow();
    Advice hint =
        Advice.join(
            "\n",
            Stream.of(
                    Stream.of(Advice.of(StoredText.shown(diagnosis.summary()) + ". Do this:")),
                    diagnosis.cautions().stream().map(text -> Advice.of("caution  " + text)),
                    diagnosis.steps().stream().map(NextSteps::adviceOf),
                    Stream.ofNullable(WRONG_COMMAND.get(code)).filter(rest -> !rest.isEmpty()))
                .flatMap(lines -> lines)
                .toList());
    return failure instanceof RefusedException
        ? new RefusedException(new Finding(code, failure.statement(), hint))
        : new UnavailableException(code, failure.statement(), hint);
  }

  private static boolean mayBeWrongCommand(Fault failure, Invocation call) {
    return failure
            .code()
            .filter(code ->
                WRONG_COMMAND.containsKey(code)
                    || code == Code.WRONG_MACHINE
                    || (code == Code.COMMAND_FAILED && verbOf(call).equals("start")))
            .isPresent()
        || isOfNewMember(failure, call);
  }

  /// {@return whether etcd has not survived its start on a directory that this call has made}
  private static boolean isOfNewMember(Fault failure, Invocation call) {
    return failure instanceof UnavailableException
        && failure.code().equals(Optional.of(Code.COMMAND_FAILED))
        && verbOf(call).equals("recover");
  }

  /// A refusal keeps its own hint if the diagnosis would only lead back to the refused command. It
  /// then knows more than the diagnosis does.
  private static boolean explains(
      Diagnosis diagnosis, Fault failure, Invocation call, Machine machine) {
    boolean repeatsCall =
        diagnosis.steps().stream()
            .filter(step -> step.machines().contains(machine.name()))
            .limit(1)
            .flatMap(step -> step.findCommand().stream())
            .anyMatch(command -> command.call().endsWith(" node " + verbOf(call)));
    return diagnosis.saved() instanceof Diagnosis.Saved.UpTo
        && !diagnosis.situation().isNote()
        && callFor(diagnosis, call).equals(call)
        && !repeatsCall
        && (diagnosis.situation() == Situation.ETCD_TOO_OLD || !isOfNewMember(failure, call))
        && (diagnosis.isOnNewMachine() || !failure.code().equals(Optional.of(Code.WRONG_MACHINE)));
  }

  private static String verbOf(Invocation call) {
    return call.path().getLast().name();
  }

  private static Optional<Diagnosis> findDiagnosis(Invocation call, Machine machine)
      throws IOException {
    try (OpenRepository access = RepositoryFlags.open(call)) {
      return diagnose(call, Configuration.read(call), machine, access);
    } catch (Fault | IOException unknown) {
      if (Lookup.isInterruption(unknown)) {
        throw unknown;
      }
      // The refusal has a hint of its own, and must not be hidden by this failure.
      return Optional.empty();
    }
  }
}
