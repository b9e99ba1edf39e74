package io.fireweed.it.ci;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.it.Checkout;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `.ci/etcd-release` against a server that is laid out as etcd's releases are, and that redirects
/// each download as GitHub does. The programs in its archives are scripts that print a version.
@Tag("rules")
@Tag("release")
class EtcdReleaseIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /// `$1` is the folder of a release, and `$2` the version that its programs print.
  private static final String PUBLISH =
      """
      set -e; mkdir -p "$1"; cd "$1"
      for processor in amd64 arm64; do
        name=etcd-v3.6.14-linux-$processor; mkdir -p $name
        for program in etcd etcdctl etcdutl; do
          printf '#!/bin/sh\\necho "etcd Version: %s"\\necho "Git SHA: 0"\\n' "$2" >$name/$program
          chmod +x $name/$program
        done
        tar -czf $name.tar.gz $name
      done
      sha256sum *.tar.gz >SHA256SUMS
      """;

  @TempDir Path folder;
  private final AtomicInteger requestCount = new AtomicInteger();
  private HttpServer server;
  private Path release;
  private Path parent;
  private Path target;

  @BeforeAll
  static void assumeCurl() {
    assumeTrue(shell("command -v curl").exitCode() == 0, "curl is not installed");
  }

  @BeforeEach
  void serveARelease() throws IOException {
    release = folder.resolve("v3.6.14");
    parent = Files.createDirectory(folder.resolve("my programs"));
    target = parent.resolve("etcd");
    publish("3.6.14");
    server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/", this::answer);
    server.start();
  }

  @AfterEach
  void stopTheServer() {
    server.stop(0);
  }

  @Test
  void theProgramsAreUnpackedAndASecondRunAsksForNothing() throws IOException {
    assertThat(fetch("3.6.14").requireSuccess().out()).isEqualTo(target.toRealPath() + "\n");
    assertThat(List.of("etcd", "etcdctl", "etcdutl"))
        .allSatisfy(program -> assertThat(target.resolve(program)).isExecutable());
    assertThat(parent.toFile().list()).containsExactly("etcd");

    requestCount.set(0);
    assertThat(fetch("v3.6.14").requireSuccess().out()).isEqualTo(target.toRealPath() + "\n");
    assertThat(requestCount).hasValue(0);
  }

  @Test
  void anArchiveWithAnotherSumIsNotUnpackedAndBlocksNoLaterRun() throws IOException {
    shell("for file in \"$1\"/*.tar.gz; do printf '\\0' >>\"$file\"; done", release.toString())
        .requireSuccess();
    requireFailure(fetch("3.6.14"), "is damaged, and was not unpacked");

    publish("3.6.14");
    fetch("3.6.14").requireSuccess();
  }

  @Test
  void anArchiveWithoutASumIsNotUnpacked() throws IOException {
    Files.writeString(release.resolve("SHA256SUMS"), "0  etcd-v3.6.14-windows-amd64.zip\n");
    requireFailure(fetch("3.6.14"), "has no sum for etcd-v3.6.14-linux-");
  }

  @Test
  void aReleaseThatIsNotThereIsNamed() {
    requireFailure(fetch("3.6.99"), "/v3.6.99/SHA256SUMS");
  }

  @Test
  void programsOfAnotherVersionAreRefused() {
    publish("3.6.13");
    requireFailure(fetch("3.6.14"), "has no etcd 3.6.14");
  }

  @Test
  void aFolderWithOtherFilesStays() throws IOException {
    Path notes = Files.writeString(Files.createDirectory(target).resolve("notes"), "mine");
    assertThat(fetch("3.6.14").requireExit(1).err()).contains("holds something other than");
    assertThat(notes).hasContent("mine");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "3.6", "latest", "3.6.14/x"})
  void whatIsNoWholeVersionIsWrongUsage(String version) {
    assertThat(fetch(version).requireExit(2).err()).contains("usage: ");
    assertThat(requestCount).hasValue(0);
  }

  private void requireFailure(ProgramRun run, String cause) {
    assertThat(run.requireExit(1).err()).contains(cause, "hint: ");
    assertThat(run.out()).isEmpty();
    assertThat(parent).isEmptyDirectory();
  }

  private ProgramRun fetch(String version) {
    return ProgramRun.of(
        List.of(Checkout.root().resolve(".ci/etcd-release").toString(), version, target.toString()),
        Map.of(
            "ETCD_RELEASES",
            "http://127.0.0.1:" + server.getAddress().getPort(),
            "no_proxy",
            "127.0.0.1"),
        LIMIT);
  }

  private void publish(String version) {
    shell(PUBLISH, release.toString(), version).requireSuccess();
  }

  private static ProgramRun shell(String script, String... words) {
    return ProgramRun.of(
        Stream.concat(Stream.of("sh", "-c", script, "sh"), Stream.of(words)).toList(),
        Map.of(),
        LIMIT);
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      requestCount.incrementAndGet();
      String path = exchange.getRequestURI().getPath();
      Path file = folder.resolve(path.substring(1));
      if (!Files.isRegularFile(file)) {
        exchange.sendResponseHeaders(404, -1);
      } else if (exchange.getRequestURI().getQuery() == null) {
        exchange.getResponseHeaders().add("Location", path + "?asset");
        exchange.sendResponseHeaders(302, -1);
      } else {
        exchange.sendResponseHeaders(200, Files.size(file));
        Files.copy(file, exchange.getResponseBody());
      }
    }
  }
}
