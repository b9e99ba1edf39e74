package io.fireweed.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.it.Page;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Types the whole quick start into one shell.
@Tag("manual")
@Tag("release")
class QuickStartIT {
  /// The page starts its agent and member in the background, so a failure must not leave them
  /// running.
  private static final String CLEAN_UP =
      "trap 'for file in agent.pid etcd.pid; do test ! -e $file || kill $(cat $file) || :; done' EXIT\n";

  /// Prints two facts that the page's own commands do not show.
  private static final String AFTERWARDS =
      """
      unset FIREWEED_IDENTITY
      fireweed ls backups@latest >without-kit.txt 2>&1 || grep -o keys-needed without-kit.txt
      test -e agent.pid || test -e etcd.pid || echo both have stopped
      """;

  @Test
  void theAgentsEncryptedBackupsUndoABadChangeAndRecoverTheCluster(@TempDir Path folder) {
    String script = String.join("", Page.of("docs/quickstart.md").listings("sh"));
    String order = "/orders/1\npaid\n";
    String shop = "/shop/coffee\n3.20\n/shop/tea\n4.50\n";
    try (Operator operator = new Operator(folder)) {
      assertThat(
              operator
                  .attempt("export TMPDIR=$PWD\n" + CLEAN_UP + script + AFTERWARDS)
                  .requireSuccess()
                  .out())
          .containsSubsequence(
              ": covered, says this machine's agent",
              "fireweed undo",
              "done: 2 written",
              order + shop,
              "with HashKV",
              order + "/orders/2\npaid\n" + shop,
              "keys-needed",
              "both have stopped");
    }
  }
}
