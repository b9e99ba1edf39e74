package io.fireweed.kubernetes.meta;

import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.ProtoReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/// What an object holds of things that the whole cluster shares.
///
/// | kind | fields of its spec |
/// |---|---|
/// | Service | 1 each port, with 5 its NodePort; 3 and 18 ClusterIPs; 12 the NodePort for health
/// checks |
/// | PersistentVolumeClaim | 3 the name of its volume |
/// | PersistentVolume | 4 its claim, with 4 the uid; 5 the reclaim policy |
/// | Pod | 1 each volume, with 2, 10, 1 the name of a claim |
///
/// Source: kube-apiserver 1.34.
public final class Claims {
  private Claims() {}

  /// {@return those of a Service, such as `ClusterIP 10.96.0.7` and `NodePort 30080`}
  public static Set<String> addresses(Bytes service) {
    return ofSpec(service, Claims::addresses).orElse(Set.of());
  }

  /// {@return the name of the volume that a claim is bound to}
  public static Optional<String> findVolume(Bytes claim) {
    return ofSpec(claim, spec -> text(spec, 3)).filter(name -> !name.isEmpty());
  }

  /// {@return the uid of the claim that a volume is or was bound to}
  public static Optional<String> findClaim(Bytes volume) {
    return ofSpec(volume, spec -> text(Envelope.child(spec, 4), 4)).filter(uid -> !uid.isEmpty());
  }

  /// {@return whether the storage of a volume outlives its claim}
  public static boolean isRetained(Bytes volume) {
    return ofSpec(volume, spec -> text(spec, 5)).equals(Optional.of("Retain"));
  }

  /// {@return the names of the claims that a pod mounts}
  public static List<String> mounted(Bytes pod) {
    return ofSpec(pod, Claims::mounted).orElse(List.of());
  }

  private static List<String> mounted(ProtoReader spec) {
    List<String> names = new ArrayList<>();
    while (spec.next()) {
      if (spec.field() == 1) {
        names.add(text(Envelope.child(Envelope.child(spec.message(), 2), 10), 1));
      } else {
        spec.skip();
      }
    }
    names.removeIf(String::isEmpty);
    return names;
  }

  private static <T> Optional<T> ofSpec(Bytes value, Function<ProtoReader, T> reading) {
    try {
      return Optional.of(value)
          .filter(Envelope::holds)
          .map(held -> reading.apply(Envelope.part(held, Envelope.SPEC)));
    } catch (CorruptException damaged) {
      return Optional.empty();
    }
  }

  private static Set<String> addresses(ProtoReader spec) {
    Set<String> all = new TreeSet<>();
    while (spec.next()) {
      switch (spec.field()) {
        case 1 -> all.add("NodePort " + nodePort(spec.message()));
        case 3, 18 -> all.add("ClusterIP " + spec.utf8());
        case 12 -> all.add("NodePort " + spec.varint());
        default -> spec.skip();
      }
    }
    all.removeAll(Set.of("NodePort 0", "ClusterIP ", "ClusterIP None"));
    return all;
  }

  private static long nodePort(ProtoReader port) {
    while (port.next()) {
      if (port.field() == 5) {
        return port.varint();
      }
      port.skip();
    }
    return 0;
  }

  private static String text(ProtoReader message, int field) {
    while (message.next()) {
      if (message.field() == field) {
        return message.utf8();
      }
      message.skip();
    }
    return "";
  }
}
