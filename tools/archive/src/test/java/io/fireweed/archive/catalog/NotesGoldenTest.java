package io.fireweed.archive.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.object.Tips;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The notes and flags of format 1, which every later release must read. They are never written
/// anew. The bases have a label and no db.
///
/// `a` and `b` saw a split, and `b` has lost its head; that of `c` went with a removed history.
@Tag("backup")
class NotesGoldenTest {
  private final Catalog catalog;

  NotesGoldenTest() throws IOException, URISyntaxException {
    Path fixture = Path.of(getClass().getResource("/repository-1-flags").toURI());
    catalog = Catalog.read(new Repository(Stores.open("file:" + fixture, Map.of()), Keys.NONE), "");
  }

  private Folder of(String machine) {
    return catalog.folders().stream()
        .filter(one -> one.machine().equals(machine))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void theHeadHasItsNotes() {
    Head head = of("a").head().orElseThrow();
    assertThat(head.isSplit()).isTrue();
    assertThat(head.apart()).containsExactly(1L);
    assertThat(head.side()).containsExactlyInAnyOrder(2L, 3L);
    assertThat(head.rivals()).containsExactly("00000000000000ff");
    assertThat(head.findRoster()).contains("0123456789abcdef0123456789abcdef");
    Tips other = Tips.of(Map.of(4L, Bytes.fromHex("24c8ca21"), 5L, Bytes.fromHex("00000000")));
    assertThat(head.tips().contradictAt(4, other)).isFalse();
    assertThat(head.tips().contradictAt(5, other)).isTrue();
  }

  @Test
  void theFlagsTellWhatBecameOfAHead() {
    assertThat(catalog.headless())
        .containsExactly(Map.entry(of("b").path(), Catalog.LostHead.TOLD_OF_SPLIT));
    assertThat(of("c").head()).isEmpty();
  }

  @Test
  void anExpiryThatSparedTheEvidenceExcusesNothing() throws IOException {
    assertThat(CommonRevision.of(catalog, of("a").without(name -> name.to() == 3), of("c")).gaps())
        .isEmpty();
    assertThat(new ClusterGenerations(catalog).current()).hasSize(1);
  }
}
