package io.fireweed.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.KeyMentions;
import io.fireweed.archive.object.Keys;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("backup")
class KitKeysTest {
  private final String link = Keys.newLinkKey();
  private final Keys.Pair old = Keys.newPair();
  private final Keys.Pair next = Keys.newPair();

  /// Every later release must read these lines.
  @Test
  void theKeysThatOlderBackupsNeedAreReadAndAreNoRecipients() {
    String recorded =
        """
        #   retired-chh86dhugqrxv03s
        # Some older backups need secret keys that it lacks. Keep one for each of these lines:
        #   needed-chh86dhugqrxv03s or needed-ta4s6sm4kqlrrm36
        #   needed-lxztul34mqfhdvuc
        """;

    KitKeys kit = KitKeys.in(kitFor(next) + recorded);

    assertThat(kit.needed())
        .containsExactly(
            List.of("chh86dhugqrxv03s", "ta4s6sm4kqlrrm36"), List.of("lxztul34mqfhdvuc"));
    assertThat(kit.writing().orElseThrow().recipients()).containsExactly(next.recipient());
  }

  @Test
  void aKeyFileThatIsAppendedToAKitAddsNoRecipient() {
    String appended = "# public key: " + old.recipient() + "\n" + old.identity() + "\n";

    KitKeys kit = KitKeys.in(kitFor(next) + appended);

    assertThat(kit.writing().orElseThrow().recipients()).containsExactly(next.recipient());
    assertThat(kit.identities()).containsExactly(next.identity(), old.identity());
  }

  @Test
  void aKitThatAnotherReplacesGivesNoKeysInEitherOrder() {
    List<KitKeys> kits =
        List.of(
            KitKeys.in(kitFor(old)),
            KitKeys.in(kitFor(next) + KeyMentions.retired(old.recipient())));

    for (List<KitKeys> order : List.of(kits, kits.reversed())) {
      assertThat(KitKeys.findNewest(order).orElseThrow().recipients())
          .containsExactly(next.recipient());
    }
  }

  @Test
  void norDoesItIfBothAreInOneFile() {
    KitKeys both =
        KitKeys.in(kitFor(next) + KeyMentions.retired(old.recipient()) + "\n" + kitFor(old));

    assertThat(KitKeys.findNewest(List.of(both)).orElseThrow().recipients())
        .containsExactly(next.recipient());
  }

  private String kitFor(Keys.Pair pair) {
    return new WritingKeys(List.of(pair.recipient()), link).yaml() + pair.identity() + "\n";
  }
}
