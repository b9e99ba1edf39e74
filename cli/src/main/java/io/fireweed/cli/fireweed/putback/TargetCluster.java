package io.fireweed.cli.fireweed.putback;

import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.ClusterFlags;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.client.ClientOptions;
import io.fireweed.format.fault.Code;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.restore.repository.SourceCluster;
import io.fireweed.settings.Settings;
import io.fireweed.store.Persistence;
import io.fireweed.undo.putback.Liberty;
import io.fireweed.undo.putback.PutBack;
import io.fireweed.undo.putback.Refusals;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/// The running cluster into which `put-back` or `undo` writes, and the flags that both have for it.
///
/// @param settings the configuration that names the cluster, if one does
record TargetCluster(Invocation call, Optional<Settings> settings, ClientOptions options) {
  static final String WITHOUT_LEASE = "without-lease";
  static final String OTHER_CLUSTER = "other-cluster";

  /// @param location the repository or file that the call is about; empty for none
  static TargetCluster of(Invocation call, String location) throws IOException {
    ClusterFlags flags = ClusterFlags.BESIDE_KEYS;
    if (!flags.isConfigured(call, location)) {
      return new TargetCluster(call, Optional.empty(), flags.unconfigured(call));
    }
    Settings settings = Configuration.read(call);
    return new TargetCluster(
        call, Optional.of(settings), flags.configured(call, settings).client());
  }

  static Flag withoutLeaseFlag() {
    return Flag.repeated(
        WITHOUT_LEASE,
        "if the lease with this hexadecimal `id` has ended, write its keys without a lease; may be repeated, or be all");
  }

  static Flag rateFlag() {
    return Flag.uint(
        "rate",
        0,
        "write at most this many `keys` a second; by default the cluster's answers set the pace");
  }

  static Flag otherClusterFlag() {
    return Flag.onOff(OTHER_CLUSTER, "allow a cluster other than the one that was backed up");
  }

  /// {@return this cluster as the source of the backups, unless the call says that it is another}
  Optional<SourceCluster> asSource() {
    List<String> mayWait = settings.map(all -> all.agent().mayWait()).orElse(List.of());
    return Optional.of(new SourceCluster(options, mayWait)).filter(_ -> !call.isOn(OTHER_CLUSTER));
  }

  Set<Liberty> liberties() {
    return call.isOn(OTHER_CLUSTER) ? Set.of(Liberty.OTHER_CLUSTER) : Set.of();
  }

  static LongPredicate dispensableLeases(Invocation call) {
    Set<Long> ids = new HashSet<>();
    for (String word : call.all(WITHOUT_LEASE)) {
      if (word.matches("\\p{XDigit}{1,16}")) {
        ids.add(Long.parseUnsignedLong(word, 16));
      } else if (!word.equals("all")) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "--without-lease requires the hexadecimal id of a lease, or all\nhint: the preview shows the id beside each key that is left out");
      }
    }
    return call.all(WITHOUT_LEASE).contains("all") ? _ -> true : ids::contains;
  }

  /// Reads the recovery plans in every repository that the call names or has configured.
  ///
  /// @param location the repository of the point, if the call names one
  void requireNotReplaced(
      PutBack.Preview preview, Optional<String> location, Optional<BuiltPoint> point)
      throws IOException {
    if (call.isOn(OTHER_CLUSTER)) {
      return;
    }
    Optional<Settings> known =
        settings.isEmpty() && point.isPresent()
            ? RepositoryFlags.findSettings(call, location)
            : settings;
    List<String> places =
        Stream.concat(location.stream(), known.stream().flatMap(one -> one.repositories().stream()))
            .distinct()
            .toList();
    List<String> names =
        Stream.concat(
                point.stream().map(built -> built.chain().folder().cluster()),
                known.stream().flatMap(one -> one.clusters().stream()).map(Settings.Cluster::name))
            .distinct()
            .toList();
    for (String place : places) {
      for (String name : names) {
        try (OtherRepository repository =
            new OtherRepository(
                () ->
                    RepositoryFlags.open(call, Optional.of(place), known, Persistence.NONE)
                        .repository(),
                name,
                "",
                _ -> warnOfUnreadPlans(place))) {
          new Refusals(preview).requireNotReplaced(repository.plans());
        }
      }
    }
  }

  private void warnOfUnreadPlans(String place) {
    call.terminal()
        .err()
        .println(
            "warning: "
                + Code.CHECK_SKIPPED.tag(
                    "cannot check whether a recovery has replaced this cluster: the plans in "
                        + place
                        + " cannot be read"));
  }
}
