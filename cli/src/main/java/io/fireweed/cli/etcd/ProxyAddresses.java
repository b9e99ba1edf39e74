package io.fireweed.cli.etcd;

import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.net.PortUrl;
import io.fireweed.server.config.BadSettingException;
import io.fireweed.server.config.UrlText;
import io.fireweed.server.discovery.SrvRecords;
import io.fireweed.server.proxy.UpstreamTls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Where a gateway or a proxy listens and whom it calls, from the flags that both have.
final class ProxyAddresses {
  private static final Logger LOG = LoggerFactory.getLogger(ProxyAddresses.class);

  static final List<Flag> FLAGS =
      List.of(
          Flag.string("listen-addr", "127.0.0.1:23790", "host:port to listen at"),
          Flag.strings("endpoints", "127.0.0.1:2379", "members to call, with commas between"),
          Flag.string("discovery-srv", "", "domain whose SRV records name the endpoints"),
          Flag.string("discovery-srv-name", "", "suffix of the service in those records"),
          Flag.onOff(
              "insecure-discovery",
              "use discovered endpoints without a certificate for the domain"));

  private ProxyAddresses() {}

  static PortUrl listen(Invocation call, PortUrl.Scheme scheme) {
    String text = call.text("listen-addr");
    return url("listen-addr", scheme + "://" + (text.startsWith(":") ? "0.0.0.0" : "") + text);
  }

  /// @param scheme of those that name none
  static List<PortUrl> endpoints(Invocation call, PortUrl.Scheme scheme, UpstreamTls tls) {
    List<PortUrl> found = discovered(call, tls);
    if (found.isEmpty()) {
      found =
          call.list("endpoints").stream()
              .map(text -> url("endpoints", text.contains("://") ? text : scheme + "://" + text))
              .toList();
    }
    if (found.isEmpty()) {
      throw new BadSettingException("no endpoints found");
    }
    return found;
  }

  private static List<PortUrl> discovered(Invocation call, UpstreamTls tls) {
    String domain = call.text("discovery-srv");
    List<PortUrl> found = new ArrayList<>();
    if (domain.isEmpty()) {
      return found;
    }
    for (String text :
        SrvRecords.SYSTEM.endpoints(
            domain, call.text("discovery-srv-name"), SrvRecords.Wanted.ALL)) {
      PortUrl endpoint = url("discovery-srv", text);
      try {
        if (!call.isOn("insecure-discovery")) {
          tls.requireOf(domain, endpoint);
        }
        found.add(endpoint);
      } catch (IOException e) {
        LOG.atWarn()
            .addKeyValue("endpoint", text)
            .addKeyValue("error", e.getMessage())
            .log("failed to validate discovered endpoints");
      }
    }
    LOG.atInfo()
        .addKeyValue("srv-server", domain)
        .addKeyValue("endpoints", found)
        .log("discovered cluster from SRV");
    return found;
  }

  static PortUrl url(String flag, String text) {
    PortUrl url;
    try {
      url = UrlText.parse(text);
    } catch (BadSettingException e) {
      throw new BadSettingException("--" + flag + ": " + e.getMessage());
    }
    if (url.scheme().local()) {
      throw new BadSettingException("--" + flag + ": expected http or https, found " + text);
    }
    return url;
  }

  static Optional<Path> file(Invocation call, String flag) {
    return call.text(flag).isEmpty() ? Optional.empty() : Optional.of(call.pathFlag(flag));
  }
}
