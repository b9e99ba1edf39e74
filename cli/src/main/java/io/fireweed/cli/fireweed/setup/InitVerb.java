package io.fireweed.cli.fireweed.setup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.DryRunFlag;
import io.fireweed.cli.fireweed.flags.MachineFlag;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.cli.kit.RecoveryKit;
import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.Json;
import io.fireweed.format.text.ShellWord;
import io.fireweed.restore.repository.MonthlyUse;
import io.fireweed.restore.repository.StoreProbe;
import io.fireweed.settings.KeysAddition;
import io.fireweed.settings.Settings;
import io.fireweed.settings.WritingKeys;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.UnusedLock;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// `fireweed init`.
///
/// The recovery kit is out before the repository is marked with its keys, so no failure leaves a
/// repository whose keys nobody has.
public final class InitVerb {
  private static final String DETAILS =
      """
      Tries to write, read, list and delete in REPO, makes it a repository, and prints the recovery
      kit: what to keep elsewhere so that a restore needs nothing from the dead cluster. REPO is a
      directory, s3://bucket/prefix, azblob://container/prefix or rclone:remote:path. Without REPO,
      or with -c, the configuration gives place, credentials and keys. Without REPO, both of its
      repositories: are tried and made, with one kit.

      With --encrypt the kit holds the only copy of a new secret key, and is an identity file for
      age. A repository that exists stays as it is; if it has other keys, the exit code is 4.

      With --discover it finds the etcd that runs on this machine, writes the whole configuration,
      encrypts, takes the first backup and runs the checks of doctor. On the other machines, add
      --identity with the kit of the first. A configuration that exists is kept, so the command can
      be repeated. Exit codes: 3 set up, but a check has failed; 4 a further flag is needed; 5 no
      etcd runs here; 6 etcd or the store does not answer.

      --kubeadm does the same from the manifests in DIR (default /etc/kubernetes), without the checks.
      --guard keeps a blank disk from founding an empty cluster; it restarts etcd on this machine
      once, so give it on one machine after the other.

      With --copy-from, on a machine outside the cluster, REPO becomes a protected copy of that
      repository. It makes the first copy and writes the configuration. Add --identity with the
      recovery kit, which must then stay on this machine, for a daily drill of the copy. With
      --replace, a machine that keeps a copy goes on with these two places and its other settings.

      With --watch and no REPO, the agent drills the newest of another tool's snapshots every day, and
      raises an alarm if that fails or no new one comes. It needs no etcd, and only reads the location.
      Exit code 3: set up, but the newest snapshot is damaged or too old.

      With --restore-machine, this machine gets the configuration and the files that a member has
      saved in REPO; different files are kept beside them as .NAME.before-1. The configuration then
      names REPO and this shell's credentials. Use it before node recover, if the repository has moved.
      """;
  static final String OUTPUT = "output";
  static final String USUAL_KIT = "recovery-kit.txt";
  private static final String RECIPIENT = "recipient";
  private static final String WRITE_CONFIG = "write-config";

  private record Place(Repository repository, boolean isNew) {}

  private InitVerb() {}

  public static Command command() {
    return new Command(
        "init",
        "[REPO] [--discover | --kubeadm [DIR]]",
        "Creates a repository and its recovery kit, and can set up this machine",
        DETAILS,
        Stream.concat(flags().stream(), DiscoveryFlags.flags().stream()).toList(),
        new Command.Body.Leaf(new ArgumentCount.Between(0, 2), InitVerb::run));
  }

