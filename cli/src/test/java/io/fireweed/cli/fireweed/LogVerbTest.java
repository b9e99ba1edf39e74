package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.testkit.played.PlayedCluster;
import io.fireweed.testkit.played.PlayedMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `fireweed log` of a repository, and of objects by their names.
@Tag("undo")
class LogVerbTest {
  private static final String WEB = "/registry/deployments/shop/web";

  @TempDir Path folder;
  private final PlayedCluster etcd = new PlayedCluster();
  private BackedUp repo;
  private PlayedMachine agent;

  @BeforeEach
  void beginAtRevision3() throws IOException {
    repo = new BackedUp(folder.resolve("repo"));
    etcd.put("k", "one");
    etcd.object(WEB);
    agent = new PlayedMachine(repo.root, "a", PlayedMachine.Kind.AGENT, etcd.compact());
  }

  @Test
  void itReachesAcrossBasesAndHolesWithTimes() throws IOException {
    etcd.pass(Duration.ofHours(1)).put("k", "two");
    etcd.pass(Duration.ofHours(1)).delete("k");
    agent.save();
    etcd.put("k", "lost");
    etcd.put("k", "kept");
    etcd.pass(Duration.ofHours(1)).compact();
    agent.baseAfterHole();
    etcd.pass(Duration.ofHours(1)).put("k", "ticked");
    agent.tick();
    FireweedRun run = repo.run("log", "latest", "k").requireExit(3);
    assertThat(run.lines())
        .containsExactly(
            "TIME                       REVISION EVENT    VERSION            LEASE  VALUE",
            "<=2026-12-01T00:00:00Z          2/0 put            1                0  one",
            "2026-12-01T01:00:00Z            4/0 put            2                0  two",
            "2026-12-01T02:00:00Z            5/0 delete",
            "<=2026-12-01T03:00:00Z          7/0 put            2                0  kept",
            "2026-12-01T04:00:00Z            8/0 put            3                0  ticked");
    assertThat(run.err()).contains("missing: the changes of the revisions 6 to 7");
    assertThat(repo.run("log", "rev:4", "k").requireExit(0).lines()).hasSize(3);
    assertThat(repo.run("log", "latest", "k", "--since=rev:7", "-w", "json").requireExit(0).lines())
        .map(line -> BackedUp.field(line, "value") + " " + BackedUp.field(line, "time_exact"))
        .containsExactly("kept false", "ticked true");
    repo.run("log", "latest", "never").requireExit(3);
    repo.run("log", "latest", "never", "--since=rev:7").requireExit(5);
  }

  @Test
  void aDeletedObjectIsFoundByItsNameAndShowsWhatChanged() throws IOException {
    etcd.mark(WEB);
    etcd.delete(WEB);
    etcd.object("/registry/deployments/other/web");
    agent.save();
    Path file = folder.resolve("point.db");
    agent.base();
    BackedUp.shell("zstd -dc '%s' >'%s'".formatted(repo.files("base-").getLast(), file));
    for (Object point : List.of(repo.root + "@latest", file)) {
      assertThat(FireweedRun.of("log", point, "deploy/web", "-n", "shop").requireExit(0).out())
          .contains("metadata.deletionTimestamp", "5/0 delete");
      assertThat(
              FireweedRun.of("log", point, "--name=web", "-n", "shop", "-w", "json").lines().get(1))
          .contains("\"object\":{", "\"fields\":[{\"path\":\"metadata.deletionTimestamp\"");
      assertThat(FireweedRun.of("log", point, "deploy/web").requireExit(2).err())
          .contains(WEB, "/other/web");
    }
    FireweedRun.of("log", file, "k", "--since=1h").requireExit(2);
  }

  @Test
  void aKeyOfThatNameComesBeforeAnObject() throws IOException {
    etcd.put("deployment/web", "plain");
    agent.save();
    assertThat(repo.run("log", "latest", "deployment/web").requireExit(0).lines())
        .hasSize(2)
        .last()
        .asString()
        .endsWith("plain");
  }
}
