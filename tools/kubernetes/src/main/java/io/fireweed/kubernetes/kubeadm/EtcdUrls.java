package io.fireweed.kubernetes.kubeadm;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The client URLs of one etcd cluster, with which those of an API server are compared. No name is
/// looked up.
final class EtcdUrls {
  private static final Pattern URL = Pattern.compile("(?:\\w+://)?(.*?)(?::(\\d+))?/?");
  private static final Set<String> ANY_OWN = Set.of("localhost", "127.0.0.1");

  private record Address(String host, String port) {
    static Optional<Address> find(String url) {
      Matcher parts = URL.matcher(url.strip().toLowerCase(Locale.ROOT));
      return parts.matches() && !parts.group(1).isEmpty()
          ? Optional.of(new Address(parts.group(1), String.valueOf(parts.group(2))))
          : Optional.empty();
    }

    Optional<InetAddress> findLiteral() {
      try {
        return Optional.of(InetAddress.ofLiteral(host));
      } catch (IllegalArgumentException name) {
        return Optional.empty();
      }
    }

    boolean isLoopback() {
      return isAnyOwn() || findLiteral().filter(InetAddress::isLoopbackAddress).isPresent();
    }

    /// etcd usually listens there as well as on the address that it advertises.
    boolean isAnyOwn() {
      return ANY_OWN.contains(host)
          || findLiteral()
              .filter(one -> one.isAnyLocalAddress() || one.equals(InetAddress.ofLiteral("::1")))
              .isPresent();
    }

    boolean isOwn() {
      Optional<InetAddress> literal = findLiteral().filter(one -> !one.isLoopbackAddress());
      try {
        return isAnyOwn()
            || (literal.isPresent() && NetworkInterface.getByInetAddress(literal.get()) != null);
      } catch (SocketException unknown) {
        return false;
      }
    }

    boolean isSame(Address other) {
      return port.equals(other.port)
          && (host.equals(other.host)
              || (findLiteral().isPresent() && findLiteral().equals(other.findLiteral())));
    }

    boolean leadsTo(Address other) {
      return isSame(other)
          || (port.equals(other.port)
              && ((isAnyOwn() && other.isOwn()) || (other.isAnyOwn() && isOwn())));
    }
  }

  private final List<Address> addresses;

  EtcdUrls(List<String> urls) {
    this.addresses = addresses(urls).toList();
  }

  /// {@return whether a program in this process's network reaches the cluster at one of the URLs}
  ///
  /// @param lists of URLs with commas between them
  boolean isReachedAt(List<String> lists) {
    return addresses(lists).anyMatch(one -> addresses.stream().anyMatch(one::leadsTo));
  }

  /// {@return the same for a program in another network, which has a loopback of its own}
  boolean isReachedFromOutsideAt(List<String> lists) {
    return addresses(lists)
        .anyMatch(one -> !one.isLoopback() && addresses.stream().anyMatch(one::isSame));
  }

  private static Stream<Address> addresses(List<String> lists) {
    return lists.stream()
        .flatMap(list -> Stream.of(list.split(",")))
        .flatMap(url -> Address.find(url).stream());
  }
}