  private static List<Flag> flags() {
    return List.of(
        Configuration.flag(),
        Flag.onOff(
            MachineInit.DISCOVER, "write the configuration for the etcd that runs on this machine"),
        Flag.string(
            CopyInit.FLAG,
            "",
            "set this machine up to keep REPO as a protected copy of this `repository`"),
        Flag.string(
            Configuration.WATCH,
            "",
            "set this machine up to drill the snapshots that another tool keeps at this `location`"),
        Flag.string(
            RestoredInit.FLAG,
            "",
            "give this machine the saved configuration and files of the member or machine with this `name`"),
        Flag.onOff(
            MachineInit.REPLACE,
            "with --copy-from or --restore-machine: change a configuration that exists"),
        Flag.string(
            RestoredInit.HISTORY,
            "",
            "with --restore-machine: the `id` of the history to use, if REPO holds conflicting backups"),
        Flag.onOff(
            MachineInit.ENABLE,
            "with --discover, --kubeadm, --copy-from or --watch: enable and start the agent"),
        Flag.onOff(
            DryRunFlag.NAME,
            "with --discover, --kubeadm, --copy-from or --watch: print the configuration, and write nothing"),
        Flag.onOff("encrypt", "encrypt the backups, to a new key unless --recipient names yours"),
        Flag.strings(RECIPIENT, "", "encrypt to this public `key` of age; may be repeated"),
        Flag.onOff(
            WRITE_CONFIG, "add the new keys for writing to the configuration, with --encrypt"),
        Flag.onOff(
            MachineInit.KUBEADM,
            "write the configuration for this machine of a kubeadm control plane"),
        Flag.onOff(MachineInit.GUARD, "for kubeadm: enable the guard before the kubelet"),
        Flag.repeated(
                RepositoryFlags.IDENTITY,
                "with --discover or --kubeadm: take the keys for writing from this recovery kit `file`; if repeated, from the last kit, and check with all identities. With --copy-from or --watch: drill with it. With --restore-machine: decrypt with it")
            .orShort("i"),
        Flag.string(
            RepositoryFlags.CLUSTER,
            "",
            "with --discover, --kubeadm, --watch or --restore-machine: the `name` of the cluster"),
        MachineFlag.flag(),
        Flag.string(
                OUTPUT, "", "write the recovery kit to this new `file` (default standard output)")
            .orShort("o"));
  }

  private static ExitCode run(Invocation call) throws IOException {
    WriteOut format = WriteOut.of(call);
    if (call.isGiven(CopyInit.FLAG)) {
      return CopyInit.of(call).run(format);
    }
    if (call.isGiven(Configuration.WATCH)) {
      return WatchInit.of(call).run(format);
    }
    if (call.isGiven(RestoredInit.FLAG)) {
      return RestoredInit.of(call).run(format);
    }
    Optional<MachineInit> machine = MachineInit.find(call);
    if (machine.isPresent()) {
      return runForMachine(call, format, machine.get());
    }
    Optional<Settings> settings =
        call.arguments().isEmpty() || call.isGiven(Configuration.FLAG) || call.isOn(WRITE_CONFIG)
            ? Optional.of(Configuration.read(call))
            : RepositoryFlags.usualSettings(call, call.arguments().getFirst());
    String location =
        call.arguments().isEmpty()
            ? settings.orElseThrow().repository()
            : call.arguments().getFirst();
    Optional<WritingKeys> configured =
        settings.filter(given -> given.keys().hasLinkKey()).isPresent()
            ? Configuration.read(call, WritingKeys::find)
            : Optional.empty();
    // The keys of a configuration are those of both its repositories.
    Optional<String> second =
        settings
            .filter(given -> given.repository().equals(location))
            .filter(_ -> call.arguments().isEmpty() || call.isOn(WRITE_CONFIG))
            .flatMap(Settings::second);
    Map<String, String> environment =
        settings.map(Settings::environment).orElse(call.terminal().environment());
    try (ObjectStore store = Stores.open(location, environment);
        ObjectStore other = second.isPresent() ? Stores.open(second.get(), environment) : null) {
      List<ObjectStore> stores = other == null ? List.of(store) : List.of(store, other);
      RecoveryKit kit =
          kit(
              call,
              stores.stream().map(ObjectStore::location).toList(),
              configured,
              settings.flatMap(Settings::kubeadm).isPresent()
                  ? RecoveryKit.Setup.KUBEADM
                  : RecoveryKit.Setup.ANY_ETCD);
      Keys keys = keys(kit);
      boolean hasNewKeys = configured.isEmpty() && kit.keys().isPresent();
      if (hasNewKeys) {
        for (ObjectStore each : stores) {
          requireUnused(each);
        }
      }
      Optional<KeysAddition> addition =
          call.isOn(WRITE_CONFIG) && configured.isEmpty()
              ? Optional.of(addition(call, kit, settings.orElseThrow(), location))
              : Optional.empty();
      List<Place> places = new ArrayList<>();
      for (ObjectStore each : stores) {
        Repository repository = new Repository(each, keys);
        places.add(new Place(repository, !repository.isInitialized()));
        probeRepository(call, each);
      }
      handOver(call, format, kit, places);
      PrintStream err = call.terminal().err();
      if (addition.isPresent()) {
        addition.get().write();
        err.println("added the keys for writing to " + call.text(Configuration.FLAG));
      }
      for (Place place : places) {
        initialize(call, place, kit);
        printCost(call, place.repository().store(), settings);
      }
      if (call.arguments().isEmpty() && places.getFirst().isNew()) {
        err.println(
            nextStep(
                call,
                hasNewKeys && addition.isEmpty()
                    ? "add the kit's lines that begin with #> to the configuration, and "
                    : ""));
      }
    }
    return ExitCode.DONE;
  }

