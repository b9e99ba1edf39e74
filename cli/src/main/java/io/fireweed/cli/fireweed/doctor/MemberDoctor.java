package io.fireweed.cli.fireweed.doctor;

import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.node.NextSteps;
import io.fireweed.cli.fireweed.node.NodeVerbs;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.format.text.Json;
import io.fireweed.host.Reminder;
import io.fireweed.recovery.diagnosis.Diagnosis;
import io.fireweed.recovery.doctor.FleetReadiness;
import io.fireweed.recovery.doctor.Prognosis;
import io.fireweed.recovery.doctor.Readiness;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// `fireweed doctor` on the machine of a member: the diagnosis, and then the checks.
record MemberDoctor(Invocation call, Settings settings, WriteOut format) {
  ExitCode run() throws IOException {
    Machine machine = NodeVerbs.machine(call, settings);
    Optional<String> history = call.findText("history");
    List<Readiness.Item> items = new ArrayList<>();
    Optional<Diagnosis> diagnosis;
    try (OpenRepository access = RepositoryFlags.open(call)) {
      diagnosis = NextSteps.diagnose(call, settings, machine, access);
      // JSON is complete only after the checks, which take long if members hang.
      PrintStream early = format == WriteOut.TABLE ? call.terminal().out() : call.terminal().err();
      diagnosis
          .filter(found -> format == WriteOut.TABLE || !found.situation().isNote())
          .ifPresent(found -> DiagnosisPrinter.of(call, found).print(early));
      try (Reminder _ =
          Reminder.ofLongWork(call.terminal().err()::println, "for the checks of a recovery")) {
        items.addAll(ReadinessVerb.examine(call, settings, machine, access, history));
      }
    }
    items.addAll(FleetReadiness.examineBesideMember(settings));
    items.sort(Comparator.comparing(Readiness.Item::part));
    Optional<Prognosis> prognosis = diagnosis.map(found -> new Prognosis(found, items));
    switch (format) {
      case TABLE -> printTable(items, prognosis);
      case JSON -> printJson(items, prognosis);
    }
    return ReadinessVerb.isReady(items) ? ExitCode.DONE : ExitCode.DAMAGED;
  }

  private void printTable(List<Readiness.Item> items, Optional<Prognosis> prognosis) {
    PrintStream out = call.terminal().out();
    if (prognosis.isEmpty() || prognosis.get().diagnosis().situation().isNote()) {
      ReadinessVerb.print(items, out);
      return;
    }
    ReadinessVerb.printChecks(prognosis.get().findings(), out);
    DiagnosisPrinter.of(call, prognosis.get().diagnosis()).printOutlook(prognosis.get(), out);
  }

  private void printJson(List<Readiness.Item> items, Optional<Prognosis> prognosis) {
    Json json = new Json().beginObject();
    ReadinessVerb.addTo(json, items);
    prognosis.ifPresent(found ->
        DiagnosisPrinter.of(call, found.diagnosis())
            .addTo(json.name("diagnosis"), found.outlook()));
    call.terminal().out().println(json.end());
  }
}
