package io.fireweed.archive.point;

import io.fireweed.archive.object.ObjectName;
import org.jspecify.annotations.Nullable;

/// An object that a point must do without.
final class Unusable extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String name;

  Unusable(ObjectName name, @Nullable String why) {
    super(why);
    this.name = name.text();
  }

  boolean isAbout(ObjectName other) {
    return name.equals(other.text());
  }

  String told() {
    return String.valueOf(getMessage());
  }
}
