package io.fireweed.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("formats")
class ReadAheadInputTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 1 << 18, 1 << 20, 3_000_001})
  void everyByteArrivesInOrder(int size) throws IOException {
    byte[] bytes = new byte[size];
    new Random(size).nextBytes(bytes);

    try (InputStream in = new ReadAheadInput(new ByteArrayInputStream(bytes))) {
      assertThat(in.readAllBytes()).isEqualTo(bytes);
      assertThat(in.read()).isEqualTo(-1);
    }
  }

  @Test
  void aFailureIsNeverTakenForTheEnd() throws IOException {
    InputStream closed = InputStream.nullInputStream();
    closed.close();

    try (InputStream in =
        new ReadAheadInput(
            new SequenceInputStream(new ByteArrayInputStream(new byte[2_000_000]), closed))) {
      assertThatThrownBy(in::readAllBytes).isInstanceOf(IOException.class);
      assertThatThrownBy(in::read).isInstanceOf(IOException.class);
    }
  }
}
