package io.fireweed.format.peers;

import io.fireweed.format.fault.RefusedException;
import java.util.Locale;

/// A URL taken apart as Go's net/url does it, which takes names of hosts that `java.net.URI`
/// refuses: `stack_etcd_1`, `etcd-0.1`, `node.7`, as Docker and people make them.
///
/// @param scheme in lower case
/// @param host a name or an address, the latter perhaps in brackets, then colon and port
/// @param path all from the slash behind the host on
public record UrlParts(String scheme, String host, String path) {
  private static final String UNRESERVED = "-_.~";
  private static final String ALLOWED_IN_HOST = "!$&'()*+,;=:[]<>\"";

  /// {@return the parts of a URL}
  ///
  /// @throws RefusedException in Go's words, if it is none
  public static UrlParts of(String url) {
    for (int i = 0; i < url.length(); i++) {
      char c = url.charAt(i);
      if (c < ' ' || c == 0x7F) {
        throw refusal(url, "net/url: invalid control character in URL");
      }
    }
    String whole = before(url, '#');
    String scheme = schemeOf(url, whole).toLowerCase(Locale.ROOT);
    String rest = before(scheme.isEmpty() ? whole : whole.substring(scheme.length() + 1), '?');
    if (!rest.startsWith("/")) {
      if (scheme.isEmpty() && before(rest, '/').contains(":")) {
        throw refusal(url, "first path segment in URL cannot contain colon");
      }
      return new UrlParts(scheme, "", scheme.isEmpty() ? rest : "");
    }
    boolean noAuthority = scheme.isEmpty() && rest.startsWith("///");
    if (!rest.startsWith("//") || noAuthority) {
      requireEscapes(url, rest);
      return new UrlParts(scheme, "", rest);
    }
    String authority = before(rest.substring(2), '/');
    String path = rest.substring(2 + authority.length());
    String host = authority.substring(authority.lastIndexOf('@') + 1);
    requireHost(url, host);
    requireEscapes(url, path);
    return new UrlParts(scheme, host, path);
  }

  /// {@return the host without its port; an address in brackets keeps them}
  public String hostName() {
    int colon = portColon();
    return colon < 0 ? host : host.substring(0, colon);
  }

  /// {@return the digits behind the host, perhaps none}
  public String port() {
    int colon = portColon();
    return colon < 0 ? "" : host.substring(colon + 1);
  }

  private int portColon() {
    int colon = host.lastIndexOf(':');
    return colon > host.lastIndexOf(']') ? colon : -1;
  }

  private static String schemeOf(String url, String whole) {
    for (int i = 0; i < whole.length(); i++) {
      char c = whole.charAt(i);
      if (c == ':') {
        if (i == 0) {
          throw refusal(url, "missing protocol scheme");
        }
        return whole.substring(0, i);
      }
      boolean later = isDigit(c) || c == '+' || c == '-' || c == '.';
      if (!isLetter(c) && !(later && i > 0)) {
        return "";
      }
    }
    return "";
  }

  private static void requireHost(String url, String host) {
    if (host.startsWith("[")) {
      int end = host.lastIndexOf(']');
      if (end < 0) {
        throw refusal(url, "missing ']' in host");
      }
      requirePort(url, host.substring(end + 1));
      return;
    }
    int colon = host.lastIndexOf(':');
    if (colon >= 0) {
      requirePort(url, host.substring(colon));
    }
    for (int i = 0; i < host.length(); i++) {
      char c = host.charAt(i);
      if (c == '%') {
        requireEscape(url, host, i);
        boolean ascii = Character.digit(host.charAt(i + 1), 16) < 8;
        if (ascii && !host.startsWith("%25", i)) {
          throw refusal(url, "invalid URL escape \"" + host.substring(i, i + 3) + "\"");
        }
      } else if (c < 0x80 && !isAllowedInHost(c)) {
        throw refusal(
            url, "invalid character " + PeerUrl.quoted(String.valueOf(c)) + " in host name");
      }
    }
  }

  private static boolean isAllowedInHost(char c) {
    return isLetter(c)
        || isDigit(c)
        || UNRESERVED.indexOf(c) >= 0
        || ALLOWED_IN_HOST.indexOf(c) >= 0;
  }

  private static boolean isLetter(int c) {
    return Character.isLetter(c) && c < 0x80;
  }

  private static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  private static void requirePort(String url, String colonPort) {
    boolean digits = colonPort.chars().skip(1).allMatch(UrlParts::isDigit);
    boolean valid = colonPort.isEmpty() || (colonPort.startsWith(":") && digits);
    if (!valid) {
      throw refusal(url, "invalid port " + PeerUrl.quoted(colonPort) + " after host");
    }
  }

  private static void requireEscapes(String url, String text) {
    for (int i = text.indexOf('%'); i >= 0; i = text.indexOf('%', i + 1)) {
      requireEscape(url, text, i);
    }
  }

  private static void requireEscape(String url, String text, int at) {
    boolean whole = at + 2 < text.length();
    if (!whole
        || Character.digit(text.charAt(at + 1), 16) < 0
        || Character.digit(text.charAt(at + 2), 16) < 0) {
      String shown = text.substring(at, Math.min(text.length(), at + 3));
      throw refusal(url, "invalid URL escape " + PeerUrl.quoted(shown));
    }
  }

  private static String before(String text, char end) {
    int at = text.indexOf(end);
    return at < 0 ? text : text.substring(0, at);
  }

  private static RefusedException refusal(String url, String why) {
    return new RefusedException("parse " + PeerUrl.quoted(url) + ": " + why);
  }
}
