package io.fireweed.cli.fireweed.agent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.agent.status.ClusterStatus;
import io.fireweed.agent.status.RepositoryFacts;
import io.fireweed.archive.object.DbUsage;
import io.fireweed.archive.object.EtcdWarning;
import io.fireweed.archive.object.EtcdWarning.Kind;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.format.fault.Advice;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("restore")
class StatusPrinterTest {
  private static final EtcdWarning NOSPACE =
      new EtcdWarning(Kind.NOSPACE, "full", EtcdWarning.NOSPACE_HINT);
  private static final EtcdWarning QUOTA = new EtcdWarning(Kind.QUOTA, "nearly full", DbUsage.HINT);

  @Test
  void duringNospaceTheRemedyIsPrintedOnce() {
    assertThat(
            hintsOf(
                NOSPACE,
                QUOTA,
                new EtcdWarning(Kind.QUOTA_FORECAST, "growing", Advice.of("delete keys")),
                new EtcdWarning(Kind.MAINTENANCE, "no room", EtcdWarning.NOSPACE_HINT)))
        .isEqualTo(hintsOf(NOSPACE))
        .isNotEmpty();
  }

  @Test
  void aHintKeepsTheLinesThatNoEarlierHintHas() {
    assertThat(
            hintsOf(
                new EtcdWarning(Kind.QUOTA, "nearly full", Advice.of("defragment\n      look")),
                new EtcdWarning(Kind.MAINTENANCE, "waits", Advice.of("look\n      free the disk"))))
        .containsExactly("hint: defragment", "      look", "hint: free the disk");
  }

  @Test
  void withoutADrillItSaysWhereThoseOfACopyAre() {
    assertThat(linesOf())
        .filteredOn(line -> line.startsWith("drill"))
        .singleElement()
        .asString()
        .contains("never drilled", "protected copy", "fireweed status");
  }

  private static List<String> linesOf(EtcdWarning... warnings) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    new StatusPrinter(
            new PrintStream(out, true, UTF_8), WriteOut.TABLE, InstantSource.fixed(Instant.EPOCH))
        .print(
            RepositoryFacts.nothing("prod", "file:/b").withFindings(List.of(warnings), List.of()),
            List.of(),
            ClusterStatus.Source.AGENT,
            Advice::text);
    return out.toString(UTF_8).lines().toList();
  }

  private static List<String> hintsOf(EtcdWarning... warnings) {
    List<String> lines = linesOf(warnings);
    assertThat(lines).filteredOn(line -> line.startsWith("warning")).hasSize(warnings.length);
    return lines.stream().filter(line -> line.matches("(hint:| ) .*")).toList();
  }
}