  private static ExitCode runForMachine(Invocation call, WriteOut format, MachineInit init)
      throws IOException {
    if (call.isOn(DryRunFlag.NAME)) {
      init.preview(format);
      return ExitCode.DONE;
    }
    Optional<String> identity = Optional.empty();
    if (init.draft().isPresent()) {
      identity = configure(call, format, init).identity();
    } else {
      call.terminal()
          .err()
          .println("kept " + MachineInit.file(call) + " as it is; to change a setting, edit it");
    }
    return new FirstBackup(init).run(identity);
  }

  /// The configuration is written before the repository is marked, so a second call goes on by it.
  private static RecoveryKit configure(Invocation call, WriteOut format, MachineInit init)
      throws IOException {
    Optional<WritingKeys> given = init.findGivenKeys();
    try (ObjectStore store =
        Stores.open(call.arguments().getFirst(), call.terminal().environment())) {
      RecoveryKit kit = kit(call, List.of(store.location()), given, init.kitSetup());
      Repository repository = new Repository(store, keys(kit));
      if (given.isEmpty() && store.exists(Repository.MARK)) {
        throw new RefusedException(
            store.location()
                + " already has a repository, which cannot get new keys; it stays as it is",
            "if another machine of this cluster has made it, add --identity with its recovery kit; else name another place");
      }
      if (given.isEmpty()) {
        requireUnused(store);
      }
      Place place = new Place(repository, !repository.isInitialized());
      if (given.isPresent() && place.isNew()) {
        throw new NotFoundException(
            Code.BACKUPS_NOT_FOUND,
            store.location()
                + ": the repository of that recovery kit is not there; nothing was written",
            "compare this with the line Repository: in the kit, and check that this machine has mounted it. If the first init went wrong, see docs/backup/setup.md#start-again");
      }
      String text = init.text(repository, kit.keys().orElseThrow());
      probeRepository(call, store);
      // No kit goes out unless the configuration can be written.
      try (AtomicFile file = init.begin()) {
        file.file().write(ByteBuffer.wrap(text.getBytes(UTF_8)), 0);
        if (given.isEmpty()) {
          handOver(call, format, kit, List.of(place));
        }
        file.publish();
      }
      call.terminal().err().println("wrote " + MachineInit.file(call));
      initialize(call, place, kit);
      printCost(call, store, Optional.of(Configuration.read(call)));
      return kit;
    }
  }

  private static void probeRepository(Invocation call, ObjectStore store) throws IOException {
    probe(call, store);
    if (Stores.findUnusedLock(store).equals(Optional.of(UnusedLock.LOCKS_NOTHING))) {
      call.terminal()
          .err()
          .println(
              "note: the bucket has Object Lock, but no file is locked, because the location lacks lock and lock-days; see docs/backup/storage.md#s3");
    }
  }

  static void probe(Invocation call, ObjectStore store) throws IOException {
    StoreProbe.Report report = RepositoryFlags.probe(call, store);
    PrintStream err = call.terminal().err();
    report.warnings().forEach(warning -> err.println("warning: " + warning.printed()));
    report.notes().forEach(note -> err.println("note: " + note));
  }

  private static void printCost(Invocation call, ObjectStore store, Optional<Settings> settings) {
    if (MonthlyUse.mayBeBilled(store)) {
      MonthlyUse use =
          settings.isPresent()
              ? MonthlyUse.ofNewRepository(settings.get())
              : MonthlyUse.ofNewRepository();
      boolean hasNoClusters =
          settings.filter(all -> all.configured().names().isEmpty()).isPresent();
      call.terminal()
          .err()
          .println("note: " + (hasNoClusters ? "for each cluster, " : "") + use.describeCost());
    }
  }

  private static void initialize(Invocation call, Place place, RecoveryKit kit) throws IOException {
    place.repository().initialize(call.now());
    call.terminal()
        .err()
        .println(
            (place.isNew() ? "made the repository " : "kept the repository ")
                + place.repository().store().location()
                + (kit.keys().isPresent() ? ", encrypted" : ", not encrypted")
                + "; keep "
                + (call.isGiven(OUTPUT) ? call.text(OUTPUT) : "the recovery kit")
                + " away from this machine");
  }

