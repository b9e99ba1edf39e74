package io.fireweed.cli.fireweed.setup;

import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.DryRunFlag;
import io.fireweed.cli.fireweed.flags.MachineFlag;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.settings.Settings;
import io.fireweed.setup.init.KeyRequestException;
import io.fireweed.setup.init.RepositorySetup;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// `fireweed init`: its help, the choice of a variant, and the plain variant.
public final class InitVerb {
  private static final String DETAILS =
      """
      Tries to write, read, list and delete in REPO, makes it a repository, and prints the recovery
      kit: what to keep elsewhere so that a restore needs nothing from the dead cluster. REPO is a
      directory, s3://bucket/prefix, azblob://container/prefix or rclone:remote:path. Without REPO,
      or with -c, the configuration gives place, credentials and keys. Without REPO, both of its
      repositories: are tried and made, with one kit.

      A new repository is encrypted, unless you give --encrypt=false. The kit holds the only copy of
      the secret key, and is an identity file for age. The keys for writing are added to the
      configuration that names REPO. A repository that exists stays as it is, and the second of two
      follows it; if it has other keys, the exit code is 4.

      With --discover it finds the etcd that runs on this machine, writes the whole configuration,
      encrypts, takes the first backup and runs the checks of doctor. The keys and certificates of a
      Kubernetes API server on this machine are saved too. On the other machines, add --identity with
      the kit of the first. A configuration that exists is kept, so the command can be repeated.
      Exit codes: 3 set up, but a check has failed; 4 a further flag is needed; 5 no etcd runs here;
      6 etcd or the store does not answer.

      --kubeadm does the same from the manifests in DIR (default /etc/kubernetes), without the checks.
      For kubeadm's etcd, both enable a guard before the kubelet, which keeps a blank disk from
      founding an empty cluster. --guard also covers a disk that is emptied while the kubelet runs;
      it restarts etcd on this machine once, so give it on one machine after the other.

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
            InitFlags.DISCOVER, "write the configuration for the etcd that runs on this machine"),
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
            InitFlags.REPLACE,
            "with --copy-from or --restore-machine: change a configuration that exists"),
        Flag.string(
            RestoredInit.HISTORY,
            "",
            "with --restore-machine: the `id` of the history to use, if REPO holds conflicting backups"),
        Flag.onOff(
            InitFlags.ENABLE,
            "with --discover, --kubeadm, --copy-from or --watch: enable and start the agent"),
        Flag.onOff(
            DryRunFlag.NAME,
            "with --discover, --kubeadm, --copy-from or --watch: print the configuration, and write nothing"),
        Flag.onOff(
            InitFlags.ENCRYPT,
            "encrypt the backups, as is the default; --encrypt=false stores every Secret in the clear"),
        Flag.strings(
            InitFlags.RECIPIENT, "", "encrypt to this public `key` of age; may be repeated"),
        Flag.onOff(
            InitFlags.WRITE_CONFIG,
            "fail if the new keys cannot be added to the configuration; --write-config=false leaves the file alone"),
        Flag.onOff(
            InitFlags.KUBEADM,
            "write the configuration for this machine of a kubeadm control plane"),
        Flag.onOff(
            InitFlags.GUARD,
            "for kubeadm: restart etcd now, so that the whole guard is active; --guard=false declines it"),
        Flag.onOff(
            InitFlags.KEYS_ELSEWHERE,
            "with --discover, --kubeadm or --copy-from: you keep the API server's encryption keys yourself"),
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
                InitFlags.OUTPUT,
                "",
                "write the recovery kit to this new `file` (default standard output)")
            .orShort("o"));
  }

  private static ExitCode run(Invocation call) throws IOException {
    WriteOut format = WriteOut.of(call);
    if (call.isGiven(CopyInit.FLAG)) {
      return CopyInit.of(call, format).run();
    }
    if (call.isGiven(Configuration.WATCH)) {
      return WatchInit.of(call, format).run();
    }
    if (call.isGiven(RestoredInit.FLAG)) {
      return RestoredInit.of(call, format).run();
    }
    InitFlags.requireFlagsFit(call);
    try {
      return InitFlags.isForMember(call)
          ? new MachineInit(call, format).run()
          : makeRepository(call, format);
    } catch (KeyRequestException mistake) {
      throw InitFlags.usage(words(mistake.reason()));
    }
  }

  private static ExitCode makeRepository(Invocation call, WriteOut format) throws IOException {
    Optional<Settings> settings =
        call.arguments().isEmpty()
                || call.isGiven(Configuration.FLAG)
                || call.isOn(InitFlags.WRITE_CONFIG)
            ? Optional.of(Configuration.read(call))
            : RepositoryFlags.usualSettings(call, call.arguments().getFirst());
    List<String> locations =
        call.arguments().isEmpty() ? settings.orElseThrow().repositories() : call.arguments();
    RepositorySetup.Request request =
        new RepositorySetup.Request(
            locations, settings, InitFlags.findKeys(call), InitFlags.keyWriting(call));
    RepositorySetup.Result result =
        new RepositorySetup(InitTerminal.context(call), request).run(new KitOutput(call, format));
    if (call.arguments().isEmpty() && result.isNew()) {
      InitTerminal.printNextStep(
          call,
          result.areKeysOnlyInKit()
              ? "add the kit's lines that begin with #> to the configuration, and "
              : "");
    }
    return ExitCode.DONE;
  }

  private static String words(KeyRequestException.Reason reason) {
    return switch (reason) {
      case RECIPIENTS_BESIDE_EXISTING_KEYS ->
          "--recipient cannot be used, because the configuration already has public keys";
      case DECLINED_BESIDE_EXISTING_KEYS ->
          "--encrypt=false cannot be used, because the configuration has keys";
      case NO_RECIPIENT -> "--recipient requires a public key";
      case NO_KEYS_TO_ADD -> "--write-config requires --encrypt or --recipient";
      case NOT_THE_CONFIGURED_REPOSITORY ->
          "--write-config works only for the configured repository\nhint: leave out REPO";
    };
  }
}
