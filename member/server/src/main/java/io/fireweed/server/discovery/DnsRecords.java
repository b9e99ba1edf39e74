package io.fireweed.server.discovery;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Collections;
import java.util.Hashtable;
import java.util.HexFormat;
import java.util.List;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.InitialDirContext;

/// Asks DNS for the records that the JDK's resolver does not give.
///
/// @param nameServers as a URL of the JDK's DNS provider: `dns://127.0.0.1:53`
public record DnsRecords(String nameServers) {
  /// Asks the name servers of this machine.
  public static final DnsRecords SYSTEM = new DnsRecords("dns:");

  private static final String FACTORY = "com.sun.jndi.dns.DnsContextFactory";

  /// {@return all names of an address; none if DNS does not answer} A pod has one for each of its
  /// Services.
  public List<String> namesOf(InetAddress address) {
    boolean isVersion4 = address instanceof Inet4Address;
    String[] parts =
        isVersion4
            ? address.getHostAddress().split("\\.")
            : HexFormat.of().formatHex(address.getAddress()).split("");
    String name =
        String.join(".", List.of(parts).reversed()) + (isVersion4 ? ".in-addr.arpa" : ".ip6.arpa");
    try {
      return find("PTR", name).stream().map(DnsRecords::withoutLastDot).toList();
    } catch (NamingException unanswered) {
      return List.of();
    }
  }

  static String withoutLastDot(String host) {
    return host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
  }

  /// {@return the records of one type} They are texts: nothing of them is turned into objects.
  @SuppressWarnings({"BanJNDI", "JdkObsolete"})
  List<String> find(String type, String name) throws NamingException {
    Hashtable<String, String> environment = new Hashtable<>();
    environment.put(Context.INITIAL_CONTEXT_FACTORY, FACTORY);
    environment.put(Context.PROVIDER_URL, nameServers);
    InitialDirContext context = new InitialDirContext(environment);
    try {
      Attribute records = context.getAttributes(name, new String[] {type}).get(type);
      return records == null
          ? List.of()
          : Collections.list(records.getAll()).stream().map(Object::toString).toList();
    } catch (NameNotFoundException none) {
      return List.of();
    } finally {
      context.close();
    }
  }
}
