package io.fireweed.restore.secrets;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.text.Printable;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.key.ObjectKey;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Finds objects from before their resource was encrypted. An API server reads those only while
/// `identity` is among the providers of that resource.
public final class PlainObjects {
  public static final Advice REMEDY =
      Advice.of(
          "in the configuration of each API server, add identity: {} as the last provider of the entry for that resource, and restart them");

  private PlainObjects() {}

  /// {@return a finding if this machine's API server, or else every saved one, would fail on them}
  public static Optional<Finding> findRefusal(
      List<ObjectKey> plain, Optional<LocalKeys> local, Supplier<SavedKeys> saved) {
    for (ObjectKey object : plain) {
      Optional<String> file =
          local.isPresent()
              ? local
                  .filter(here -> here.keys().refusesPlain(object))
                  .flatMap(LocalKeys::file)
                  .map(Path::toString)
              : findRefusing(saved.get().newest(), object);
      if (file.isPresent()) {
        return Optional.of(refusal(object, file.get()));
      }
    }
    return Optional.empty();
  }

  /// @param file the configuration that refuses the object, in words
  public static Finding refusal(ObjectKey object, String file) {
    return new Finding(
        Code.CLIENTS_NEED_ATTENTION,
        "an API server cannot read %s, which is not encrypted: the provider identity is missing for %s in %s"
            .formatted(Printable.text(object.key()), Bytes.ofUtf8(object.resource()), file),
        REMEDY);
  }

  private static Optional<String> findRefusing(List<KeyFile> files, ObjectKey object) {
    return files.stream()
        .findFirst()
        .filter(_ -> files.stream().allMatch(file -> file.keys().refusesPlain(object)))
        .map(KeyFile::told);
  }
}
