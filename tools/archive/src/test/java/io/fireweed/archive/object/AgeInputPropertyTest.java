package io.fireweed.archive.object;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.SeededRandom;
import io.fireweed.host.MemoryBudget;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares with the library's encryption. No digest of a name helps here to notice damage.
@Tag("backup")
class AgeInputPropertyTest {
  private static final int PLAIN = 64 << 10;
  private static final int SEALED = PLAIN + 16;

  private final Keys.Pair pair = Keys.newPair();
  private final Keys keys =
      Keys.NONE.withRecipient(pair.recipient(), "test").withSecrets(pair.identity(), "test");

  @ParameterizedTest
  @ValueSource(
      ints = {1, 65_300, PLAIN - 1, PLAIN, PLAIN + 1, 4 * PLAIN, 5 * PLAIN, 14 * PLAIN + 7})
  void everyByteArrivesInOrder(int size) throws Exception {
    byte[] plain = new byte[size];
    new Random(size).nextBytes(plain);

    for (int budgetBytes : new int[] {0, 1 << 24}) {
      assertThat(Arrays.equals(decrypt(encrypt(plain), budgetBytes), plain)).isTrue();
    }
  }

  @Test
  void aCutAnAdditionAMovedChunkAndAFlippedBitAreNoticed() {
    SeededRandom.check(
        30,
        random -> {
          int chunkCount = random.nextInt(3, 8);
          byte[] stored = encrypt(new byte[chunkCount * PLAIN]);
          int start = stored.length - chunkCount * SEALED;
          int chunk = start + random.nextInt(chunkCount - 1) * SEALED;
          byte[] damaged = stored.clone();
          switch (random.nextInt(5)) {
            case 0 -> damaged = Arrays.copyOf(stored, chunk);
            case 1 -> damaged = Arrays.copyOf(stored, random.nextInt(start, stored.length));
            case 2 -> damaged = Arrays.copyOf(stored, stored.length + random.nextInt(1, 20));
            case 3 -> {
              System.arraycopy(stored, chunk, damaged, chunk + SEALED, SEALED);
              System.arraycopy(stored, chunk + SEALED, damaged, chunk, SEALED);
            }
            default -> damaged[random.nextInt(start, stored.length)] ^= 1;
          }
          byte[] given = damaged;

          assertThatThrownBy(() -> decrypt(given, random.nextInt(1 << 21)))
              .isInstanceOf(IOException.class)
              .hasMessageStartingWith("encrypted chunk");
        });
  }

  private byte[] encrypt(byte[] plain) throws IOException {
    ByteArrayOutputStream stored = new ByteArrayOutputStream();
    try (OutputStream out = Envelope.encrypting(stored, keys)) {
      out.write(plain);
    }
    return stored.toByteArray();
  }

  private byte[] decrypt(byte[] stored, int budgetBytes) throws Exception {
    MemoryBudget memory = new MemoryBudget(budgetBytes);
    try (AgeInput in = new AgeInput(new ByteArrayInputStream(stored), keys)) {
      ByteArrayOutputStream plain = new ByteArrayOutputStream();
      plain.write(in.read());
      in.useAllCores(memory);
      in.transferTo(plain);
      return plain.toByteArray();
    } finally {
      assertThat(memory.freeBytes()).isEqualTo(budgetBytes);
    }
  }
}
