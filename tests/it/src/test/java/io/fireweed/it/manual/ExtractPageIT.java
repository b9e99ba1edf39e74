package io.fireweed.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.it.Page;
import io.fireweed.it.RecordedRepository;
import io.fireweed.it.serve.Serving;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The page of `extract` and `serve`.
@Tag("manual")
@Tag("release")
class ExtractPageIT {
  private static final Page PAGE = Page.ofAll("docs/restore/export.md", "docs/restore/browse.md");

  @TempDir Path folder;

  @BeforeEach
  void makeFiles() throws IOException {
    Samples.memberAndBackup(folder);
    RecordedRepository.unpackIn(folder);
  }

  @Test
  void snapshotsAreWritten() throws Exception {
    try (Operator operator = new Operator(folder)) {
      assertThat(operator.follow(PAGE, "Write a snapshot"))
          .contains("moved up to", "3 keys", "1 key,");
      operator.follow(PAGE, "Restore it with etcdutl");
      assertThat(folder.resolve("restored.etcd/member/snap/db")).isRegularFile();
    }
  }

  @Test
  void aPointIsServedAndAsked() throws Exception {
    String[] words =
        PAGE.steps().stream()
            .filter(step -> step.heading().equals("Serve a point"))
            .map(step -> step.command().replaceFirst("^fireweed serve ", "").split(" ", -1))
            .findFirst()
            .orElseThrow();
    try (Operator operator = new Operator(folder);
        Serving served = Serving.start(folder, words)) {
      assertThat(served.process().log()).contains("read only");
      assertThat(operator.follow(PAGE, "Query it with etcdctl")).contains("k1", "Snapshot saved");
    }
  }

  @Test
  void aMomentOfARepositoryIsServedWithTheKeysThatLsShows() throws Exception {
    try (Operator operator = new Operator(folder);
        Serving served = Serving.start(folder, "backups@latest", "-w", "json")) {
      assertThat(served.process().log()).contains("\"point\":{\"history\":");
      String asked = "etcdctl --endpoints " + served.endpoint() + " get --prefix '' --keys-only";
      assertThat(operator.type(asked + " | grep ."))
          .isEqualTo(operator.type("fireweed ls backups@latest | sed '1d; s/.* //'"));
    }
  }
}
