package io.fireweed.settings;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.nodes.ScalarNode;

/// The section `watch`, which says that the repository is a folder of another tool's snapshots.
///
/// @param maxAge how long no new snapshot may come
/// @param every the time between two listings
public record WatchSettings(Duration maxAge, Duration every) {
  /// The limit fits a daily job.
  public static final WatchSettings USUAL =
      new WatchSettings(Duration.ofHours(30), Duration.ofMinutes(5));

  static Optional<WatchSettings> find(Section top) {
    return findIn(top).map(setting -> read(top, setting));
  }

  /// {@return the section, unless it is absent or off}
  static Optional<Setting> findIn(Section top) {
    return top.find("watch").filter(setting -> !AgentSections.isOff(setting));
  }

  private static WatchSettings read(Section top, Setting setting) {
    if (setting.node() instanceof ScalarNode && !AgentSections.isOn(setting)) {
      throw setting.mistake(
          "on, or a section such as {max-age: 30h}; the folder is named by repository",
          "another text");
    }
    Section watch =
        AgentSections.isOn(setting)
            ? new Section(setting, Map.of())
            : Section.of(setting, "max-age", "every");
    Stream.of(
            "repositories",
            "clusters",
            "clusters-dir",
            "copy",
            "keep",
            "member",
            "kubeadm",
            "standby",
            "maintenance",
            "ui")
        .forEach(other -> top.refuseBoth("watch", other));
    if (top.find("capture").filter(AgentSections::isSwitchedOn).isPresent()) {
      throw top.require("capture").invalid("an agent that watches snapshots cannot back up");
    }
    if (top.find("drill").filter(drill -> AgentSections.drill(drill).isEmpty()).isPresent()) {
      throw top.require("drill")
          .invalid("only a drill shows that a watched snapshot is sound, so it cannot be off");
    }
    return new WatchSettings(
        watch.find("max-age").map(WatchSettings::span).orElse(USUAL.maxAge),
        watch.find("every").map(WatchSettings::span).orElse(USUAL.every));
  }

  private static Duration span(Setting setting) {
    if (setting.duration().compareTo(Duration.ofSeconds(1)) < 0) {
      throw setting.mistake("at least 1s");
    }
    return setting.duration();
  }
}
