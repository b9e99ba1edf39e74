package io.fireweed.net.tls;

import java.nio.charset.StandardCharsets;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.StandardConstants;

/// The host in the greeting of TLS, for those who look for it: proxies. The JDK's own type refuses
/// names such as `stack_etcd_1`.
public final class AnyServerName extends SNIServerName {
  public AnyServerName(String host) {
    super(StandardConstants.SNI_HOST_NAME, host.getBytes(StandardCharsets.US_ASCII));
  }

  /// {@return whether the JDK greets with such a name and compares it, addresses included}
  public static boolean isTakenByJdk(String host) {
    String name = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    try {
      return name.indexOf(':') >= 0 || !new SNIHostName(name).getAsciiName().isEmpty();
    } catch (IllegalArgumentException e) {
      return false;
    }
  }
}
