package io.fireweed.cli.fireweed.doctor;

import io.fireweed.cli.command.Action;
import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.KeysFlag;
import io.fireweed.cli.fireweed.flags.Kits;
import io.fireweed.cli.fireweed.flags.MachineFlag;
import io.fireweed.cli.fireweed.flags.PointFlags;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.text.Json;
import io.fireweed.format.text.ListText;
import io.fireweed.restore.doctor.Complaint;
import io.fireweed.restore.doctor.Diagnosis;
import io.fireweed.restore.doctor.Doctor;
import io.fireweed.restore.doctor.VersionReach;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// `fireweed doctor DIR`, and the way to [ReadinessVerb].
public final class DoctorVerb implements Action {
  private static final String DETAILS =
      """
      With DIR, it examines the data directory of a stopped member, and changes nothing. It checks
      the names, owners and modes of the files, the db, the WAL and the .snap files, and whether they
      fit together. DIR may also be the parent of the data directory.

      Each finding says what is wrong and what to run next, and has one of three levels:

        DAMAGE    The member would not start, or would lose or block writes.
        WARNING   The member would start, but you should look into the finding.
        NOTE      This is normal.

      The verdict is healthy, impaired, damaged or in-use. Impaired means that the member would start
      in spite of a warning or of a damaged or missing part, as after a power cut.

      Exit codes with DIR: 0 healthy or impaired; 3 damaged, or written in a format that is too new;
      4 etcd is running on the directory; 5 not a data directory.
      """;

  private final LocalDisk disk = new LocalDisk();

  public static Command command() {
    return new Command(
        "doctor",
        "[DIR]",
        "Says what is wrong and what to run, and checks that a recovery would work",
        ReadinessVerb.DETAILS + "\n" + DETAILS,
        PointFlags.flags(
            Flag.string("wal-dir", "", "the WAL directory, if it is elsewhere"),
            BugReport.flag(),
            KeysFlag.flag(),
            MachineFlag.flag()),
        new Command.Body.Leaf(new ArgumentCount.Between(0, 1), new DoctorVerb()));
  }

  @Override
  public ExitCode run(Invocation call) throws IOException {
    return call.isGiven(BugReport.FLAG) ? BugReport.around(this::examine, call) : examine(call);
  }

  private static ExitCode examineMachine(Invocation call) throws IOException {
    Path file = call.pathFlag(Configuration.FLAG);
    // A pipe can be read only once, and a file that this user may not read is still there.
    boolean isBlank =
        Files.notExists(file)
            || (Files.isRegularFile(file)
                && Files.isReadable(file)
                && !Configuration.isFilledIn(call));
    Optional<String> location = isBlank ? Kits.findRepository(call) : Optional.empty();
    if (location.isPresent()) {
      return new KitDoctor(call, location.get()).run();
    }
    if (isBlank && !call.isGiven(Configuration.FLAG) && call.isGiven(RepositoryFlags.IDENTITY)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "this machine has no configuration, and %s names no repository\nhint: give the whole recovery kit, with its line Repository:, or a configuration with -c"
              .formatted(ListText.of(Kits.read(call, call.all(RepositoryFlags.IDENTITY)))));
    }
    if (isBlank && !call.isGiven(Configuration.FLAG)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          Advice.of(
                  "doctor needs a data directory, or a configuration with -c\nhint: on a reinstalled machine, give it the recovery kit: ")
              .run("fireweed doctor --identity KIT"));
    }
    return ReadinessVerb.run(call);
  }

  private ExitCode examine(Invocation call) throws IOException {
    if (call.arguments().isEmpty()) {
      if (call.isGiven("wal-dir")) {
        throw new CommandFailure(ExitCode.USAGE, "--wal-dir requires a data directory");
      }
      return examineMachine(call);
    }
    if (call.isGiven(Configuration.FLAG)) {
      throw new CommandFailure(
          ExitCode.USAGE, "give either a data directory or a configuration with -c, not both");
    }
    WriteOut format = WriteOut.of(call);
    MemberDir place =
        call.text("wal-dir").isEmpty()
            ? MemberDir.of(call.pathArgument(0))
            : MemberDir.of(call.pathArgument(0), call.pathFlag("wal-dir"));
    List<MemberDir> below = place.below(disk);
    if (below.size() == 1) {
      place = below.getFirst();
      call.terminal().err().println("note: the data directory is " + place.dataDir());
    }
    Diagnosis diagnosis = Doctor.examine(disk, place);
    PrintStream out = call.terminal().out();
    switch (format) {
      case TABLE -> print(diagnosis, out);
      case JSON -> out.println(json(diagnosis));
    }
    return switch (diagnosis.verdict()) {
      case HEALTHY, IMPAIRED -> diagnosis.hasUnknownEncoding() ? ExitCode.DAMAGED : ExitCode.DONE;
      case DAMAGED -> ExitCode.DAMAGED;
      case IN_USE -> ExitCode.REFUSED;
    };
  }

  private static void print(Diagnosis diagnosis, PrintStream out) {
    out.println("directory  " + diagnosis.place().dataDir());
    for (Complaint complaint : diagnosis.complaints()) {
      out.println(
          complaint.severity().name()
              + "  "
              + complaint.cause().word()
              + ": "
              + complaint.message());
      complaint.next().ifPresent(next -> out.println(Advice.of("  next: ").and(next)));
    }
    diagnosis.version().ifPresent(version -> print(version, out));
    out.println("verdict    " + word(diagnosis));
  }

  private static void print(VersionReach version, PrintStream out) {
    out.println(
        "version    cluster at " + version.cluster() + ", shuts out " + named(version.shutOut()));
    for (EtcdRelease raise : version.raises()) {
      out.println(
          "           a raise to "
              + raise.label()
              + " shuts out "
              + named(version.shutOutBy(raise)));
    }
  }

  private static String named(List<EtcdRelease> releases) {
    return releases.isEmpty()
        ? "no etcd from 3.4 on"
        : "etcd " + String.join(", ", releases.stream().map(EtcdRelease::label).toList());
  }

  private static void version(VersionReach version, Json json) {
    json.name("version").beginObject().name("cluster").value(version.cluster().toString());
    shutsOut(version.shutOut(), json);
    json.name("raises").beginArray();
    for (EtcdRelease raise : version.raises()) {
      json.beginObject().name("to").value(raise.label());
      shutsOut(version.shutOutBy(raise), json);
      json.end();
    }
    json.end().end();
  }

  private static void shutsOut(List<EtcdRelease> releases, Json json) {
    json.name("shutsOut").beginArray();
    releases.forEach(release -> json.value(release.label()));
    json.end();
  }

  private static Json json(Diagnosis diagnosis) {
    Json json = new Json().beginObject();
    json.name("dir").value(diagnosis.place().dataDir().toString());
    json.name("verdict").value(word(diagnosis));
    json.name("complaints").beginArray();
    for (Complaint complaint : diagnosis.complaints()) {
      json.beginObject().name("cause").value(complaint.cause().word());
      json.name("severity").value(complaint.severity().name().toLowerCase(Locale.ROOT));
      json.name("message").value(complaint.message());
      complaint.next().ifPresent(next -> json.name("next").value(next.text()));
      json.end();
    }
    json.end();
    diagnosis.version().ifPresent(version -> version(version, json));
    return json.end();
  }

  private static String word(Diagnosis diagnosis) {
    return diagnosis.verdict().name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
