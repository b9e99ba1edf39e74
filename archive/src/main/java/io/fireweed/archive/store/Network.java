package io.fireweed.archive.store;

import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.net.tls.CertificateTrust;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/// The way to a store over HTTP: whom to trust, which proxy to take, what a failure means.
final class Network {
  private Network() {}

  /// {@return TLS that trusts the certificates of a PEM file and no others}
  static SSLContext trusting(String file) {
    try (InputStream in = new BufferedInputStream(Files.newInputStream(Path.of(file)))) {
      Collection<? extends Certificate> anchors =
          CertificateFactory.getInstance("X.509").generateCertificates(in);
      if (anchors.isEmpty()) {
        throw new CertificateException("empty");
      }
      return CertificateTrust.in(anchors).context(List.of());
    } catch (IOException | GeneralSecurityException e) {
      throw new RefusedException(
          file + ": expected a readable PEM file of certificates, found none", e);
    }
  }

  /// {@return the proxy that the usual variables name for a server}
  static Proxy proxy(URI server, Variables variables) {
    String name = server.getScheme() + "_proxy";
    String host = String.valueOf(server.getHost());
    Optional<String> proxy = variables.find(name.toUpperCase(Locale.ROOT), name);
    if (proxy.isEmpty()
        || host.matches("localhost|127\\.[\\d.]+|\\[::1]")
        || Stream.of(variables.find("NO_PROXY", "no_proxy").orElse("").split("[, ]+"))
            .anyMatch(
                end ->
                    end.equals("*") || ("." + host).endsWith(end.replaceFirst("^\\*?\\.?", ".")))) {
      return Proxy.NO_PROXY;
    }
    Matcher form = Pattern.compile("(?:http://)?([\\w.-]+)(?::(\\d{1,5}))?/?").matcher(proxy.get());
    if (!form.matches()) {
      throw new RefusedException(
          name + ": expected http://HOST:PORT without a login, found another form",
          "name the store in NO_PROXY, or reach it through rclone:");
    }
    return new Proxy(
        Proxy.Type.HTTP,
        InetSocketAddress.createUnresolved(
            form.group(1), Integer.parseInt(Objects.toString(form.group(2), "80"))));
  }

  /// {@return what an error of the server means}
  static Fault answered(int status, String code) {
    String text = ("the store answered " + status + " " + code).strip();
    if (status == 501) {
      return new RefusedException(text, "leave out the parameters that this store does not know");
    }
    if (code.endsWith("QuotaExceeded")) {
      return new RefusedException(
          text,
          "raise the quota, or make room with fireweed expire; old versions in a bucket count too");
    }
    if (isArchived(code)) {
      return new NotFoundException(
          "expected an object that can be read, found it archived (" + code + ")",
          "have the store fetch it back, then run this again");
    }
    return switch (code) {
      case "NoSuchBucket", "ContainerNotFound" ->
          new RefusedException(text, "check the name of the bucket or container, or make it");
      case "RequestTimeTooSkewed" -> new RefusedException(text, "set this machine's clock");
      case "ExpiredToken", "TokenRefreshRequired" ->
          new RefusedException(text, "renew the credentials");
      case "PermanentRedirect", "AuthorizationHeaderMalformed" ->
          new RefusedException(text, "name the bucket's own region with ?region=");
      case "RequestTimeout",
          "BadDigest",
          "IncompleteBody",
          "Md5Mismatch",
          "InternalError",
          "SlowDown",
          "OperationAborted",
          "ConditionalRequestConflict",
          "NoSuchUpload",
          "InvalidBlockList" ->
          new UnavailableException(text);
      default ->
          status >= 500 || status == 408 || status == 429
              ? new UnavailableException(text)
              : new RefusedException(
                  text, "check the location, the credentials and their permissions");
    };
  }

  /// {@return whether an error says that the object is there, but in cold storage}
  static boolean isArchived(String code) {
    return List.of("InvalidObjectState", "BlobArchived", "BlobBeingRehydrated").contains(code);
  }

  /// {@return what a request without an answer means}
  static Fault unanswered(Throwable failure) {
    Throwable root = failure;
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof Fault told) {
        return told;
      }
      if (cause instanceof CertificateException) {
        return new RefusedException(
            "the store's certificate is not trusted: " + cause.getMessage(),
            "name its authority with ?ca=FILE");
      }
      root = root instanceof ConnectException ? root : cause;
    }
    // A quoted URL may carry a signature.
    return new UnavailableException(
        "expected an answer, found " + root.toString().replaceAll("^([a-z0-9]+\\.)+|\\?\\S+", ""));
  }
}
