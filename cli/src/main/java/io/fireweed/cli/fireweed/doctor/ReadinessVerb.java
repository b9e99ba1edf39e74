package io.fireweed.cli.fireweed.doctor;

import io.fireweed.agent.maintenance.MaintenanceAdvice;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.command.ProgressLine;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.PointFlags;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.output.StoredText;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.cli.fireweed.restore.AlternateRepository;
import io.fireweed.cli.print.FindingJson;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.text.Humanize;
import io.fireweed.format.text.Json;
import io.fireweed.recovery.doctor.FleetReadiness;
import io.fireweed.recovery.doctor.Readiness;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.restore.repository.MonthlyUse;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.restore.repository.RetentionNotes;
import io.fireweed.restore.repository.StoreProbe;
import io.fireweed.settings.Settings;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.io.PrintStream;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// `fireweed doctor -c FILE`.
public final class ReadinessVerb {
  static final String DETAILS =
      """
      If something is wrong with the cluster, it begins with what has happened, what the backups hold,
      and the command for each machine. Run the lines that begin with next in their order, and a line
      that begins with else only if its condition holds. If answers are slow, the diagnosis can take a
      minute. On a reinstalled machine, give --identity.

      It then checks whether a recovery would work now. It compares the configuration with
      the running member, tests the storage, and builds the newest restore point. It also checks the
      certificates, the free disk space, the guard, and the alarms of the other machines. It never
      starts or stops etcd.
      It also estimates the repository's growth and the requests in a month, with their price.
      For encrypted backups, give --identity.

      With several clusters and no member, it checks each cluster's file and the storage, builds no
      restore point, and gives the estimates for all clusters together. It does the same if --cluster
      names another cluster than the member's.

      Exit codes without DIR: 0 ready; 3 not ready; 2 a mistake in the configuration.

      The JSON fields of both forms are listed in docs/reference/exit-codes-and-json.md.
      """;

  private ReadinessVerb() {}

  static ExitCode run(Invocation call) throws IOException {
    WriteOut format = WriteOut.of(call);
    Settings settings = Configuration.read(call);
    if (settings.configured().areSeveral() && !isAboutMember(call, settings)) {
      return runForFleet(call, settings, format);
    }
    return new MemberDoctor(call, settings, format).run();
  }

  private static boolean isAboutMember(Invocation call, Settings settings) {
    return call.findText(RepositoryFlags.CLUSTER)
        .or(settings.configured()::own)
        .flatMap(name -> settings.forCluster(name).member())
        .isPresent();
  }

  private static ExitCode runForFleet(Invocation call, Settings settings, WriteOut format)
      throws IOException {
    List<Readiness.Item> items = new ArrayList<>();
    try (OpenRepository access = RepositoryFlags.open(call)) {
      Catalog all = Catalog.readRecent(access.repository(), "");
      items.addAll(FleetReadiness.examine(settings, all));
      ObjectStore store = access.repository().store();
      items.addAll(
          examineStore(call, store, estimates(MonthlyUse.ofAll(all, settings), store, settings)));
    }
    PrintStream out = call.terminal().out();
    if (format == WriteOut.JSON) {
      Json json = new Json().beginObject();
      addChecks(json.name("verdict").value(isReady(items) ? "backup-only" : "not-ready"), items);
      out.println(json.end());
    } else if (isReady(items)) {
      printChecks(items, out);
      out.println(
          "verdict  ready for backups; no restore was tried, which drill: in the configuration does daily");
    } else {
      print(items, out);
    }
    return isReady(items) ? ExitCode.DONE : ExitCode.DAMAGED;
  }

  /// @param history the operator's choice, where the backups have several
  public static List<Readiness.Item> examine(
      Invocation call,
      Settings settings,
      Machine machine,
      OpenRepository access,
      Optional<String> history)
      throws IOException {
    try (OtherRepository other =
            AlternateRepository.of(call, settings, access, machine.cluster().name());
        Scratch scratch = PointFlags.folders(call).newScratch();
        ProgressLine progress = new ProgressLine(call.terminal(), System::nanoTime)) {
      return new Readiness(
              machine,
              access.repository(),
              other,
              hint ->
                  AlternateRepository.hintForSecond(call, settings, machine.cluster().name(), hint),
              settings,
              call.clock())
          .examine(
              catalog ->
                  Stream.concat(
                          examineStore(
                              call, catalog.repository().store(), estimates(catalog, settings))
                              .stream(),
                          examineDb(catalog, settings))
                      .toList(),
              history,
              scratch,
              progress);
    }
  }

