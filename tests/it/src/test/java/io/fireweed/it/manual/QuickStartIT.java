package io.fireweed.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Slow;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Types the whole quick start into one shell.
@Slow
class QuickStartIT {
  /// The page starts its member in the background, so a failure must not leave that running.
  private static final String CLEAN_UP = "trap 'test ! -e etcd.pid || kill $(cat etcd.pid)' EXIT\n";

  @Test
  void aDeletionIsUndoneAndTheClusterIsRecovered(@TempDir Path folder) {
    String script = String.join("", Page.of("docs/quickstart.md").listings("sh"));
    String keys = "/orders/1\npaid\n/shop/coffee\n3.20\n/shop/tea\n4.50\n";
    try (Operator operator = new Operator(folder)) {
      assertThat(
              operator.attempt("export TMPDIR=$PWD\n" + CLEAN_UP + script).requireSuccess().out())
          .containsSubsequence(
              ": covered", "last revision before: 3", "done: 2 written", keys, "with HashKV", keys);
    }
  }
}
