package io.fireweed.archive.tick;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.object.SmallObject;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// One segment has replaced thousands of ticks, as with a long `backup.every` or heavy writes.
@Tag("backup")
class OwnTicksTest {
  private static final String HISTORY = "history";
  private static final int TICKS = 3000;

  private final Names store = new Names();
  private final OwnTicks ticks = new OwnTicks(new Repository(store, Keys.NONE), "prod/m1/");

  @BeforeEach
  void replaceManyTicks() throws IOException {
    ticks.beginEmpty(HISTORY);
    for (int revision = 1; revision <= TICKS; revision++) {
      putTick(revision);
    }
    ticks.cover(HISTORY, name(ObjectKind.SEGMENT, 0, TICKS));
    assertThat(sweep()).isFalse();
  }

  @Test
  void ticksThatOnlyWaitForTheNextSweepStopNoNewOnes() throws IOException {
    putTick(TICKS + 1);

    assertThat(sweep()).isFalse();
    assertThat(store.names).hasSize(1);
  }

  @Test
  void ticksThatCannotBeDeletedStopNewOnesUntilTheyAreGone() throws IOException {
    store.mayDelete = false;
    assertThatIOException().isThrownBy(this::sweep);
    assertThatThrownBy(() -> putTick(TICKS + 1))
        .hasMessageContainingAll("cannot delete 3000", "access denied");

    store.mayDelete = true;
    assertThat(sweep()).isTrue();
    putTick(TICKS + 1);
    assertThat(store.names).hasSize(1);
  }

  private boolean sweep() throws IOException {
    return ticks.sweep(OwnTicks.Haste.AT_THE_NEXT_SWEEP);
  }

  private void putTick(long revision) throws IOException {
    ticks.put(HISTORY, new SmallObject(name(ObjectKind.TICK, revision - 1, revision), Bytes.EMPTY));
  }

  private static ObjectName name(ObjectKind kind, long from, long to) {
    return ObjectName.parse(ObjectName.prefix(kind, from, to) + "1-0-a-" + "0".repeat(32) + ".zst")
        .orElseThrow();
  }

  /// A store that keeps only the names of its objects.
  private static final class Names implements ObjectStore {
    private final Set<String> names = new HashSet<>();
    private boolean mayDelete = true;

    @Override
    public String location() {
      return "names";
    }

    @Override
    public List<Entry> list(String folder) {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean exists(String name) {
      return names.contains(name);
    }

    @Override
    public InputStream open(String name) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void put(String name, Path file) {
      names.add(name);
    }

    @Override
    public void put(String name, Bytes content) {
      names.add(name);
    }

    @Override
    public boolean putIfAbsent(String name, Bytes content) {
      return names.add(name);
    }

    @Override
    public void delete(String name) throws IOException {
      if (!mayDelete) {
        throw new IOException("access denied");
      }
      names.remove(name);
    }

    @Override
    public void close() {}
  }
}
