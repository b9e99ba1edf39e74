package io.fireweed.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.bench.RecoverTable.Row;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("rules")
class ReportTest {
  @Test
  void tableComparesMediansWithUpstreamAndMarksWhatIsMissed() {
    RecoverTable table = new RecoverTable();
    table.add(Row.GUIDE, new Machines.Cost(20, 0, 0));
    table.add(Row.LOST, new Machines.Cost(40, 0, 351_000_000));
    table.add(Row.LOST, new Machines.Cost(10, 0, 0));
    table.add(Row.LOST, new Machines.Cost(14, 0, 0));
    table.add(Row.SAVE, new Machines.Cost(10, 0, 0));
    table.add(Row.PACK, new Machines.Cost(12.8, 0, 0));
    table.add(Row.BACKUP, new Machines.Cost(16, 0, 350_000_000));

    assertThat(table.markdown().lines())
        .contains(
            "| lost disk, a recent base | 14.0 | 10.0–40.0 | **0.70** | 1.0 | 351, missed |",
            "| first backup | 16.0 | 16.0–16.0 | **1.25** | 1.0, missed | 350 |");
  }

  @Test
  void recoveryFromABucketIsComparedWithTheGuideFromABucket() {
    RecoverTable table = new RecoverTable();
    table.add(Row.GUIDE, new Machines.Cost(20, 0, 0));
    table.add(Row.BUCKET_GUIDE, new Machines.Cost(40, 0, 0));
    table.add(Row.BUCKET, new Machines.Cost(20, 0, 0));

    assertThat(table.markdown()).contains("| 20.0 | 20.0–20.0 | **0.50** |");
  }

  @Test
  void cellHasTheMedianAndTheRangeOfItsRounds() {
    RoundTable table = new RoundTable("way", "ms", "MB");
    table.add("agent", 1200, 30);
    table.add("agent", 7.5, 30);
    table.add("agent", 40, 30);

    assertThat(table.markdown().lines()).contains("| agent | 40 (7.5–1,200) | 30 |");
  }

  @Test
  void shaInstructionsAreFoundOnX86AndArm() {
    assertThat(Processor.of(List.of("model name\t: Xeon", "flags\t\t: aes avx2")).describe())
        .isEqualTo("Xeon without SHA instructions");
    assertThat(Processor.of(List.of("flags\t\t: aes sha_ni avx2")).hasSha()).isTrue();
    assertThat(Processor.of(List.of("Features\t: aes sha1 sha2")).hasSha()).isTrue();
  }
}
