package io.fireweed.recovery.check;

import io.fireweed.api.rpc.Member;
import io.fireweed.api.rpc.StatusResponse;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.compare.Lookup;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.client.CallWords;
import io.fireweed.client.Endpoint;
import io.fireweed.client.EtcdClient;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.format.text.ShellWord;
import io.fireweed.host.Errand;
import io.fireweed.recovery.backup.ThisMachine;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.restore.point.KnownRevision;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds the [KnownRevision] of a configured cluster: in its running members, in this machine's
/// data and work directories, and in its repositories.
///
/// @param settings those for that cluster
/// @param say gets a line for each place that cannot be read. A member that is down gets none,
///   because that is the usual reason for a restore
public record RevisionSearch(
    Disk disk, Settings settings, Settings.Cluster cluster, Consumer<String> say) {
  private static final Duration CALL_LIMIT = Duration.ofSeconds(2);
  private static final Duration MEMBER_LIMIT = Duration.ofSeconds(5);

  public KnownRevision run() throws IOException {
    List<Errand<KnownRevision>> members =
        cluster.client().endpoints().stream()
            .map(endpoint -> new Errand<>("known-revision", MEMBER_LIMIT, () -> ask(endpoint)))
            .toList();
    List<KnownRevision> all = new ArrayList<>(List.of(KnownRevision.NONE));
    Lookup.read(this::findInDataDirectory)
        .orReport(cause -> warn("the data directory", cause))
        .ifPresent(all::add);
    all.addAll(inWorkDirectory());
    if (settings.agent().watch().isEmpty()) {
      for (String location : settings.repositories()) {
        all.addAll(inRepository(location));
      }
    }
    for (Errand<KnownRevision> member : members) {
      try {
        all.add(member.await());
      } catch (Fault failure) {
        if (!(failure instanceof UnavailableException) || CallWords.isDistrusted(failure)) {
          warn("a member", CallWords.of(failure));
        }
      }
    }
    KnownRevision highest =
        all.stream().max(Comparator.comparingLong(KnownRevision::revision)).orElseThrow();
    return new KnownRevision(
        highest.revision(),
        highest.source(),
        all.stream().flatMap(one -> one.waiting().stream()).findFirst());
  }

  private KnownRevision ask(Endpoint endpoint) {
    String source = "the member at " + endpoint;
    try (EtcdClient client =
        EtcdClient.open(
            cluster.client().withEndpoints(List.of(endpoint)).withCallLimit(CALL_LIMIT))) {
      StatusResponse status;
      try {
        status = client.status(endpoint);
      } catch (Fault failure) {
        return known(
            client.findHeaderWithoutLeader(endpoint).orElseThrow(() -> failure).getRevision(),
            source);
      }
      long revision = status.getHeader().getRevision();
      return new KnownRevision(
          revision,
          source,
          settings
              .member()
              .filter(_ -> status.getLeader() != 0)
              .map(own -> new KnownRevision.Waiting(revision, unstarted(client), own.name()))
              .filter(waiting -> !waiting.unstarted().isEmpty()));
    }
  }

  /// A member has no client URLs until its first start.
  private static Set<Long> unstarted(EtcdClient client) {
    try {
      return client.members().stream()
          .filter(one -> one.getClientURLsCount() == 0)
          .map(Member::getID)
          .collect(Collectors.toSet());
    } catch (Fault unanswered) {
      return Set.of();
    }
  }

  private Optional<KnownRevision> findInDataDirectory() throws IOException {
    Optional<MemberDir> place = settings.memberDir();
    if (place.isEmpty() || Files.notExists(place.get().db())) {
      return Optional.empty();
    }
    try (DbFile db = DbFile.open(disk, place.get().db());
        ReadTx tx = db.read()) {
      return Optional.of(known(HashKv.currentRevision(tx), place.get().dataDir().toString()));
    }
  }

  private List<KnownRevision> inWorkDirectory() throws IOException {
    Path workDir = ThisMachine.workDir(settings);
    if (Files.notExists(workDir)) {
      return List.of();
    }
    String machine = ThisMachine.id(ThisMachine.findConfiguredId(settings), _ -> {});
    String source = "the work directory";
    return KeptHead.allOf(workDir, cluster.name(), machine, cause -> warn(source, cause)).stream()
        .map(kept -> known(Math.max(kept.revision(), kept.head().seenRevision()), source))
        .toList();
  }

  private List<KnownRevision> inRepository(String location) throws IOException {
    String source = "the repository " + ShellWord.of(location);
    try (OtherRepository repository =
        OtherRepository.at(location, settings, settings.keys(), cluster.name(), "", _ -> {})) {
      List<KnownRevision> found =
          repository.list((catalog, _) -> List.of(known(highestIn(catalog), source)));
      if (found.isEmpty()) {
        warn(source, "it does not answer, or has no backups");
      }
      return found;
    }
  }

  private static long highestIn(Catalog catalog) throws IOException {
    return Stream.concat(
            catalog.folders().stream().map(Folder::lastRevision),
            catalog.restores().values().stream().map(RestoreRecord::startRevision))
        .reduce(0L, Math::max);
  }

  private static KnownRevision known(long revision, String source) {
    return new KnownRevision(revision, source, Optional.empty());
  }

  private void warn(String place, String cause) {
    say.accept(
        "warning: "
            + Code.CHECK_SKIPPED.tag(
                "%s cannot be read, so a higher revision there would not show: %s"
                    .formatted(place, cause)));
  }
}
