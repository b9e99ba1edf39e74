package io.fireweed.it.served;

import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.OwnJvm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Assumptions;

/// Our programs from the classes under test, as scripts that can stand where etcd's stand.
public final class OurPrograms {
  private static final int HEAP_MEBIBYTES = 512;
  private static final String ETCD = "io.fireweed.cli.etcd.Etcd";
  private static final String ETCDCTL = "io.fireweed.cli.etcdctl.EtcdCtl";
  private static final String ETCDUTL = "io.fireweed.cli.etcdutl.EtcdUtl";
  private static final String FIREWEED = "io.fireweed.cli.fireweed.Fireweed";

  private OurPrograms() {}

  static EtcdPrograms fromClassPath() {
    return fromClassPath(HEAP_MEBIBYTES);
  }

  /// {@return etcd, etcdctl, etcdutl and fireweed in one folder, each with at most that much heap}
  ///
  /// @param options more of them for the JVM, without blanks
  public static EtcdPrograms fromClassPath(int heapMebibytes, String... options) {
    try {
      Class.forName(ETCD, false, OurPrograms.class.getClassLoader());
    } catch (ClassNotFoundException e) {
      Assumptions.abort("our member is not on the class path");
    }
    try {
      Path folder = Files.createTempDirectory("programs");
      Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(folder)));
      script(folder, "fireweed", FIREWEED, heapMebibytes, options);
      return new EtcdPrograms(
          "3.7.5",
          script(folder, "etcd", ETCD, heapMebibytes, options),
          script(folder, "etcdctl", ETCDCTL, heapMebibytes, options),
          Optional.of(script(folder, "etcdutl", ETCDUTL, heapMebibytes, options)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path script(
      Path folder, String name, String main, int heapMebibytes, String... options)
      throws IOException {
    String text =
        """
        #!/bin/sh
        CLASSPATH='%s' exec '%s' -Xmx%dm -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
        -XX:-UsePerfData %s %s "$@"
        """
            .formatted(
                classPath(),
                String.join("' '", OwnJvm.command()),
                heapMebibytes,
                String.join(" ", options),
                main);
    Path script = folder.resolve(name);
    Files.writeString(script, text, StandardCharsets.UTF_8);
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
    return script;
  }

  /// {@return the class path without the tests, which bring settings of their own}
  private static String classPath() {
    String tests = OurPrograms.class.getProtectionDomain().getCodeSource().getLocation().getPath();
    return OwnJvm.programClassPath(
        Arrays.stream(System.getProperty("java.class.path").split(":", -1))
            .filter(entry -> !Path.of(entry).equals(Path.of(tests)))
            .collect(Collectors.joining(":")));
  }

  private static void delete(Path folder) {
    try {
      Files.deleteIfExists(folder.resolve("etcd"));
      Files.deleteIfExists(folder.resolve("etcdctl"));
      Files.deleteIfExists(folder.resolve("etcdutl"));
      Files.deleteIfExists(folder.resolve("fireweed"));
      Files.deleteIfExists(folder);
    } catch (IOException e) {
      // A file left among temporary ones does no harm.
      return;
    }
  }
}
