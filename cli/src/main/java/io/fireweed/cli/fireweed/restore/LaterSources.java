package io.fireweed.cli.fireweed.restore;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.Failures;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.BumpFlag;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.MeantCluster;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Fault;
import io.fireweed.recovery.check.RestoreSources;
import io.fireweed.recovery.check.RevisionSearch;
import io.fireweed.restore.point.KnownRevision;
import io.fireweed.restore.point.LaterWrites;
import io.fireweed.restore.point.PointName;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Turns the arguments of `restore` or `extract` into a search for writes that the point lacks.
final class LaterSources {
  private LaterSources() {}

  static Optional<LaterWrites.Search> findSearch(
      Invocation call, PointName.InRepository name, Optional<Settings> settings) {
    boolean isNow = call.arguments().getFirst().matches("(?is).*@\\s*now\\s*");
    return LaterWrites.Search.find(
        settings.isEmpty() ? _ -> withoutSettings(call) : of(call, settings.get(), name.location()),
        isNow ? new Moment.Latest() : name.moment());
  }

  /// {@return what the bump of a file is to go beyond} A number or `none` in `--bump` is believed.
  static KnownRevision knownRevision(Invocation call, Disk disk) throws IOException {
    if (BumpFlag.of(call, BumpFlag.AUTO).isPresent()) {
      return KnownRevision.NONE;
    }
    Optional<Settings> settings = RepositoryFlags.findUsualSettings(call);
    if (settings.isEmpty()) {
      LaterWrites _ = withoutSettings(call);
      return KnownRevision.NONE;
    }
    Optional<Settings.Cluster> cluster = MeantCluster.find(call, settings.get(), Optional.empty());
    return cluster.isEmpty()
        ? KnownRevision.NONE
        : new RevisionSearch(
                disk,
                settings.get().forCluster(cluster.get().name()),
                cluster.get(),
                call.terminal().err()::println)
            .run();
  }

  /// The default configuration may be of another repository, or empty as the package has it.
  private static LaterWrites withoutSettings(Invocation call) {
    Path file = call.pathFlag(Configuration.FLAG);
    try {
      if (!Files.notExists(file)
          && !Configuration.isOfWatcher(call)
          && (!Files.isReadable(file) || Configuration.isFilledIn(call))) {
        Settings _ = Configuration.read(call);
      }
    } catch (IOException | UncheckedIOException | Fault | CommandFailure unusable) {
      call.terminal()
          .err()
          .println(
              "warning: %s %s cannot be read, so later writes on this machine or in another repository would not show: %s"
                  .formatted(Code.CHECK_SKIPPED.tag(), file, Failures.message(unusable)));
    }
    return LaterWrites.NONE;
  }

  static RestoreSources of(Invocation call, Settings settings, Optional<String> location) {
    return new RestoreSources(
        settings, location, call.text(RepositoryFlags.CLUSTER), call.terminal().err()::println);
  }
}
