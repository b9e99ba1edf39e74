package io.fireweed.kubernetes.cipher;

import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Optional;
import org.bouncycastle.crypto.engines.XSalsa20Engine;
import org.bouncycastle.crypto.macs.Poly1305;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.crypto.params.ParametersWithIV;

/// NaCl's secret box, which the JDK lacks.
///
/// | offset | size | meaning |
/// |---|---|---|
/// | 0 | 24 | the nonce of XSalsa20 |
/// | 24 | 16 | Poly1305 of the ciphertext, keyed by the first 32 bytes of the stream |
/// | 40 | the rest | the ciphertext, under the remainder of the stream |
///
/// Source: NaCl's `crypto_secretbox`, as kube-apiserver 1.34 stores it.
final class SecretBox {
  private static final int KEY_BYTES = 32;
  private static final int NONCE_BYTES = 24;
  private static final int TAG_BYTES = 16;
  private static final int TEXT_OFFSET = NONCE_BYTES + TAG_BYTES;

  private SecretBox() {}

  /// {@return the content; nothing if the key is wrong or the box is damaged}
  static Optional<byte[]> open(byte[] box, byte[] key) {
    if (box.length < TEXT_OFFSET) {
      return Optional.empty();
    }
    XSalsa20Engine stream = new XSalsa20Engine();
    stream.init(false, new ParametersWithIV(new KeyParameter(key), box, 0, NONCE_BYTES));
    byte[] tagKey = new byte[KEY_BYTES];
    stream.processBytes(tagKey, 0, KEY_BYTES, tagKey, 0);
    byte[] plain = new byte[box.length - TEXT_OFFSET];
    Poly1305 mac = new Poly1305();
    mac.init(new KeyParameter(tagKey));
    mac.update(box, TEXT_OFFSET, plain.length);
    byte[] tag = new byte[TAG_BYTES];
    mac.doFinal(tag, 0);
    if (!MessageDigest.isEqual(tag, Arrays.copyOfRange(box, NONCE_BYTES, TEXT_OFFSET))) {
      return Optional.empty();
    }
    stream.processBytes(box, TEXT_OFFSET, plain.length, plain, 0);
    return Optional.of(plain);
  }
}
