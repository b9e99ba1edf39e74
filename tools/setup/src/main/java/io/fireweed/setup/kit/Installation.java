package io.fireweed.setup.kit;

import io.fireweed.format.fault.NotFoundException;
import io.fireweed.host.PrivateFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/// The program's own files: those of a package, a tarball, a kit or a checkout.
///
/// @param root the folder above the launchers
/// @param lib the folder of the jars
public record Installation(Path root, Path lib) {
  private static final Duration LINK_LIMIT = Duration.ofMinutes(15);

  /// {@return the installation whose launcher started this process}
  public static Installation running() throws IOException {
    String programs = System.getProperty("fireweed.programs");
    Path lib = Path.of(System.getProperty("java.class.path")).getParent();
    if (programs == null || lib == null) {
      throw new NotFoundException(
          "cannot find the installation to pack, because the program was started without its launcher",
          "start it as bin/fireweed");
    }
    return new Installation(Path.of(programs, "..").toRealPath(), lib);
  }

  boolean hasCaches() {
    return !isCheckout() && Files.isDirectory(root.resolve("cache"));
  }

  Path units() {
    return root.resolve(isCheckout() ? "packaging/systemd" : "share/systemd");
  }

  /// Packs the installation in the layout of the tarball, so that an installed kit can make kits.
  void addTo(TarWriter tar, String folder) throws IOException {
    tar.addTree(folder + "share/systemd", units());
    tar.addTree(folder + "bin", root.resolve("bin"));
    tar.addTree(folder + "lib", lib);
    if (hasCaches()) {
      tar.addTree(folder + "cache", root.resolve("cache"));
    }
    String docs = "share/doc/fireweed";
    if (isCheckout()) {
      addNewRuntime(tar, folder + "runtime");
      tar.addTree(folder + docs + "/docs", root.resolve("docs"));
      tar.addTree(folder + docs + "/LICENSE", root.resolve("LICENSE"));
      return;
    }
    tar.addTree(folder + "runtime", root.resolve("runtime"));
    // A package has them under /usr, unless the system is set to leave documents out.
    Optional<Path> found =
        Stream.of(docs, "../../" + docs).map(root::resolve).filter(Files::isDirectory).findFirst();
    if (found.isPresent()) {
      tar.addTree(folder + docs, found.get().toRealPath());
    }
  }

  private boolean isCheckout() {
    return Files.isDirectory(root.resolve("packaging"));
  }

  private void addNewRuntime(TarWriter tar, String name) throws IOException {
    String jdk = System.getProperty("java.home");
    try (PrivateFolder folder =
        PrivateFolder.createIn(Path.of(System.getProperty("java.io.tmpdir")))) {
      Path work = folder.path();
      Path log = work.resolve("log");
      Path runtime = work.resolve("runtime");
      Process link =
          new ProcessBuilder(root.resolve("packaging/runtime").toString(), jdk, runtime.toString())
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
      if (!succeeds(link)) {
        throw new IOException(
            "the jlink of " + jdk + " could not build a runtime: " + Files.readString(log).strip());
      }
      tar.addTree(name, runtime);
    }
  }

  private static boolean succeeds(Process process) {
    try {
      return process.waitFor(LINK_LIMIT) && process.exitValue() == 0;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }
}
