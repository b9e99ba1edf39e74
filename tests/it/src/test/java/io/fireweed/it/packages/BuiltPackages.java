package io.fireweed.it.packages;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.fixtures.ProgramRun;
import io.fireweed.it.Checkout;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What the tests of the packages start from.
///
/// @param root a Debian without Java
/// @param folder the packages
record BuiltPackages(Path root, Path folder) {
  private static final String GIVEN = "fireweed.packages";

  static BuiltPackages assume() {
    return new BuiltPackages(assumeDebian(), ofCheckout());
  }

  /// Builds them below `scratch` from a clone of what is committed, unless a property names some.
  static BuiltPackages assumeFromClone(Path scratch) {
    Path root = assumeDebian();
    Path clone = scratch.resolve("clone");
    Path folder = Path.of(System.getProperty(GIVEN, clone + "/.fireweed/packages"));
    if (folder.startsWith(clone)) {
      here("git", "clone", "file://" + Checkout.root(), clone.toString()).requireSuccess();
      // This checkout was built before, so the clone's build needs no network.
      String offline = "ip link set lo up && \"$0/dev\" package";
      here("unshare", "--net", "sh", "-c", offline, clone.toString()).requireSuccess();
    }
    return new BuiltPackages(root, folder);
  }

  /// {@return the folder that `-Dfireweed.packages=DIR` names, or else the packages of this
  /// checkout} Tests share the folder, and must not change it.
  static Path ofCheckout() {
    String script = Checkout.root().resolve(".ci/test-packages").toString();
    return Path.of(
        Optional.ofNullable(System.getProperty(GIVEN))
            .orElseGet(() -> here(script).requireSuccess().out().strip()));
  }

  private static Path assumeDebian() {
    assumeTrue(
        has("mmdebstrap") && here("unshare", "--mount", "--net", "true").exitCode() == 0,
        "needs root and mmdebstrap");
    Path root = Path.of(System.getProperty("java.io.tmpdir"), "fireweed-debian-root");
    here(Checkout.root().resolve(".ci/debian-root").toString(), root.toString()).requireSuccess();
    return root;
  }

  static boolean has(String program) {
    return here("sh", "-c", "command -v " + program).exitCode() == 0;
  }

  static ProgramRun here(String... command) {
    return ProgramRun.of(List.of(command), Map.of(), Duration.ofHours(1));
  }
}
