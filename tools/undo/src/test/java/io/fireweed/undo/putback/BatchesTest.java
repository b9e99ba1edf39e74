package io.fireweed.undo.putback;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.wire.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("undo")
class BatchesTest {
  @Test
  void aTransactionHasAtMost128KeysAndAMebibyte() {
    assertThat(Batches.transactionsOf(wishes(128, value(10)))).hasSize(1);
    assertThat(Batches.transactionsOf(wishes(129, value(10))))
        .extracting(List::size)
        .containsExactly(128, 1);
    assertThat(Batches.transactionsOf(wishes(3, value(400_000))))
        .extracting(List::size)
        .containsExactly(2, 1);
  }

  @Test
  void aBatchFillsSeveralTransactions() {
    assertThat(sizesToRead(wishes(1_025, value(10)))).containsExactly(1_024, 1);
  }

  private static List<Integer> sizesToRead(List<Wish> wishes) {
    List<Integer> sizes = new ArrayList<>();
    new Batches(batch -> sizes.add(batch.size())).finish(wishes, _ -> true);
    return sizes;
  }

  private static Optional<Wish.Content> value(int sizeBytes) {
    return Optional.of(new Wish.Content(Bytes.of(new byte[sizeBytes]), 0));
  }

  private static List<Wish> wishes(int count, Optional<Wish.Content> target) {
    return IntStream.range(0, count)
        .mapToObj(i -> Wish.plain(Bytes.ofUtf8("k" + i), target, Wish.Condition.ANY))
        .toList();
  }
}
