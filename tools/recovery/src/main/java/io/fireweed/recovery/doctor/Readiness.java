package io.fireweed.recovery.doctor;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.host.Progress;
import io.fireweed.recovery.certificates.SavedCertificates;
import io.fireweed.recovery.diagnosis.MachineCatalog;
import io.fireweed.recovery.evidence.V2Keys;
import io.fireweed.recovery.kubeadm.KubeadmSettings;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.probe.Network;
import io.fireweed.recovery.probe.SocketNetwork;
import io.fireweed.recovery.saved.Backups;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.recovery.settings.SameDiskCheck;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.restore.repository.SourceCluster;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// `fireweed doctor -c FILE`: checks whether a recovery would work now, by trying each of its steps
/// as far as that changes nothing.
public final class Readiness {
  static final String NOT_CHECKED = "not checked, because of another finding";

  private final Machine machine;
  private final Repository repository;
  private final OtherRepository other;
  private final UnaryOperator<Advice> hintForOther;
  private final Settings settings;
  private final InstantSource clock;
  private final Instant now;
  private final Network network = new SocketNetwork();
  private final Checklist checks = new Checklist();

  /// The subjects of the checks, in the order of the output.
  public enum Part {
    CLUSTER,
    SETTINGS,
    STORE,
    KEYS,
    BACKUPS,
    ROOM,
    MACHINES,
    GUARD,
    /// Checked only if files are configured to be saved beside the data.
    FILES
  }

  public enum State {
    OK,
    /// The check could not run, or found something that makes a recovery harder.
    WARNING,
    /// A recovery would fail or be refused, or the recovered cluster would accept no writes.
    FAILED
  }

  /// The result of one check.
  public record Item(
      Part part, State state, Optional<Code> code, String message, Optional<Advice> next) {
    public static Item ok(Part part, String message) {
      return new Item(part, State.OK, Optional.empty(), message, Optional.empty());
    }

    public static Item warning(Part part, Finding finding) {
      return new Item(
          part,
          State.WARNING,
          Optional.of(finding.code()),
          finding.message(),
          Optional.of(finding.hint()));
    }

    public static Item failure(Part part, Finding finding) {
      return new Item(
          part,
          State.FAILED,
          Optional.of(finding.code()),
          finding.message(),
          Optional.of(finding.hint()));
    }
  }

  /// Writes, reads, lists and deletes a small object.
  public interface Probe {
    /// {@return further results about the storage}
    List<Item> run(Catalog catalog) throws IOException;
  }

  /// @param hintForOther makes the commands of a hint name the other repository
  public Readiness(
      Machine machine,
      Repository repository,
      OtherRepository other,
      UnaryOperator<Advice> hintForOther,
      Settings settings,
      InstantSource clock) {
    this.other = other;
    this.hintForOther = hintForOther;
    this.settings = settings.forCluster(machine.cluster().name());
    this.machine = machine;
    this.repository = repository;
    this.clock = clock;
    this.now = clock.instant();
  }

  /// {@return the results, sorted by part}
  ///
  /// @param history the value of `--history`
  public List<Item> examine(
      Probe store, Optional<String> history, Scratch scratch, Progress progress)
      throws IOException {
    List<Catalog> read = new ArrayList<>();
    checks.attempt(
        Part.STORE,
        () -> {
          read.add(MachineCatalog.read(repository, machine));
          List<Item> more = store.run(read.getFirst());
          checks.ok(Part.STORE, repository.store().location() + " can be written, read and listed");
          checks.addAll(more);
        });
    Optional<Catalog> catalog = read.stream().findFirst();
    ClusterReadiness cluster =
        new ClusterReadiness(machine, repository, other, network, clock, now, checks);
    List<Peer> voters = new ArrayList<>();
    List<Peer> learners = new ArrayList<>();
    checks.attempt(
        Part.CLUSTER,
        () -> {
          ClusterReadiness.Members members = cluster.examine(catalog, history);
          voters.addAll(members.voters());
          learners.addAll(members.learners());
        });
    checks.attempt(
        Part.SETTINGS,
        () ->
            new StartReadiness(machine, voters)
                .examine(
                    catalog.map(all -> new SavedCertificates(machine, all, history)), scratch, now)
                .forEach(checks::addUnlessListed));
    if (Peer.names(voters).equals(List.of(machine.name())) && learners.isEmpty()) {
      checks.attempt(
          Part.STORE,
          () ->
              new SameDiskCheck(settings, repository.store().location())
                  .findFlaw(machine.place())
                  .ifPresent(flaw -> checks.add(Part.STORE, State.FAILED, flaw)));
    }
    if (catalog.isPresent()) {
      if (Peer.names(voters).contains(machine.name()) && !checks.hasFailed(Part.CLUSTER)) {
        checks.attempt(
            Part.CLUSTER,
            () ->
                cluster.examineDirectory(
                    new Backups(
                        catalog.get(),
                        machine.cluster().name(),
                        scratch,
                        progress,
                        other,
                        Optional.empty()),
                    history));
      }
      BackupsReadiness backups = new BackupsReadiness(machine, other, now, checks);
      checks.attempt(
          Part.BACKUPS, () -> backups.examine(catalog.get(), history, scratch, progress));
      if (!voters.isEmpty()) {
        checks.attempt(Part.BACKUPS, () -> backups.examineLag(withSource(), history, clock));
      }
      backups.examineSpools();
      V2Keys.of(catalog.get(), _ -> true, Optional.of(machine.place()))
          .findUnsaved(settings)
          .ifPresent(finding -> checks.add(Part.BACKUPS, State.FAILED, finding));
      checks.attempt(
          Part.MACHINES,
          () ->
              new MachinesReadiness(machine, repository, now, checks)
                  .examine(catalog.get(), voters, learners));
      checks.attempt(
          Part.FILES,
          () -> new FilesReadiness(machine, settings, checks).examine(catalog.get(), history));
    }
    if (machine.findKubeadm().isPresent()) {
      checks.attempt(
          Part.BACKUPS,
          () ->
              KubeadmSettings.findOtherEtcd(machine.findKubeadm().get())
                  .ifPresent(finding -> checks.add(Part.BACKUPS, State.WARNING, finding)));
    }
    checks.attempt(
        Part.GUARD,
        () -> new GuardReadiness(machine, other, hintForOther, now, checks).examine(catalog));
    for (Part part : Part.values()) {
      if (!checks.has(part) && !(part == Part.FILES && settings.files().isEmpty())) {
        checks.add(part, State.WARNING, new Finding(Code.CHECK_SKIPPED, NOT_CHECKED, ""));
      }
    }
    return checks.sorted();
  }

  /// The store stays the caller's, so the result is not closed.
  private OpenRepository withSource() {
    String name = machine.cluster().name();
    return new OpenRepository(repository, Optional.of(name))
        .withSource(SourceCluster.find(settings, repository.store().location(), name));
  }
}
