package io.fireweed.cli.fireweed.setup;

import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.client.Endpoint;
import io.fireweed.client.UserLogin;
import io.fireweed.net.tls.TlsFiles;
import io.fireweed.settings.SettingsFile;
import io.fireweed.setup.discover.Overrides;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The flags of `fireweed init --discover` that settle what it cannot find by itself.
final class DiscoveryFlags {
  /// The flags whose values usually fit the other machines too.
  static final List<String> FOR_ALL_MACHINES =
      List.of("cacert", "cert", "key", "user", "password-file", "start", "stop");

  static final String ACCEPT_SAME_DISK = "accept-same-disk";

  private DiscoveryFlags() {}

  static List<Flag> flags() {
    return List.of(
        Flag.string(
            "data-dir", "", "with --discover: choose the etcd that runs on this `directory`"),
        Flag.strings("endpoints", "", "with --discover: reach etcd at these client `URLs`"),
        Flag.string("cacert", "", "with --discover: verify etcd with this CA `file`"),
        Flag.string("cert", "", "with --discover: the client's certificate `file`"),
        Flag.string("key", "", "with --discover: the client's key `file`"),
        Flag.string("user", "", "with --discover: log in under this `name`"),
        Flag.string(
            "password-file", "", "with --discover: the `file` that keeps that user's password"),
        Flag.string("start", "", "with --discover: the shell `command` that starts etcd"),
        Flag.string("stop", "", "with --discover: the shell `command` that stops etcd"),
        Flag.onOff(
            ACCEPT_SAME_DISK,
            "with --discover: write backup.same-disk: accept, for a REPO on the only member's disk"));
  }

  static Overrides read(Invocation call) throws IOException {
    TlsFiles trust =
        call.findText("cacert")
            .map(_ -> TlsFiles.trusting(file(call, "cacert")))
            .orElseGet(TlsFiles::system);
    TlsFiles tls =
        hasBoth(call, "cert", "key")
            ? trust.withIdentity(file(call, "cert"), file(call, "key"))
            : trust;
    return new Overrides(
        call.findText("data-dir").map(_ -> call.pathFlag("data-dir").toAbsolutePath().normalize()),
        call.list("endpoints").stream().map(DiscoveryFlags::endpoint).toList(),
        tls,
        findLogin(call),
        hasBoth(call, "start", "stop")
            ? Optional.of(new Overrides.Commands(call.text("start"), call.text("stop")))
            : Optional.empty());
  }

  private static Endpoint endpoint(String url) {
    if (!url.contains("://")) {
      throw InitFlags.usage("--endpoints requires whole URLs, such as https://10.0.0.1:2379");
    }
    try {
      return Endpoint.parseTyped(url);
    } catch (IllegalArgumentException mistake) {
      throw InitFlags.usage("--endpoints: " + mistake.getMessage());
    }
  }

  private static Optional<Overrides.Login> findLogin(Invocation call) throws IOException {
    if (call.text("user").contains(":")) {
      throw InitFlags.usage(
          "--user must not include the password\nhint: put it into a file, and add --password-file FILE");
    }
    if (!hasBoth(call, "user", "password-file")) {
      return Optional.empty();
    }
    Path file = file(call, "password-file");
    return Optional.of(
        new Overrides.Login(new UserLogin(call.text("user"), SettingsFile.passwordIn(file)), file));
  }

  private static boolean hasBoth(Invocation call, String one, String other) {
    if (call.findText(one).isPresent() != call.findText(other).isPresent()) {
      throw InitFlags.usage("--" + one + " and --" + other + " must be given together");
    }
    return call.findText(one).isPresent();
  }

  /// The value is not repeated, because people paste a secret where the name of its file belongs.
  private static Path file(Invocation call, String flag) {
    Path file = call.pathFlag(flag).toAbsolutePath().normalize();
    if (!Files.isRegularFile(file)
        || !Files.isReadable(file)
        || file.toString().matches("/dev/(stdin|fd/.*)")) {
      throw InitFlags.usage(
          "--" + flag + " must name a readable file, which the backups will keep using");
    }
    return file;
  }
}