  public static boolean isReady(List<Readiness.Item> items) {
    return items.stream().noneMatch(item -> item.state() == Readiness.State.FAILED);
  }

  public static void printChecks(List<Readiness.Item> items, PrintStream out) {
    for (Readiness.Item item : items) {
      out.println(
          "%-8s %-9s %s"
              .formatted(
                  item.state() == Readiness.State.OK ? "ok" : item.state(),
                  word(item.part()),
                  StoredText.shown(
                      item.code()
                          .map(code -> code.tag(item.message()))
                          .orElse(item.message())
                          .replaceAll("\\s*\n\\s*", "; "))));
      item.next().ifPresent(next -> out.println(Advice.of("  next: ").and(next)));
    }
  }

  public static void print(List<Readiness.Item> items, PrintStream out) {
    printChecks(items, out);
    out.println(
        isReady(items)
            ? "verdict  ready"
                + (items.stream().anyMatch(item -> item.state() != Readiness.State.OK)
                    ? ", but see the warnings"
                    : "")
            : "verdict  not ready: follow the next step under each check that has FAILED");
  }

  /// Adds the verdict and the checks to an open object.
  public static void addTo(Json json, List<Readiness.Item> items) {
    json.name("verdict").value(isReady(items) ? "ready" : "not-ready");
    addChecks(json, items);
  }

  public static void addChecks(Json json, List<Readiness.Item> items) {
    json.name("checks").beginArray();
    for (Readiness.Item item : items) {
      json.beginObject()
          .name("part")
          .value(word(item.part()))
          .name("state")
          .value(word(item.state()))
          .name("message")
          .value(item.message());
      item.next().ifPresent(next -> json.name("next").value(next.text()));
      item.code().ifPresent(code -> FindingJson.addCode(json, code));
      json.end();
    }
    json.end();
  }

  private static List<Readiness.Item> examineStore(
      Invocation call, ObjectStore store, List<String> estimates) throws IOException {
    StoreProbe.Report report = RepositoryFlags.probe(call, store);
    return Stream.concat(
            report.warnings().stream()
                .map(finding -> Readiness.Item.warning(Readiness.Part.STORE, finding)),
            Stream.concat(report.notes().stream(), estimates.stream())
                .map(line -> Readiness.Item.ok(Readiness.Part.STORE, line)))
        .toList();
  }

  private static Stream<Readiness.Item> examineDb(Catalog catalog, Settings settings) {
    MaintenanceAdvice advice =
        new MaintenanceAdvice(
            catalog.folders().stream().flatMap(folder -> folder.head().stream()).toList(),
            settings.agent().maintenance());
    return Stream.concat(
        advice.warnings().stream()
            .map(finding -> Readiness.Item.warning(Readiness.Part.ROOM, finding)),
        advice.suggestions().stream().map(line -> Readiness.Item.ok(Readiness.Part.ROOM, line)));
  }

  private static List<String> estimates(Catalog catalog, Settings settings) throws IOException {
    ObjectStore store = catalog.repository().store();
    List<String> lines = estimates(MonthlyUse.of(catalog, settings), store, settings);
    if (settings.configured().names().size() > 1 && MonthlyUse.mayBeBilled(store)) {
      lines.add(
          MonthlyUse.ofAll(Catalog.readRecent(catalog.repository(), ""), settings).describeCost());
    }
    return lines;
  }

  private static List<String> estimates(MonthlyUse use, ObjectStore store, Settings settings) {
    List<String> lines = new ArrayList<>(new RetentionNotes(settings, use).all());
    if (MonthlyUse.mayBeBilled(store)) {
      use.ticks()
          .ifPresent(ticks ->
              lines.add(
                  estimate(
                      "an agent's temporary increments",
                      ticks,
                      settings.agent().mayWait().isEmpty()
                          ? "backup.tick or list keys in backup.may-wait"
                          : "backup.tick")));
      lines.add(estimate("backup runs", use.runs(), "backup.every and backup.full"));
      use.standby()
          .ifPresent(
              lists -> lines.add(estimate("the standby's listings", lists, "standby.every")));
      lines.add(use.describeCost());
    }
    return lines;
  }

  private static String estimate(String subject, MonthlyUse.Traffic traffic, String setting) {
    return String.format(
        Locale.ROOT,
        "%s in a busy month: about %,d writes and lists, %,d reads, %s; for less, raise %s",
        subject,
        rounded(traffic.writeCount()),
        rounded(traffic.readCount()),
        Humanize.bytes(traffic.bytes()),
        setting);
  }

  private static long rounded(long count) {
    return BigDecimal.valueOf(count).round(new MathContext(2)).longValue();
  }

  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
