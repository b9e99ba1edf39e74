package io.fireweed.cli.etcdutl;

import io.fireweed.cli.command.Invocation;
import io.fireweed.format.text.Json;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/// The lines that upstream's `etcdutl` logs on standard error.
final class InfoLog {
  private InfoLog() {}

  static void print(Invocation call, String what, Json fields) {
    String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
    call.terminal().err().println(now + "\tinfo\t" + what + "\t" + fields);
  }
}
