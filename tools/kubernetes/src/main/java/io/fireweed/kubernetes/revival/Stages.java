package io.fireweed.kubernetes.revival;

import io.fireweed.format.wire.Bytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The order in which objects come back.
///
/// | stage | holds |
/// |---|---|
/// | below [#ROOTS] | dependants without their owners, the deepest first, so that a controller
/// finds them |
/// | [#ROOTS] | what has no owner among those that come back |
/// | above | in a namespace that is absent, where no controller can create or update: dependants as
/// they were, owners first |
/// | [#LATE] | there too: what is encrypted, and endpoints, which would be deleted without their
/// pods |
/// | [#LATE] | anywhere: tokens, which would be deleted without their ServiceAccounts |
/// | [#DEFINITIONS], [#NAMESPACES] | the gates |
/// | [#VOLUMES] | PersistentVolumes, which would be released without their claims |
/// | [#STOPPING_PODS] | pods that have to wait for their kubelet |
///
/// Before a namespace or CRD is written, what has vanished again is written once more. If a key has
/// changed since the preview, the namespace or CRD is held back, so that a second call still finds
/// it absent. Dependants that went first get their owners back if no controller has adopted them,
/// owners first.
final class Stages {
  private static final int ROOTS = Revival.MAX_DEPTH + 1;
  private static final int LATE = ROOTS + Revival.MAX_DEPTH + 1;
  private static final int DEFINITIONS = LATE + 1;
  private static final int NAMESPACES = DEFINITIONS + 1;
  private static final int VOLUMES = NAMESPACES + 1;
  private static final int STOPPING_PODS = VOLUMES + 1;

  private final Family family;
  private final Map<Bytes, Candidate> coming = new HashMap<>();
  private final Map<Bytes, Integer> depths = new HashMap<>();

  /// The garbage collector cannot see an owner before its CRD is there.
  private final boolean hasDefinition;

  /// @param rewritten those that live, and get their old values
  Stages(Family family, List<Candidate> comingBack, List<Candidate> rewritten) {
    this.family = family;
    comingBack.forEach(one -> coming.put(one.key, one));
    rewritten.stream()
        .filter(one -> !one.hasContents() && owners(one).findAny().isPresent())
        .toList()
        .forEach(one -> coming.put(one.key, one));
    this.hasDefinition =
        comingBack.stream().anyMatch(one -> one.name.isDefinition() && one.isGate());
    rewritten.stream().filter(this::isSheltered).forEach(one -> coming.put(one.key, one));
  }

  Placement place(Candidate one, boolean overwrites) {
    if (one.isShuttingDown()) {
      return new Placement(
          one.key,
          STOPPING_PODS,
          Manner.AFTER_SHUTDOWN,
          overwrites,
          "written when its old containers have stopped");
    }
    boolean isComing = coming.containsKey(one.key);
    return new Placement(
        one.key,
        one.name.is("persistentvolumes") ? VOLUMES : isComing ? stage(one) : ROOTS,
        isComing ? manner(one) : one.lacksOwners() ? Manner.ORPHANED : Manner.PLAIN,
        overwrites,
        one.reason);
  }

  private Manner manner(Candidate one) {
    if (one.isGate()) {
      return Manner.GATE;
    }
    if (owners(one).anyMatch(owner -> owner.isGate() || !isSheltered(one))) {
      return Manner.ORPHANED;
    }
    // Old bytes would undo what a kubelet or the controller of endpoints has done meanwhile.
    boolean isRescued =
        isSheltered(one)
            && one.standing() != Candidate.Standing.ABSENT
            && !one.name.is("pods")
            && !one.name.is("endpointslices");
    return isRescued ? Manner.RESCUED : Manner.PLAIN;
  }

  private int stage(Candidate one) {
    if (one.isGate()) {
      return one.name.isNamespace() ? NAMESPACES : DEFINITIONS;
    }
    if (one.isToken()) {
      return LATE;
    }
    boolean isEncrypted = one.metadata.isEmpty();
    if (isSheltered(one)) {
      return isEncrypted || one.name.is("endpoints") || one.name.is("endpointslices")
          ? LATE
          : ROOTS + depth(one, 0);
    }
    // A StatefulSet would make a new claim, and an encrypted Secret may be a token.
    if (one.name.is("persistentvolumeclaims") || one.name.is("serviceaccounts")) {
      return ROOTS - Math.max(1, depth(one, 0));
    }
    // Its owner may be any, so it goes together with the last of them.
    return isEncrypted && hasDefinition ? DEFINITIONS : ROOTS - depth(one, 0);
  }

  private boolean isSheltered(Candidate one) {
    return !hasDefinition
        && one.name
            .findNamespace()
            .map(name -> coming.get(name.key()))
            .filter(Candidate::isGate)
            .isPresent();
  }

  private int depth(Candidate one, int below) {
    Integer known = depths.putIfAbsent(one.key, 0);
    if (known != null || below == Revival.MAX_DEPTH) {
      return known == null ? 0 : known;
    }
    int depth =
        owners(one)
            .filter(owner -> !owner.isGate())
            .mapToInt(owner -> 1 + depth(owner, below + 1))
            .max()
            .orElse(0);
    depths.put(one.key, Math.min(depth, Revival.MAX_DEPTH));
    return Math.min(depth, Revival.MAX_DEPTH);
  }

  private Stream<Candidate> owners(Candidate one) {
    return family.owners(one).stream().flatMap(key -> Stream.ofNullable(coming.get(key)));
  }
}
