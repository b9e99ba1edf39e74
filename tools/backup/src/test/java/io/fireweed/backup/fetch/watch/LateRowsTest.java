package io.fireweed.backup.fetch.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.rows.Row;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("backup")
class LateRowsTest {
  private final LateRows late = new LateRows(0);

  @Test
  void rowsOfAWatchThatKeepsUpGetTheTimeOfTheirArrival() {
    late.shown(3, nanos(5000));

    assertThat(arrive(5400, 2, 3, 4)).containsExactly("[2, 3, 4] at 5400");
  }

  @Test
  void lateRowsGetTheTimeOfTheFirstReadThatShowedThem() {
    late.shown(3, nanos(1000));
    late.shown(6, nanos(2000));
    late.shown(6, nanos(3000));

    assertThat(arrive(20_000, 2, 3, 3, 4)).containsExactly("[2, 3, 3] at 1000", "[4] at 2000");
    assertThat(arrive(30_000, 5, 6, 7)).containsExactly("[5, 6] at 2000", "[7] at 30000");
  }

  @Test
  void noRowIsDatedBeforeAnEarlierOne() {
    late.shown(9, nanos(1000));

    assertThat(arrive(1900, 2)).containsExactly("[2] at 1900");
    assertThat(arrive(5000, 3)).containsExactly("[3] at 1900");
  }

  private List<String> arrive(long millis, long... revisions) {
    List<Row> rows =
        LongStream.of(revisions)
            .mapToObj(main -> Row.of(RevisionKey.put(new Revision(main, 0)), new byte[1]))
            .toList();
    return late.date(rows, nanos(millis)).stream()
        .map(part ->
            part.rows().stream().map(Row::main).toList()
                + " at "
                + (millis - part.age().toMillis()))
        .toList();
  }

  private static long nanos(long millis) {
    return Duration.ofMillis(millis).toNanos();
  }
}
