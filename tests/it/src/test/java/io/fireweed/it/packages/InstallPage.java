package io.fireweed.it.packages;

import io.fireweed.it.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/// The sections of `docs/install.md` that hold commands.
enum InstallPage {
  SUMS("Install"),
  TOOLS("Install the recovery tools"),
  SERVER("Install the server"),
  TARBALL("Install from the tarball"),
  CONFIGURE("Configure the systemd unit"),
  BACK_UP("Back up"),
  RESTORE("Restore a snapshot"),
  UPGRADE("Upgrade or downgrade"),
  GO_BACK("Go back to Debian's etcd"),
  UNINSTALL("Uninstall"),
  HARDWARE("Hardware requirements"),
  SLOW_START("Troubleshooting a slow start");

  private final String heading;

  InstallPage(String heading) {
    this.heading = heading;
  }

  /// {@return the commands of this section} Fails too if the page has some that no test knows.
  String commands() throws IOException {
    Map<String, String> sections = new HashMap<>();
    String current = "";
    for (String line : Files.readAllLines(Checkout.root().resolve("docs/install.md"))) {
      if (line.startsWith("#")) {
        current = line.replaceFirst("#+ ", "");
      } else if (line.startsWith("    ")) {
        sections.merge(current, line + "\n", String::concat);
      }
    }
    if (sections.size() != values().length) {
      throw new AssertionError("the sections with commands have changed: " + sections.keySet());
    }
    return Objects.requireNonNull(sections.get(heading), heading);
  }
}
