package io.fireweed.server.config;

import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.peers.UrlParts;
import io.fireweed.net.PortUrl;
import io.fireweed.net.PortUrl.Scheme;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/// URLs as etcd reads them, in its settings and in what members tell each other.
public final class UrlText {
  private UrlText() {}

  /// {@return the addresses of a comma-separated list, in the order of their text}
  ///
  /// @throws BadSettingException in the words of etcd, if one is not such an address
  public static List<PortUrl> list(String text) {
    List<PortUrl> urls = new ArrayList<>();
    for (String part : ListText.parts(text)) {
      urls.add(parse(part));
    }
    Collections.sort(urls);
    return List.copyOf(urls);
  }

  /// {@return one address}
  ///
  /// @throws BadSettingException in the words of etcd, if it is not one
  public static PortUrl parse(String text) {
    int colon = text.indexOf(':');
    String name = colon < 0 ? "" : text.substring(0, colon).toLowerCase(Locale.ROOT);
    Scheme scheme =
        switch (name) {
          case "http" -> Scheme.HTTP;
          case "https" -> Scheme.HTTPS;
          case "unix" -> Scheme.UNIX;
          case "unixs" -> Scheme.UNIXS;
          default -> throw badScheme(text, colon);
        };
    String rest = text.substring(colon + 1);
    if (scheme.local()) {
      return new PortUrl(scheme, rest.startsWith("//") ? rest.substring(2) : rest, 0);
    }
    return inet(scheme, text);
  }

  private static BadSettingException badScheme(String text, int colon) {
    if (colon == 0) {
      return new BadSettingException("parse \"" + text + "\": missing protocol scheme");
    }
    if (colon > 0 && Character.isDigit(text.charAt(0))) {
      return new BadSettingException(
          "parse \"" + text + "\": first path segment in URL cannot contain colon");
    }
    return new BadSettingException("URL scheme must be http, https, unix, or unixs: " + text);
  }

  private static PortUrl inet(Scheme scheme, String text) {
    UrlParts parts;
    try {
      parts = UrlParts.of(text);
    } catch (RefusedException e) {
      throw new BadSettingException(String.valueOf(e.getMessage()));
    }
    String host = parts.hostName();
    boolean hasPort = host.length() < parts.host().length();
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    } else if (host.indexOf(':') >= 0) {
      hasPort = false;
    }
    if (!hasPort) {
      throw new BadSettingException("URL address does not have the form \"host:port\": " + text);
    }
    int port = port(parts.port());
    if (!parts.path().isEmpty()) {
      throw new BadSettingException("URL must not contain a path: " + text);
    }
    return new PortUrl(scheme, host, port);
  }

  private static int port(String digits) {
    try {
      int port = digits.isEmpty() ? 0 : Integer.parseInt(digits);
      if (port <= PortUrl.LARGEST_PORT) {
        return port;
      }
    } catch (NumberFormatException tooLarge) {
      // Told below, as any other that is too large.
    }
    throw new BadSettingException("listen tcp: address " + digits + ": invalid port");
  }
}
