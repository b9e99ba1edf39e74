package io.fireweed.archive.point.choose;

import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import org.jspecify.annotations.Nullable;

/// Thrown for an object that is damaged, missing or disputed, so that the point is planned again
/// without that object.
public final class UnusableObject extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String name;

  /// The ticks of the object's folder that go beyond this revision are unusable too.
  private final long trustedRevision;

  public UnusableObject(ObjectName name, @Nullable String why) {
    this(name, why, Long.MAX_VALUE);
  }

  private UnusableObject(ObjectName name, @Nullable String why, long trustedRevision) {
    super(why);
    this.name = name.text();
    this.trustedRevision = trustedRevision;
  }

  /// {@return the failure of an object whose rows a witness contradicts} The later ticks of the
  /// same machine build on those rows, and are excluded too.
  public static UnusableObject disputed(ObjectName name, String why) {
    return new UnusableObject(name, why, name.kind() == ObjectKind.BASE ? 0 : name.from());
  }

  /// {@return whether an object of the same folder must be excluded because of this failure}
  boolean takes(ObjectName other) {
    return isAbout(other) || (other.kind() == ObjectKind.TICK && other.to() > trustedRevision);
  }

  public boolean isAbout(ObjectName other) {
    return name.equals(other.text());
  }

  public String told() {
    return String.valueOf(getMessage());
  }
}
