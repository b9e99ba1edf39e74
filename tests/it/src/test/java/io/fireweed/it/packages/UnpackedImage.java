package io.fireweed.it.packages;

import static io.fireweed.it.packages.BuiltPackages.here;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.fixtures.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// An image of `./dev package`, read by skopeo and unpacked by umoci.
///
/// @param root its files
/// @param entryPoint what a container runs unless it is given a command
/// @param environment as `NAME=VALUE`
public record UnpackedImage(
    Path archive, Path root, List<String> entryPoint, List<String> environment) {
  private static final String UNPACK =
      """
      skopeo copy --quiet "oci-archive:$0" "oci:$1/layout:image"
      umoci unpack --image "$1/layout:image" "$1/bundle"
      """;

  public UnpackedImage {
    entryPoint = List.copyOf(entryPoint);
    environment = List.copyOf(environment);
  }

  /// {@return this machine's image, below `scratch`} The test is skipped where there can be none.
  public static UnpackedImage assume(Path scratch) throws IOException {
    return assumeIn(assumePackages(), scratch);
  }

  /// {@return a folder with the packages and the image}
  public static Path assumePackages() {
    assumeTrue(
        Stream.of("umoci", "skopeo", "capsh", "jq").allMatch(BuiltPackages::has)
            && here("unshare", "--mount", "true").exitCode() == 0,
        "needs root, umoci, skopeo, capsh and jq");
    return BuiltPackages.ofCheckout();
  }

  /// {@return the image that lies in the folder `packages`, unpacked below `scratch`}
  static UnpackedImage assumeIn(Path packages, Path scratch) throws IOException {
    ProgramRun found = here("sh", "-c", "ls \"$0\"/fireweed-*.oci.tar", packages.toString());
    assumeTrue(found.exitCode() == 0, "no image could be made in " + packages);
    Path archive = Path.of(found.out().strip());
    Path folder = Files.createTempDirectory(scratch, "image");
    here("sh", "-ec", UNPACK, archive.toString(), folder.toString()).requireSuccess();
    Path bundle = folder.resolve("bundle");
    return new UnpackedImage(
        archive, bundle.resolve("rootfs"), setting(bundle, "args"), setting(bundle, "env"));
  }

  /// {@return one that runs as root, with nothing mounted}
  public Container container() {
    return new Container(this, 0, environment, List.of());
  }

  private static List<String> setting(Path bundle, String name) {
    return here("jq", "-r", ".process." + name + "[]", bundle + "/config.json")
        .requireSuccess()
        .out()
        .lines()
        .toList();
  }
}