  /// The unit reads the usual configuration only.
  static String nextStep(Invocation call, String before) {
    return "next: "
        + before
        + "start the agent"
        + (call.isGiven(Configuration.FLAG)
            ? ": fireweed run -c " + ShellWord.of(call.text(Configuration.FLAG))
            : ": systemctl enable --now fireweed-agent");
  }

  private static RecoveryKit kit(
      Invocation call,
      List<String> locations,
      Optional<WritingKeys> configured,
      RecoveryKit.Setup setup) {
    if (call.isGiven(RECIPIENT)) {
      if (configured.isPresent() || call.list(RECIPIENT).isEmpty()) {
        throw new CommandFailure(
            ExitCode.USAGE,
            configured.isPresent()
                ? "--recipient cannot be used, because the configuration already has public keys"
                : "--recipient requires a public key");
      }
      return new RecoveryKit(
          locations,
          Optional.of(new WritingKeys(call.list(RECIPIENT), Keys.newLinkKey())),
          Optional.empty(),
          setup);
    }
    if (configured.isPresent() || !(call.isOn("encrypt") || MachineInit.isWanted(call))) {
      return new RecoveryKit(locations, configured, Optional.empty(), setup);
    }
    Keys.Pair pair = Keys.newPair();
    return new RecoveryKit(
        locations,
        Optional.of(new WritingKeys(List.of(pair.recipient()), Keys.newLinkKey())),
        Optional.of(pair.identity()),
        setup);
  }

  private static KeysAddition addition(
      Invocation call, RecoveryKit kit, Settings settings, String location) throws IOException {
    if (kit.keys().isEmpty() || !settings.repository().equals(location)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          kit.keys().isEmpty()
              ? "--write-config requires --encrypt or --recipient"
              : "--write-config works only for the configured repository\nhint: leave out REPO");
    }
    return Configuration.read(
        call, (file, environment) -> KeysAddition.of(file, environment, kit.keys().orElseThrow()));
  }

  private static Keys keys(RecoveryKit kit) {
    try {
      return kit.keys().map(keys -> keys.parse("--" + RECIPIENT)).orElse(Keys.NONE);
    } catch (RefusedException e) {
      throw Configuration.usage(e);
    }
  }

  /// Nobody shall be handed a kit whose keys open nothing.
  private static void requireUnused(ObjectStore store) throws IOException {
    if (store.exists(Repository.MARK)
        || store.list("").stream()
            .anyMatch(entry -> entry.name().matches("[^/]+/[^/]+/" + Head.NAME))) {
      throw new RefusedException(
          store.location()
              + " already has a repository, which cannot get new keys; it stays as it is",
          "go on with the recovery kit of its first init, or name another place");
    }
  }

  private static void handOver(
      Invocation call, WriteOut format, RecoveryKit kit, List<Place> places) throws IOException {
    boolean toFile = call.isGiven(OUTPUT);
    String text =
        kit.text(toFile ? String.valueOf(call.pathFlag(OUTPUT).getFileName()) : USUAL_KIT);
    if (toFile) {
      write(call.pathFlag(OUTPUT), kit, text);
    }
    PrintStream out = call.terminal().out();
    if (format == WriteOut.JSON) {
      for (Place place : places) {
        out.println(
            new Json()
                .beginObject()
                .name("repository")
                .value(place.repository().store().location())
                .name("created")
                .value(place.isNew())
                .name("encrypted")
                .value(kit.keys().isPresent())
                .name(toFile ? OUTPUT : "kit")
                .value(toFile ? call.text(OUTPUT) : text)
                .end());
      }
    } else if (!toFile) {
      out.print(text);
    }
    if (out.checkError()) {
      throw new IOException(
          "cannot print the recovery kit, because standard output is closed or full; no repository was made");
    }
  }

  private static void write(Path file, RecoveryKit kit, String text) throws IOException {
    if (!Files.exists(file)) {
      try (AtomicFile atomic = AtomicFile.create(LocalDisk.allowingShares(), file)) {
        atomic.file().write(ByteBuffer.wrap(text.getBytes(UTF_8)), 0);
        atomic.publish();
      }
    } else if (!kit.isIn(file)) {
      throw new RefusedException(
          file + " already exists, and may hold other keys", "name another with --output");
    }
  }
}
