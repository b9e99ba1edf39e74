package io.fireweed.undo.putback;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.cipher.Decryption;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A put-back has turned the size 2 into 1, and the object has changed since.
@Tag("undo")
class ReversalTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "deployments | 1 | 'uid':'a' | OVERWRITE",
        "example.org/widgets | 1 | 'uid':'a' | OVERWRITE",
        "deployments | 2 | 'uid':'a' | SAME",
        "deployments | 3 | 'uid':'a' | CHANGED",
        "deployments | 1 | 'uid':'b' | CHANGED",
        "deployments | 1 | 'uid':'a','labels':{'new':'yes'} | CHANGED",
        "deployments | 1 | 'uid':'a','deletionTimestamp':'2026-01-01T00:00:00Z' | CHANGED",
        "jobs | 1 | 'uid':'a' | CHANGED",
        "persistentvolumeclaims | 1 | 'uid':'a' | CHANGED"
      })
  void onlyTheWorkOfControllersIsReplaced(
      String resource, int size, String metadata, Verdict verdict) {
    Bytes key = Bytes.ofUtf8("/registry/" + resource + "/shop/web");
    Wish wish =
        Wish.plain(
            key, Optional.of(new Wish.Content(object("'uid':'a'", 2, 0), 0)), Wish.Condition.ANY);
    KeyValue now = new KeyValue(key, 1, 9, 4, object(metadata, size, 7), 0);

    assertThat(
            new Reversal(Decryption.NONE)
                .findRefusal(wish, object("'uid':'a'", 1, 0), Optional.of(now))
                .orElse(Verdict.OVERWRITE))
        .isEqualTo(verdict);
  }

  private static Bytes object(String metadata, int size, int ready) {
    return Bytes.ofUtf8(
        "{'apiVersion':'x/v1','kind':'X','metadata':{%s},'spec':{'size':%d},'status':{'ready':%d}}"
            .formatted(metadata, size, ready)
            .replace('\'', '"'));
  }
}
