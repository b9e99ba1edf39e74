package io.fireweed.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.client.ClientOptions;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.fault.Code;
import io.fireweed.it.cluster.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Nothing is saved through a gRPC proxy, which tells its own members and may hide keys.
@Tag("backup")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class ThroughProxyIT {
  @TempDir Path folder;
  private final List<LoggedProcess> proxies = new ArrayList<>();

  @AfterEach
  void end() {
    proxies.forEach(LoggedProcess::close);
  }

  static List<Kind> kinds() {
    return TestTier.isPastGate() ? Kind.releasesAndOurs() : List.of(Kind.GO_FROM_3_5);
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void proxyThatListsItselfIsRefusedUnlessAMemberIsNamedToo(Kind kind) throws IOException {
    try (Site site = new Site(folder, Kind.GO_FROM_3_5, 1)) {
      String proxy = proxy(kind, site, "--namespace=app/");
      Saver saver = new Saver(folder, List.of(proxy));
      Path file = folder.resolve("one.db");

      for (ProgramRun run :
          List.of(saver.command(), saver.fireweed("save", file.toString(), "--endpoints", proxy))) {
        assertThat(run.exitCode()).as("%s", run).isEqualTo(4);
        assertThat(run.err()).contains(proxy, Code.WRONG_SETTING.tag(), "gRPC proxy", "hint: ");
      }
      assertThat(saver.folders()).isEmpty();
      assertThat(file).doesNotExist();

      saver.client = ClientOptions.of(proxy, site.urls().getFirst());
      requireWholeKeys(site, saver);
    }
  }

  @ParameterizedTest
  @MethodSource(Kind.EACH_RELEASE)
  void proxyThatListsTheMembersIsGoneRound(Kind kind) throws IOException {
    try (Site site = new Site(folder, kind, 1)) {
      String proxy = proxy(kind, site, "--namespace=app/", "--advertise-client-url=");

      requireWholeKeys(site, new Saver(folder, List.of(proxy)));
    }
  }

  @Test
  @Tag("release")
  void namespaceThatAnswersLikeAMemberSavesNoKey() throws IOException {
    try (Site site = new Site(folder, Kind.GO_FROM_3_5, 1)) {
      Saver saver = new Saver(folder, site.urls());
      saver.backup();
      saver.client =
          ClientOptions.of(proxy(Kind.OURS, site, "--namespace=app/", "--advertise-client-url="));
      site.client().put("app/a", "1");

      ProgramRun run = saver.command();

      assertThat(run.exitCode()).as("%s", run).isEqualTo(4);
      assertThat(run.err()).contains("grpcproxy", "hint: name the members");
      assertThat(saver.restore("@latest").exitCode()).isEqualTo(3);
    }
  }

  private static void requireWholeKeys(Site site, Saver saver) throws IOException {
    saver.command().requireSuccess();
    site.client().put("app/a", "1");
    saver.command().requireSuccess();

    assertThat(saver.contents("@latest").pairs()).containsExactly("app/a=1");
    assertThat(saver.metadata().members())
        .map(member -> member.id().value())
        .containsExactly(site.id(0));
  }

  /// {@return the URL of a proxy before the site}
  private String proxy(Kind kind, Site site, String... flags) throws IOException {
    String address = "127.0.0.1:" + FreePorts.one();
    List<String> words =
        new ArrayList<>(
            List.of(
                kind.programs().etcd().toString(),
                "grpc-proxy",
                "start",
                "--listen-addr=" + address,
                "--advertise-client-url=" + address,
                "--data-dir=" + folder.resolve("proxy"),
                "--endpoints=" + site.member(0).place().clientAddress()));
    words.addAll(List.of(flags));
    Path log = Files.createTempFile(folder, "proxy", ".log");
    proxies.add(LoggedProcess.start(words, log));
    proxies.getLast().awaitLog("started gRPC proxy");
    return "http://" + address;
  }
}
