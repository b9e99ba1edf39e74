package io.fireweed.it.runner;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// What a test is about. Each test class has one as a tag, such as `@Tag("undo")`.
public enum Area {
  RULES,
  FORMATS,
  SERVER,
  DURABILITY,
  CLUSTER,
  TOOLS,
  STORES,
  BACKUP,
  RESTORE,
  UNDO,
  RECOVERY,
  GUARDS,
  OPERATION,
  MANUAL,
  PACKAGES,
  ROLLOUT,
  KUBEADM,
  CHART;

  public static Optional<Area> find(String tag) {
    return Stream.of(values()).filter(area -> area.tag().equals(tag)).findFirst();
  }

  public String tag() {
    return name().toLowerCase(Locale.ROOT);
  }
}
