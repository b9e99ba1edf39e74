package io.fireweed.it.packages;

import io.fireweed.it.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;

/// A unit file of systemd.
public record Unit(Path file) {
  static Unit shipped(String name) {
    return new Unit(Checkout.root().resolve("packaging/systemd").resolve(name));
  }

  String value(String name) throws IOException {
    return find(name).orElseThrow();
  }

  Optional<String> find(String name) throws IOException {
    return Files.readString(file)
        .replace("\\\n", " ")
        .lines()
        .filter(line -> line.startsWith(name + "="))
        .findFirst()
        .map(line -> line.substring(name.length() + 1));
  }

  /// {@return a command line of it for a shell, with its files below `root`}
  String command(String name, String root) throws IOException {
    return below(root, value(name).replaceFirst("^\\+", "").replace("$$", "$"));
  }

  private static String below(String root, String text) {
    return text.replaceAll("/(etc|opt|run|usr/local|var/lib)/", root + "$0");
  }

  /// {@return a script that runs the service once, with its files below `root` and no other
  /// variables}
  public String script(String root) throws IOException {
    String files =
        Files.readAllLines(file).stream()
            .filter(line -> line.startsWith("EnvironmentFile=-"))
            .map(line -> below(root, line.split("-", 2)[1]))
            .collect(Collectors.joining(" "));
    return "cd /; umask %s; env -i %s %s $(cat /dev/null %s 2>/dev/null) nice -n %s %s"
        .formatted(
            value("UMask"),
            find("StateDirectory")
                .map(name -> "STATE_DIRECTORY=" + root + "/var/lib/" + name)
                .orElse(""),
            below(root, value("Environment")),
            files,
            find("Nice").orElse("0"),
            command("ExecStart", root));
  }
}
