package io.fireweed.archive.object;

import com.exceptionfactory.jagged.DecryptingChannelFactory;
import com.exceptionfactory.jagged.UnsupportedRecipientStanzaException;
import com.exceptionfactory.jagged.framework.armor.ArmoredDecryptingChannelFactory;
import com.exceptionfactory.jagged.framework.stream.StandardDecryptingChannelFactory;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;

/// A file outside the repository that is encrypted with age, in its binary or its armored form.
public final class AgeFile {
  private static final String BINARY = "age-encryption.org/";
  private static final String ARMORED = "-----BEGIN AGE ENCRYPTED FILE-----";

  private AgeFile() {}

  /// {@return whether a file with these first bytes is encrypted with age}
  public static boolean begins(byte[] head) {
    String text = new String(head, StandardCharsets.ISO_8859_1);
    return text.startsWith(BINARY) || text.startsWith(ARMORED);
  }

  /// {@return the content} Reading it throws a [CorruptException] if the file is damaged.
  ///
  /// @param where names the file in messages
  /// @throws RefusedException if the keys cannot decrypt it
  public static InputStream decrypt(BufferedInputStream stored, Keys keys, String where)
      throws IOException {
    if (!keys.hasIdentity()) {
      throw new RefusedException(
          Code.KEYS_NEEDED,
          where + " is encrypted with age, and " + keys.missingIdentity(),
          "name the age identity of a recipient: --identity FILE");
    }
    stored.mark(1);
    DecryptingChannelFactory factory =
        stored.read() == ARMORED.charAt(0)
            ? new ArmoredDecryptingChannelFactory()
            : new StandardDecryptingChannelFactory();
    stored.reset();
    InputStream plain;
    try {
      plain =
          Channels.newInputStream(
              factory.newDecryptingChannel(new FillingChannel(stored), keys.identities()));
    } catch (UnsupportedRecipientStanzaException otherKey) {
      throw new RefusedException(
          Code.KEYS_NEEDED,
          where + ": the given secret key cannot decrypt this file",
          "name the age identity of one of its recipients; --identity can be repeated");
    } catch (GeneralSecurityException | IOException | RuntimeException failure) {
      throw translated(failure, where);
    }
    return new FilterInputStream(plain) {
      @Override
      public int read(byte[] target, int from, int count) {
        try {
          return in.read(target, from, count);
        } catch (IOException | RuntimeException failure) {
          throw translated(failure, where);
        }
      }
    };
  }

  /// {@return a stream that encrypts to the recipients of some keys} Closing it ends the file.
  public static OutputStream encrypt(OutputStream stored, Keys keys) throws IOException {
    return Envelope.encrypting(stored, keys);
  }

  private static Fault translated(Exception failure, String where) {
    return failure instanceof Fault fault
        ? fault
        : new CorruptException(where + ": this age file is truncated or damaged", failure);
  }

  /// A read fills its buffer, as the age library expects.
  private record FillingChannel(InputStream source) implements ReadableByteChannel {
    @Override
    public int read(ByteBuffer target) throws IOException {
      int wanted = target.remaining();
      byte[] piece = source.readNBytes(wanted);
      target.put(piece);
      return piece.length == 0 && wanted > 0 ? -1 : piece.length;
    }

    @Override
    public boolean isOpen() {
      return true;
    }

    @Override
    public void close() {}
  }
}
