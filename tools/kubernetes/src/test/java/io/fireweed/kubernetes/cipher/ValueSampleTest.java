package io.fireweed.kubernetes.cipher;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.wire.Bytes;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("undo")
class ValueSampleTest {
  private static EncryptedValue value(String resource, String keyName, int number) {
    return EncryptedValue.find(
            Bytes.ofUtf8("/registry/" + resource + "/shop/" + number),
            Bytes.ofUtf8("k8s:enc:aescbc:v1:" + keyName + ":x"))
        .orElseThrow();
  }

  @Test
  void itHasTheEndsAndAnEvenSpreadOfEachResourceAndKey() {
    ValueSample sample = new ValueSample();
    for (int i = 0; i < 1000; i++) {
      sample.add(value(i == 333 ? "configmaps" : "secrets", i == 777 ? "k2" : "k1", i));
    }

    List<Integer> numbers =
        sample.values().stream()
            .map(value -> Integer.valueOf(value.findName().orElseThrow().name()))
            .sorted()
            .toList();
    assertThat(numbers).contains(0, 333, 777, 999).hasSizeLessThan(20);
    for (int i = 1; i < numbers.size(); i++) {
      assertThat(numbers.get(i) - numbers.get(i - 1)).isLessThan(130);
    }
  }
}
