package io.fireweed.format.pem;

import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/// The hosts that a certificate is for: its subject alternative names.
public final class CertificateNames {
  private static final int DNS = 2;
  private static final int IP = 7;

  private CertificateNames() {}

  /// {@return the names, a star as their first label included}
  public static List<String> dnsNames(X509Certificate certificate) {
    return names(certificate, DNS);
  }

  /// {@return the addresses, as the JDK writes them}
  public static List<String> addresses(X509Certificate certificate) {
    return names(certificate, IP);
  }

  /// {@return whether a certificate is for a name or an address}
  public static boolean isFor(X509Certificate certificate, String hostname) {
    String wanted = hostname.toLowerCase(Locale.ROOT);
    return addresses(certificate).stream().anyMatch(wanted::equalsIgnoreCase)
        || dnsNames(certificate).stream().anyMatch(name -> matches(name, wanted));
  }

  /// @throws CertificateException in Go's words, if a server's certificate is not for `host`
  public static void require(X509Certificate certificate, String host) throws CertificateException {
    if (isFor(certificate, host)) {
      return;
    }
    List<String> names = dnsNames(certificate);
    throw new CertificateException(
        names.isEmpty()
            ? "x509: certificate is not valid for any names, but wanted to match " + host
            : "x509: certificate is valid for " + String.join(", ", names) + ", not " + host);
  }

  /// {@return whether a name in a certificate, which may begin with a star, stands for a host,
  /// which may end with the dot of a name that is complete}
  public static boolean matches(String name, String hostname) {
    String wanted = hostname.toLowerCase(Locale.ROOT);
    if (wanted.endsWith(".")) {
      wanted = wanted.substring(0, wanted.length() - 1);
    }
    String pattern = name.toLowerCase(Locale.ROOT);
    return pattern.equals(wanted) || matchesWildcard(pattern, wanted);
  }

  /// A star stands for one whole leftmost label.
  private static boolean matchesWildcard(String pattern, String hostname) {
    int dot = hostname.indexOf('.');
    return pattern.startsWith("*.")
        && dot > 0
        && hostname.substring(dot).equals(pattern.substring(1));
  }

  private static List<String> names(X509Certificate certificate, int kind) {
    Collection<List<?>> all;
    try {
      all = certificate.getSubjectAlternativeNames();
    } catch (CertificateParsingException e) {
      return List.of();
    }
    if (all == null) {
      return List.of();
    }
    return all.stream()
        .filter(name -> name.get(0).equals(kind))
        .map(name -> String.valueOf(name.get(1)))
        .toList();
  }
}
