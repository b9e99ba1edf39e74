package io.fireweed.cli.fireweed.setup;

import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.CommandLine;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.command.PipedInputs;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.DryRunFlag;
import io.fireweed.cli.fireweed.flags.KeysFlag;
import io.fireweed.cli.fireweed.flags.MachineFlag;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.hint.CallContext;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.setup.discover.ServiceUnit;
import io.fireweed.setup.init.ConfigurationFile;
import io.fireweed.setup.init.KeyChoice;
import io.fireweed.setup.init.RepositorySetup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The flags that several variants of `fireweed init` have, and the checks that they fit together.
final class InitFlags {
  static final String DISCOVER = "discover";
  static final String KUBEADM = "kubeadm";
  static final String GUARD = "guard";
  static final String ENABLE = "enable";
  static final String REPLACE = "replace";
  static final String OUTPUT = "output";
  static final String RECIPIENT = "recipient";
  static final String KEYS_ELSEWHERE = KeysFlag.NAME;
  static final String ENCRYPT = "encrypt";
  static final String WRITE_CONFIG = "write-config";

  private InitFlags() {}

  static boolean isForMember(Invocation call) {
    return call.isOn(DISCOVER) || call.isOn(KUBEADM);
  }

  /// Checks the flags of a plain `init`, and of one with `--discover` or `--kubeadm`.
  static void requireFlagsFit(Invocation call) {
    if (call.isOn(DISCOVER) && call.isOn(KUBEADM)) {
      throw usage("give either --discover or --kubeadm, not both");
    }
    refuse(call, Stream.of(REPLACE), "--copy-from or --restore-machine");
    refuse(call, Stream.of(RestoredInit.HISTORY), "--restore-machine");
    if (!call.isOn(DISCOVER)) {
      refuse(call, DiscoveryFlags.flags().stream().map(Flag::name), "--discover");
    }
    if (!isForMember(call)) {
      refuse(call, Stream.of(GUARD), "--kubeadm");
      refuse(
          call,
          Stream.of(
              ENABLE,
              KEYS_ELSEWHERE,
              DryRunFlag.NAME,
              RepositoryFlags.IDENTITY,
              RepositoryFlags.CLUSTER,
              MachineFlag.ID),
          "--discover or --kubeadm");
    }
    if (!call.isOn(KUBEADM) && call.arguments().size() > 1) {
      throw usage("init accepts one REPO, but got " + call.arguments().size() + " arguments");
    }
    requireEnableFits(call);
    requireDecliningFits(call);
  }

  private static void requireDecliningFits(Invocation call) {
    Optional<String> needingKeys =
        Stream.of(DISCOVER, KUBEADM, WRITE_CONFIG)
            .filter(call::isOn)
            .findFirst()
            .or(() -> Optional.of(RECIPIENT).filter(call::isGiven));
    if (call.isGiven(ENCRYPT) && !call.isOn(ENCRYPT) && needingKeys.isPresent()) {
      throw usage(
          "--encrypt=false cannot be used with --"
              + needingKeys.get()
              + (isForMember(call)
                  ? ", whose backups hold this machine's private keys\nhint: leave it out, or write the configuration as docs/backup/by-hand.md describes"
                  : ""));
    }
  }

  /// Refuses all flags except a variant's own flag, the fitting flags, and those of every `init`.
  static void requireOnly(Invocation call, String flag, Set<String> fitting) {
    for (String given : new TreeSet<>(call.flags().given().keySet())) {
      if (!fitting.contains(given)
          && !Set.of(flag, Configuration.FLAG, WriteOut.flag().name(), CommandLine.VERBOSE.name())
              .contains(given)) {
        throw usage("--" + given + " cannot be used with --" + flag);
      }
    }
  }

  static void requireEnableFits(Invocation call) {
    String usual = Configuration.flag().fallback();
    if (call.isOn(ENABLE) && !file(call).equals(Path.of(usual))) {
      throw usage(
          "--enable starts a service that reads only "
              + usual
              + "\nhint: leave out --enable or -c");
    }
    if (call.isOn(ENABLE) && !ServiceUnit.isSystemdRunning()) {
      throw usage(
          "--enable requires systemd, which does not run here\nhint: leave it out, and start the agent yourself");
    }
  }

  static void requireNamedKit(Invocation call) {
    for (Path kit : call.allPaths(RepositoryFlags.IDENTITY)) {
      if (!PipedInputs.isPipe(kit.toString()) && Files.notExists(kit)) {
        throw new NotFoundException(
            "the recovery kit "
                + CallContext.tellable(kit.toString()).orElse("that --identity names")
                + " is not on this machine; nothing was written",
            "copy the file that init wrote on the first machine to this one, and run this again");
      }
    }
  }

  private static void refuse(Invocation call, Stream<String> flags, String required) {
    Optional<String> given = flags.filter(call::isGiven).findFirst();
    if (given.isPresent()) {
      throw usage("--" + given.get() + " requires " + required);
    }
  }

  static ConfigurationFile configuration(Invocation call) {
    return new ConfigurationFile(call.pathFlag(Configuration.FLAG), call.text(Configuration.FLAG));
  }

  static Path file(Invocation call) {
    return configuration(call).path();
  }

  /// {@return the keys that the flags ask for, if they say anything}
  static Optional<KeyChoice> findKeys(Invocation call) {
    if (call.isGiven(RECIPIENT)) {
      return Optional.of(new KeyChoice.Recipients(call.list(RECIPIENT)));
    }
    if (!call.isGiven(ENCRYPT)) {
      return Optional.empty();
    }
    return Optional.of(call.isOn(ENCRYPT) ? new KeyChoice.NewPair() : new KeyChoice.Unencrypted());
  }

  static RepositorySetup.KeyWriting keyWriting(Invocation call) {
    if (!call.isGiven(WRITE_CONFIG)) {
      return RepositorySetup.KeyWriting.IF_POSSIBLE;
    }
    return call.isOn(WRITE_CONFIG)
        ? RepositorySetup.KeyWriting.REQUIRED
        : RepositorySetup.KeyWriting.DECLINED;
  }

  static CommandFailure usage(String message) {
    return new CommandFailure(ExitCode.USAGE, message);
  }
}
