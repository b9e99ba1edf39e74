package io.fireweed.server.discovery;

import io.fireweed.format.fault.UnavailableException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import javax.naming.NamingException;

/// The URLs that a domain names for a service: `etcd-client` or `etcd-server`.
///
/// | records | URLs |
/// |---|---|
/// | `_SERVICE-ssl._tcp.DOMAIN` | `https://` |
/// | `_SERVICE._tcp.DOMAIN` | `http://` |
///
/// With a name, `-NAME` stands before `._tcp`. A record is `priority weight port host`; encrypted
/// ones come first, then the lowest priority, then the highest weight.
public final class SrvRecords {
  /// Asks the name servers of this machine.
  public static final SrvRecords SYSTEM = new SrvRecords(DnsRecords.SYSTEM.nameServers());

  /// Which of them count.
  public enum Wanted {
    ALL,
    ENCRYPTED
  }

  /// One record.
  public record Target(String scheme, String host, int port, int priority, int weight) {
    public String url() {
      return scheme + "://" + host + ":" + port;
    }
  }

  private static final String RECORD = "SRV";
  private static final int RECORD_WORDS = 4;

  private final DnsRecords dns;

  /// @param nameServers as a URL of the JDK's DNS provider: `dns://127.0.0.1:53`
  public SrvRecords(String nameServers) {
    this.dns = new DnsRecords(nameServers);
  }

  /// {@return the URLs for clients}
  ///
  /// @throws UnavailableException if there are no records of either kind
  public List<String> endpoints(String domain, String name, Wanted wanted) {
    return targets("etcd-client", domain, name).stream()
        .filter(target -> wanted == Wanted.ALL || target.scheme().equals("https"))
        .map(Target::url)
        .toList();
  }

  /// {@return the records of a service}
  ///
  /// @throws UnavailableException if there are none of either kind
  public List<Target> targets(String service, String domain, String name) {
    String rest = (name.isEmpty() ? "" : "-" + name) + "._tcp." + domain;
    List<String> failures = new ArrayList<>();
    List<Target> targets = new ArrayList<>(look("https", "_" + service + "-ssl" + rest, failures));
    targets.addAll(look("http", "_" + service + rest, failures));
    if (failures.size() == 2) {
      throw new UnavailableException("dns lookup errors: " + String.join(" and ", failures));
    }
    return List.copyOf(targets);
  }

  private List<Target> look(String scheme, String service, List<String> failures) {
    try {
      List<String> records = dns.find(RECORD, service);
      if (records.isEmpty()) {
        failures.add("lookup " + service + ": no such host");
      }
      return read(scheme, records);
    } catch (NamingException | NumberFormatException e) {
      failures.add("lookup " + service + ": " + e.getMessage());
      return List.of();
    }
  }

  private static List<Target> read(String scheme, List<String> records) {
    List<Target> targets = new ArrayList<>();
    for (String record : records) {
      String[] words = record.split(" ", -1);
      if (words.length == RECORD_WORDS && !words[3].equals(".")) {
        String host = DnsRecords.withoutLastDot(words[3]);
        targets.add(
            new Target(
                scheme,
                host,
                Integer.parseInt(words[2]),
                Integer.parseInt(words[0]),
                Integer.parseInt(words[1])));
      }
    }
    return targets.stream()
        .sorted(
            Comparator.comparingInt(Target::priority)
                .thenComparing(Comparator.comparingInt(Target::weight).reversed()))
        .toList();
  }
}
