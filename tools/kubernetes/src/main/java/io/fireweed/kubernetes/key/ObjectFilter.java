package io.fireweed.kubernetes.key;

import io.fireweed.format.wire.Bytes;
import java.util.Locale;
import java.util.Optional;

/// Which objects somebody means. An empty part stands for any.
///
/// @param namespace its objects are meant, and the namespace itself
/// @param kind singular, plural or short, with or without its group, in any case
/// @param tenant an API server's `--etcd-prefix`
public record ObjectFilter(String namespace, String kind, String name, String tenant) {
  /// Every key, also those that are not of Kubernetes.
  public static final ObjectFilter ALL = new ObjectFilter("", "", "");

  public ObjectFilter {
    kind = kind.toLowerCase(Locale.ROOT);
    tenant = tenant.isEmpty() ? "" : ("/" + tenant + "/").replaceAll("/+", "/");
  }

  public ObjectFilter(String namespace, String kind, String name) {
    this(namespace, kind, name, "");
  }

  public ObjectFilter under(String otherTenant) {
    return new ObjectFilter(namespace, kind, name, otherTenant);
  }

  /// {@return the filter for a word such as `deployment/web`, if it has that form}
  public static Optional<ObjectFilter> findNamed(String word, String namespace) {
    String[] parts = word.split("/", -1);
    return parts.length == 2 && !parts[0].isEmpty() && !parts[1].isEmpty()
        ? Optional.of(new ObjectFilter(namespace, parts[0], parts[1]))
        : Optional.empty();
  }

  public boolean isAll() {
    return equals(ALL);
  }

  public boolean matches(Bytes key) {
    return isAll()
        || (tenant.isEmpty() ? ObjectKey.findLikely(key) : ObjectKey.findUnderAnyRoot(key))
            .filter(this::matches)
            .isPresent();
  }

  /// As with `kubectl`, a namespace beside the name of an object that has none is passed over.
  public boolean matches(ObjectKey key) {
    boolean isNamed = !kind.isEmpty() && !name.isEmpty();
    return (name.isEmpty() || name.equals(key.name()))
        && (tenant.isEmpty() || tenant.equals(key.tenant()) || tenant.equals(key.root()))
        && (namespace.isEmpty()
            || namespace.equals(key.isNamespace() ? key.name() : key.namespace())
            || (isNamed && key.namespace().isEmpty()))
        && (kind.isEmpty() || KindNames.means(kind, key));
  }
}
