package io.fireweed.cli.fireweed.doctor;

import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.node.NextSteps;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.format.text.Json;
import io.fireweed.recovery.diagnosis.Diagnosis;
import io.fireweed.recovery.doctor.Prognosis;
import java.io.PrintStream;
import java.nio.file.Files;
import java.util.List;

/// `fireweed doctor --identity KIT` on a machine without a configuration.
///
/// @param location of the repository, as the kit names it
record KitDoctor(Invocation call, String location) {
  ExitCode run() {
    WriteOut format = WriteOut.of(call);
    Diagnosis diagnosis = NextSteps.diagnoseBlank(call, location);
    DiagnosisPrinter printer = new DiagnosisPrinter(call, diagnosis);
    boolean isReadable = diagnosis.saved() instanceof Diagnosis.Saved.UpTo;
    PrintStream out = call.terminal().out();
    switch (format) {
      case TABLE -> {
        printer.print(out);
        out.println(
            "outlook  "
                + (isReadable
                    ? "the steps were not checked, because the checks need a configuration"
                    : "nothing can be restored until the repository answers"));
        out.println("verdict  follow the steps at the top");
      }
      case JSON -> {
        Json json = new Json().beginObject().name("verdict").value("not-ready");
        ReadinessVerb.addChecks(json, List.of());
        printer.addTo(
            json.name("diagnosis"),
            isReadable ? Prognosis.Outlook.UNPROVEN : Prognosis.Outlook.BLOCKED);
        out.println(json.end());
      }
    }
    // As without a kit: 3 would claim that the checks have run.
    return call.isGiven(Configuration.FLAG) && Files.notExists(call.pathFlag(Configuration.FLAG))
        ? ExitCode.NOT_FOUND
        : ExitCode.USAGE;
  }
}
