package io.fireweed.archive.settings;

import io.fireweed.net.PortUrl;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.nodes.ScalarNode;

/// The parts of the file that make the [AgentSettings].
final class AgentSections {
  private static final Duration SHORTEST_TICK = Duration.ofMillis(100);
  private static final int MAX_PREFIXES = 100;
  private static final Pattern SIZE =
      Pattern.compile("(?i)(\\d{1,12}(?:[.,]\\d{1,2})?) ?([kmgt])(i?)b?");
  private static final Pattern ADDRESS =
      Pattern.compile("(?i)(?:http://)?(?:(?:\\[([0-9a-f:.]+)]|([a-z0-9._-]*)):)?(\\d{1,5})/?");

  private AgentSections() {}

  static AgentSettings read(Section top, Optional<Section> backup) {
    AgentSettings usual = AgentSettings.USUAL;
    AgentSettings.Capture capture =
        top.find("capture").map(AgentSections::capture).orElse(usual.capture());
    return new AgentSettings(
        capture,
        backup.flatMap(part -> part.find("tick")).map(AgentSections::tick).orElse(usual.tick()),
        backup
            .flatMap(part -> part.find("spool"))
            .map(AgentSections::bytes)
            .orElse(usual.spoolBytes()),
        top.find("listen").map(AgentSections::listen),
        top.find("notify").map(AgentSections::notifications).orElse(usual.notifications()),
        top.find("drill")
            .map(AgentSections::drill)
            .orElse(
                Optional.of(AgentSettings.Drill.USUAL)
                    .filter(_ -> capture == AgentSettings.Capture.OFF)),
        top.find("pins").map(AgentSections::pins).orElse(usual.pins()));
  }

  private static boolean isOff(Setting setting) {
    return setting.node() instanceof ScalarNode
        && setting.text().strip().matches("(?i)off|false|no|never|0");
  }

  private static boolean isOn(Setting setting) {
    return setting.node() instanceof ScalarNode
        && setting.text().strip().matches("(?i)on|true|yes");
  }

  private static AgentSettings.Capture capture(Setting setting) {
    if (!isOff(setting) && !isOn(setting)) {
      throw setting.mistake("on or off");
    }
    return isOff(setting) ? AgentSettings.Capture.OFF : AgentSettings.Capture.ON;
  }

  private static Optional<Duration> tick(Setting setting) {
    if (!isOff(setting) && setting.duration().compareTo(SHORTEST_TICK) < 0) {
      throw setting.mistake("at least " + SHORTEST_TICK.toMillis() + "ms, or off");
    }
    return isOff(setting) ? Optional.empty() : Optional.of(setting.duration());
  }

  private static long bytes(Setting setting) {
    if (isOff(setting)) {
      return 0;
    }
    Matcher size = SIZE.matcher(setting.text().strip());
    if (!size.matches()) {
      throw setting.mistake("a size such as 500MB or 2GiB, or off");
    }
    int power = 1 + "kmgt".indexOf(size.group(2).toLowerCase(Locale.ROOT));
    return (long)
        (Double.parseDouble(size.group(1).replace(',', '.'))
            * Math.pow(size.group(3).isEmpty() ? 1000 : 1024, power));
  }

  /// A port alone is one of this machine only; `:9479` is that of every address, as in Go.
  private static PortUrl listen(Setting setting) {
    Matcher address = ADDRESS.matcher(setting.text().strip());
    int port = address.matches() ? Integer.parseInt(address.group(3)) : 0;
    if (port == 0
        || port > PortUrl.LARGEST_PORT
        || (address.group(1) != null && !isAddress(address.group(1)))) {
      throw setting.mistake("an address such as 127.0.0.1:9479");
    }
    return new PortUrl(
        PortUrl.Scheme.HTTP,
        Stream.of(address.group(1), address.group(2))
            .filter(Objects::nonNull)
            .findFirst()
            .orElse("127.0.0.1"),
        port);
  }

  private static boolean isAddress(String literal) {
    try {
      InetAddress _ = InetAddress.ofLiteral(literal);
      return true;
    } catch (IllegalArgumentException mistyped) {
      return false;
    }
  }

  private static AgentSettings.Notify notifications(Setting setting) {
    Section notify = Section.of(setting, "webhook", "heartbeat", "every");
    return new AgentSettings.Notify(
        notify.find("webhook").map(AgentSections::url),
        notify.find("heartbeat").map(AgentSections::url),
        notify
            .find("every")
            .map(Setting::duration)
            .orElse(AgentSettings.USUAL.notifications().every()));
  }

  private static URI url(Setting setting) {
    try {
      URI url = new URI(setting.text().strip());
      if (url.getHost() != null
          && url.getPort() <= PortUrl.LARGEST_PORT
          && String.valueOf(url.getScheme()).matches("(?i)https?")) {
        return url;
      }
    } catch (URISyntaxException mistyped) {
      // Its message would show the URL.
    }
    throw setting.mistake("a URL such as https://example.org/hook", "another text");
  }

  private static Optional<AgentSettings.Drill> drill(Setting setting) {
    Section drill =
        isOn(setting) || isOff(setting)
            ? new Section(setting, Map.of())
            : Section.of(setting, "every", "command", "etcd", "timeout");
    Optional<Setting> every = drill.find("every");
    AgentSettings.Drill usual = AgentSettings.Drill.USUAL;
    return Optional.of(
            new AgentSettings.Drill(
                every.filter(span -> !isOff(span)).map(Setting::duration).orElse(usual.every()),
                drill.find("command").map(Setting::literal),
                drill.find("etcd").map(Setting::path),
                drill.find("timeout").map(Setting::duration).orElse(usual.timeout()),
                setting.where()))
        .filter(_ -> !isOff(setting) && every.filter(AgentSections::isOff).isEmpty());
  }

  private static AgentSettings.AutoPins pins(Setting setting) {
    AgentSettings.AutoPins usual = AgentSettings.USUAL.pins();
    if (isOff(setting)) {
      return new AgentSettings.AutoPins(Map.of(), usual.lifetime(), usual.maxCount());
    }
    if (isOn(setting)) {
      return usual;
    }
    Section pins = Section.of(setting, "deletes", "prefixes", "for", "max");
    Map<String, Integer> thresholds = new HashMap<>(usual.thresholds());
    pins.find("deletes").ifPresent(all -> thresholds.put("", isOff(all) ? 0 : all.count()));
    pins.find("prefixes")
        .ifPresent(
            prefixes -> {
              Map<String, Setting> named = Section.ofAnyNames(prefixes).values();
              if (named.size() > MAX_PREFIXES) {
                throw prefixes.mistake(
                    "at most " + MAX_PREFIXES + " prefixes", Integer.toString(named.size()));
              }
              named.forEach(
                  (prefix, count) -> thresholds.put(prefix, isOff(count) ? 0 : count.count()));
            });
    Optional<Setting> max = pins.find("max");
    if (max.filter(count -> count.count() == 0).isPresent()) {
      throw max.orElseThrow().mistake("at least 1; to have none, write pins: off");
    }
    return new AgentSettings.AutoPins(
        thresholds,
        pins.find("for").map(Setting::duration).orElse(usual.lifetime()),
        max.map(Setting::count).orElse(usual.maxCount()));
  }
}
