package io.fireweed.kubernetes.meta;

import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.ProtoReader;
import io.fireweed.kubernetes.key.ObjectKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Which object a value holds, and whose it is.
///
/// @param isTerminating whether it has a deletion timestamp
public record Metadata(String uid, boolean isTerminating, List<Owner> owners) {
  /// One of `ownerReferences`.
  ///
  /// @param isController whether this owner manages the object
  public record Owner(String kind, String name, String uid, boolean isController) {}

  public Metadata {
    owners = List.copyOf(owners);
  }

  /// {@return that of a value in protobuf or JSON; nothing if it is encrypted, damaged or no
  /// object}
  public static Optional<Metadata> find(Bytes value) {
    try {
      return (Envelope.holds(value)
              ? Optional.of(read(Envelope.part(value, Envelope.METADATA)))
              : JsonMetadata.find(value).map(JsonMetadata::metadata))
          .filter(metadata -> !metadata.uid().isEmpty());
    } catch (CorruptException damaged) {
      return Optional.empty();
    }
  }

  /// {@return whether a value is an object, or one that is encrypted}
  public static boolean looksLikeObject(Bytes value) {
    return Envelope.holds(value) || value.startsWith(Encryption.MAGIC) || find(value).isPresent();
  }

  /// {@return what a key says, if it has a usual root or its value is an object}
  public static Optional<ObjectKey> findKey(Bytes key, Bytes value) {
    return ObjectKey.find(key)
        .or(() -> looksLikeObject(value) ? ObjectKey.findUnderAnyRoot(key) : Optional.empty());
  }

  public boolean hasController() {
    return owners.stream().anyMatch(Owner::isController);
  }

  /// {@return whether two values are known to be versions of one object}
  public static boolean isOneObject(Bytes one, Bytes other) {
    Optional<String> uid = find(one).map(Metadata::uid);
    return uid.isPresent() && uid.equals(find(other).map(Metadata::uid));
  }

  private static Metadata read(ProtoReader fields) {
    String uid = "";
    boolean isTerminating = false;
    List<Owner> owners = new ArrayList<>();
    while (fields.next()) {
      switch (fields.field()) {
        case 5 -> uid = fields.utf8();
        case 9 -> isTerminating = fields.segment().byteSize() > 0;
        case Envelope.OWNER -> owners.add(owner(fields.message()));
        default -> fields.skip();
      }
    }
    return new Metadata(uid, isTerminating, owners);
  }

  private static Owner owner(ProtoReader fields) {
    String kind = "";
    String name = "";
    boolean isController = false;
    String uid = "";
    while (fields.next()) {
      switch (fields.field()) {
        case 1 -> kind = fields.utf8();
        case 3 -> name = fields.utf8();
        case 4 -> uid = fields.utf8();
        case 6 -> isController = fields.varint() != 0;
        default -> fields.skip();
      }
    }
    return new Owner(kind, name, uid, isController);
  }
}
