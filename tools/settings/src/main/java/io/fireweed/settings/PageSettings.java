package io.fireweed.settings;

import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.HumanText;
import io.fireweed.net.PortUrl;
import io.fireweed.net.tls.TlsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.IDN;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The page that an agent serves.
///
/// @param tls its certificate and key; needed for any address but loopback
/// @param hosts further names that browsers may call it by
/// @param tokenFile nothing for a new token at each start
public record PageSettings(
    PortUrl listen,
    Optional<TlsFiles.Identity> tls,
    List<String> hosts,
    Optional<Path> tokenFile,
    boolean showsSecrets) {
  public static final int USUAL_PORT = 9480;

  /// What [#findHost] accepts, for messages.
  public static final String HOST_FORMS =
      "a host name such as ops.example.org, *.example.org or an IP address";

  private static final Pattern ADDRESS =
      Pattern.compile("(?i)(?:https?://)?(?:(?:\\[([0-9a-f:.]+)]|([a-z0-9._-]*)):)?(\\d{1,5})/?");
  private static final Pattern HOST =
      Pattern.compile(
          "(?:https?://)?(?:\\[([0-9a-f:.]+)]|((?:\\*\\.)?[\\p{L}\\p{N}_][\\p{L}\\p{N}_.-]*?)\\.?)(?::\\d{1,5})?/?");
  private static final int MAX_TOKEN_BYTES = 4096;

  public PageSettings {
    hosts = List.copyOf(hosts);
  }

  /// {@return the address that a text names} A port alone is one of this machine only; `:9479` is
  /// that of every address, as in Go.
  public static Optional<PortUrl> findAddress(String text) {
    Matcher address = ADDRESS.matcher(text.strip());
    if (!address.matches()
        || Integer.parseInt(address.group(3)) > PortUrl.LARGEST_PORT
        || (address.group(1) != null && findLiteral(address.group(1)).isEmpty())) {
      return Optional.empty();
    }
    return Optional.of(
        new PortUrl(
            text.strip().matches("(?i)https:.*") ? PortUrl.Scheme.HTTPS : PortUrl.Scheme.HTTP,
            Stream.of(address.group(1), address.group(2))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse("127.0.0.1"),
            Integer.parseInt(address.group(3))));
  }

  /// {@return the host in a name, address or URL, in the one spelling by which hosts are compared}
  ///
  /// That is in lower case and ASCII, without port, brackets or a final dot.
  public static Optional<String> findHost(String text) {
    String typed = text.strip().toLowerCase(Locale.ROOT);
    Matcher host = HOST.matcher(typed);
    boolean matches = host.matches();
    if (!matches || host.group(1) != null) {
      return findLiteral(matches ? host.group(1) : typed).map(InetAddress::getHostAddress);
    }
    try {
      return Optional.of(IDN.toASCII(host.group(2))).filter(name -> !name.matches("[0-9]+"));
    } catch (IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }

  public static boolean isLoopback(String host) {
    return host.equalsIgnoreCase("localhost")
        || findLiteral(host).filter(InetAddress::isLoopbackAddress).isPresent();
  }

  private static Optional<InetAddress> findLiteral(String text) {
    try {
      return Optional.of(InetAddress.ofLiteral(text));
    } catch (IllegalArgumentException other) {
      return Optional.empty();
    }
  }

  /// {@return the token in a file}
  ///
  /// @throws RefusedException if it could be guessed, or does not fit into a cookie
  public static String readToken(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      String token = HumanText.decode(in.readNBytes(MAX_TOKEN_BYTES), file.toString()).strip();
      if (!token.matches("[A-Za-z0-9._~-]{16,256}")) {
        throw new RefusedException(
            file + " must hold one word of 16 to 256 letters, digits, '.', '_', '~' or '-'",
            "make one: openssl rand -hex 16");
      }
      return token;
    }
  }
}
