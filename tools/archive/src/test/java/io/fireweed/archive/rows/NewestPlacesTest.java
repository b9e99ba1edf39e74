package io.fireweed.archive.rows;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("backup")
class NewestPlacesTest {
  @Test
  void answersAsAMapDoesWhileItGrowsAndAfterItWasCleared() {
    Random random = new Random(1);
    try (NewestPlaces places = new NewestPlaces()) {
      for (int round = 0; round < 2; round++) {
        Map<List<Integer>, Integer> model = new HashMap<>();
        for (int place = 0; place < 10_000; place++) {
          int hash = random.nextInt(-500, 500);
          int crc = random.nextInt(-1, 2);
          assertThat(places.put(hash, crc, place))
              .isEqualTo(Objects.requireNonNullElse(model.put(List.of(hash, crc), place), -1));
        }
        places.clear();
      }
    }
  }
}
