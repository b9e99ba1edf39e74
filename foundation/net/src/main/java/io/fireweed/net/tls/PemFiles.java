package io.fireweed.net.tls;

import io.fireweed.format.pem.Pem;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Certificates, keys and lists of revoked certificates in files, as [Pem] reads them.
public final class PemFiles {
  /// More than any chain, key or list of revoked certificates needs.
  private static final int LIMIT_BYTES = 64 << 20;

  private PemFiles() {}

  /// {@return the certificates in a file, at least one}
  public static List<X509Certificate> certificates(Path file)
      throws IOException, GeneralSecurityException {
    return read(file, Pem::certificates);
  }

  /// {@return the certificate of a key, and then those that vouch for it as far as the file has
  /// them}
  public static List<X509Certificate> chain(Path file, PrivateKey key)
      throws IOException, GeneralSecurityException {
    return read(file, pem -> pem.chain(key));
  }

  /// {@return the first private key in a file}
  public static PrivateKey privateKey(Path file) throws IOException, GeneralSecurityException {
    return read(file, Pem::privateKey);
  }

  /// {@return the serial numbers on the lists of revoked certificates in a file}
  public static Set<BigInteger> revokedSerials(Path file)
      throws IOException, GeneralSecurityException {
    Set<BigInteger> serials = new HashSet<>();
    for (X509CRL list : read(file, Pem::revocations)) {
      if (list.getRevokedCertificates() != null) {
        for (X509CRLEntry entry : list.getRevokedCertificates()) {
          serials.add(entry.getSerialNumber());
        }
      }
    }
    return serials;
  }

  /// {@return what Go says of a file that was not read: `open ca.pem: no such file or directory`}
  public static String inGosWords(IOException failure) {
    return switch (failure) {
      case NoSuchFileException e -> "open " + e.getFile() + ": no such file or directory";
      case FileSystemException e -> "open " + e.getFile() + ": " + e.getMessage();
      case Unreadable e -> "open " + e.file + ": " + e.getMessage();
      default -> String.valueOf(failure.getMessage());
    };
  }

  /// A failure of which the JDK does not say whose it is: a directory in the file's place.
  private static final class Unreadable extends IOException {
    private static final long serialVersionUID = 1L;
    private final String file;

    Unreadable(Path file, IOException cause) {
      super(cause.getMessage(), cause);
      this.file = file.toString();
    }
  }

  private interface Part<T> {
    T of(Pem pem) throws GeneralSecurityException;
  }

  private static <T> T read(Path file, Part<T> part) throws IOException, GeneralSecurityException {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(LIMIT_BYTES + 1);
    } catch (FileSystemException named) {
      throw named;
    } catch (IOException e) {
      throw new Unreadable(file, e);
    }
    if (bytes.length > LIMIT_BYTES) {
      throw new IOException(file + " is larger than the limit of " + LIMIT_BYTES + " bytes");
    }
    try {
      return part.of(Pem.parse(bytes));
    } catch (GeneralSecurityException e) {
      throw new GeneralSecurityException(file + ": " + e.getMessage(), e);
    }
  }
}
