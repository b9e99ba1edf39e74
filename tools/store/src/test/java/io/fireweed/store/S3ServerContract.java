package io.fireweed.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.StoreServer;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// What holds for every server of S3 that the manual names, and for the stand-ins of the clouds.
abstract class S3ServerContract extends FaultyStoreContract {
  abstract StoreServer launch() throws IOException;

  OldVersions oldVersions() {
    return new OldVersions.NotKept();
  }

  @Override
  String start() throws IOException {
    server = launch();
    return server.location("place");
  }

  @Test
  void whatBecomesOfOldVersionsIsFoundOut() throws IOException {
    store.put("versions/a", ONE);
    assertThat(Stores.examineVersions(store)).isEqualTo(oldVersions());
  }

  @Test
  void theLastOfTwoCommandsDecidesWhatAnObjectHolds() throws IOException {
    for (Bytes content : List.of(ONE, TWO)) {
      try (ObjectStore own = Stores.open(store.location(), environment)) {
        own.put("commands/head", content);
      }
    }
    assertThat(read(store, "commands/head")).isEqualTo(TWO);
  }

  @Test
  void aLongListGoesOnAfterItsFirstPageOrJumps() throws Exception {
    List<String> names = IntStream.range(1000, 2008).mapToObj(i -> "long/" + i).toList();
    atOnce(
        4,
        thread -> {
          for (int i = thread; i < names.size(); i += 4) {
            store.put(names.get(i), Bytes.EMPTY);
          }
          return thread;
        });
    assertThat(store.list("long/")).map(ObjectStore.Entry::name).isEqualTo(names);
    assertThat(
            store.list(
                "long/", (_, file) -> Optional.of("2005~").filter(end -> file.compareTo(end) < 0)))
        .map(ObjectStore.Entry::name)
        .containsExactly("long/2006", "long/2007");
  }

  @Test
  void aMissingBucketIsNotListedAsEmpty() throws IOException {
    try (ObjectStore missing =
        Stores.open(store.location().replace(StoreServer.BUCKET, "other"), environment)) {
      assertThatThrownBy(() -> missing.list("")).isInstanceOf(RefusedException.class);
    }
  }
}
