package io.fireweed.it.packages;

import io.fireweed.it.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A unit file of systemd.
public record Unit(Path file) {
  static Unit shipped(String name) {
    return new Unit(Checkout.root().resolve("packaging/systemd").resolve(name));
  }

  String value(String name) throws IOException {
    return Files.readAllLines(file).stream()
        .filter(line -> line.startsWith(name + "="))
        .findFirst()
        .orElseThrow()
        .substring(name.length() + 1);
  }

  /// {@return a script that runs the service once, with its files below `root` and no other
  /// variables}
  public String script(String root) throws IOException {
    String command = value("Environment") + " nice -n " + value("Nice") + " " + value("ExecStart");
    return "cd /; umask %s; env -i STATE_DIRECTORY=%s/var/lib/%s %s"
        .formatted(
            value("UMask"),
            root,
            value("StateDirectory"),
            command.replaceAll("/(etc|opt|usr/local)/", root + "$0"));
  }
}
