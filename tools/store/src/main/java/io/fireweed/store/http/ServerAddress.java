package io.fireweed.store.http;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The URL of a store or of a service that gives tokens, as curl and Go's tools take it.
///
/// @param host in lower case; an IPv6 address has its brackets
/// @param path without a slash at its end
public record ServerAddress(String scheme, String host, int port, String path) {
  private static final Pattern FORM =
      Pattern.compile(
          "(?i)(?:(https?)://)?(\\[[0-9a-f:.]+]|[\\w.-]+)(?::(\\d{1,5}))?(/[\\w./~%+=-]*)?");

  /// Without a scheme it is `https`.
  ///
  /// @param setting its name, for the message, which does not quote it
  public static ServerAddress parse(String text, String setting) {
    Matcher form = FORM.matcher(text);
    if (!form.matches() || Integer.parseInt(Objects.toString(form.group(3), "0")) > 65_535) {
      throw new RefusedException(
          setting + " must have the form https://HOST[:PORT] or http://HOST[:PORT]");
    }
    String scheme = Objects.toString(form.group(1), "https").toLowerCase(Locale.ROOT);
    return new ServerAddress(
        scheme,
        form.group(2).toLowerCase(Locale.ROOT),
        form.group(3) == null ? usualPort(scheme) : Integer.parseInt(form.group(3)),
        Objects.toString(form.group(4), "").replaceFirst("/+$", ""));
  }

  static ServerAddress of(URI uri) {
    return parse(
        uri.getScheme() + "://" + uri.getRawAuthority().replaceFirst(".*@", ""),
        "the address of the server");
  }

  private static int usualPort(String scheme) {
    return scheme.equals("http") ? 80 : 443;
  }

  static Optional<InetAddress> findLiteral(String host) {
    try {
      return host.contains(":") || host.matches("\\d+(\\.\\d+){3}")
          ? Optional.of(InetAddress.ofLiteral(host))
          : Optional.empty();
    } catch (IllegalArgumentException name) {
      return Optional.empty();
    }
  }

  public boolean isPlain() {
    return scheme.equals("http");
  }

  public boolean isOfAmazon() {
    return host.matches(".*\\.amazonaws\\.com(\\.cn)?");
  }

  public boolean isLoopback() {
    return host.equals("localhost")
        || findLiteral(host).filter(InetAddress::isLoopbackAddress).isPresent();
  }

  /// {@return whether `java.net.URI`, and so every client of HTTP, knows its host}
  boolean isOrdinary() {
    return at(host).getHost() != null;
  }

  /// {@return it for a client of HTTP} A name such as `minio_1` is replaced by its address.
  public URI uri() {
    if (isOrdinary()) {
      return at(host);
    }
    try {
      InetAddress address = InetAddress.getByName(host);
      return at(
          address instanceof Inet6Address
              ? "[" + address.getHostAddress() + "]"
              : address.getHostAddress());
    } catch (UnknownHostException unknown) {
      throw new UnavailableException(
          Code.STORAGE_UNREACHABLE, "cannot resolve the host name " + host, "check the endpoint");
    }
  }

  private URI at(String place) {
    try {
      return new URI(scheme + "://" + place + (port == usualPort(scheme) ? "" : ":" + port) + path);
    } catch (URISyntaxException malformed) {
      throw new RefusedException(
          "the server's address is not a valid URL: its host or path has a mistake");
    }
  }
}
