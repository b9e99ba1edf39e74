package io.fireweed.setup.rekey;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.KeyFlags;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.restore.repository.KitText;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.settings.KitKeys;
import io.fireweed.settings.WritingKeys;
import io.fireweed.setup.kit.RecoveryKit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/// Makes the recovery kit that replaces another, and records in the repositories that the old
/// recipients are retired.
///
/// The kit is written first. So a repeated call finds it, and finishes the work with the same keys.
public final class KeyRetirement {
  /// @param oldKits the present kit, and any further secret keys
  /// @param ownKeys the operator's public keys; if there are none, a new pair is made
  public record Request(List<KitText> oldKits, List<String> ownKeys, Path output) {
    public Request {
      oldKits = List.copyOf(oldKits);
      ownKeys = List.copyOf(ownKeys);
    }
  }

  /// @param recipients the public keys that the machines are to use
  /// @param exposed see [Exposure]
  public record Result(List<String> recipients, List<String> exposed) {
    public Result {
      recipients = List.copyOf(recipients);
      exposed = List.copyOf(exposed);
    }
  }

  private final Request request;
  private final List<OpenRepository> repositories;
  private final Consumer<Finding> warnings;
  private final WritingKeys old;
  private final Keys oldKeys;

  /// @param repositories opened with the old kits
  public KeyRetirement(
      Request request, List<OpenRepository> repositories, Consumer<Finding> warnings) {
    this.request = request;
    this.repositories = List.copyOf(repositories);
    this.warnings = warnings;
    this.old = RecoveryKit.keysIn(request.oldKits());
    this.oldKeys = old.parse("the recovery kit");
  }

  public Result run() throws IOException {
    List<String> identities = fromOldKits(KitKeys::identities);
    if (identities.isEmpty()) {
      throw new RefusedException(
          Code.KEYS_NEEDED,
          request.oldKits().getLast()
              + " has no secret key, so a new kit could not open the old backups",
          "name the whole recovery kit; if you use your own age key, add it with another --identity");
    }
    Catalog first = Catalog.readRecent(repositories.getFirst().repository(), "").requireAny();
    Keys fresh;
    if (Files.exists(request.output())) {
      fresh = readNewKit(identities);
    } else {
      requireOpens(first);
      fresh = writeNewKit(identities, first);
    }
    record(repositories.getFirst(), first, fresh);
    for (OpenRepository other : repositories.subList(1, repositories.size())) {
      recordInSecond(other, fresh);
    }
    List<String> locations = repositories.stream().map(KeyRetirement::location).toList();
    return new Result(fresh.publicKeys(), Exposure.of(first, locations, warnings));
  }

  private List<String> fromOldKits(Function<KitKeys, List<String>> part) {
    return request.oldKits().stream()
        .flatMap(kit -> part.apply(kit.keys()).stream())
        .distinct()
        .toList();
  }

  /// The operator destroys the old kit in the end, so the new kit must get every key that counts.
  private void requireOpens(Catalog catalog) throws IOException {
    for (String cluster : catalog.clusters()) {
      List<Folder> folders =
          catalog.ofCluster(Optional.of(cluster)).folders().stream()
              .filter(folder -> !folder.online().all(ObjectKind.BASE).isEmpty())
              .toList();
      Optional<Folder> newest =
          folders.stream().max(Comparator.comparing(KeyRetirement::lastBase, ObjectName.BY_TIME));
      if (newest.isPresent() && !opens(catalog, newest.get(), List.of(lastBase(newest.get())))) {
        throw new RefusedException(
            Code.KEYS_NEEDED,
            "the given keys cannot decrypt the newest backup, by %s; nothing was changed"
                .formatted(Bytes.ofUtf8(newest.get().told())),
            "name the newest recovery kit with --identity; it may be repeated");
      }
      for (Folder folder : folders) {
        if (!opens(catalog, folder, folder.online().all(ObjectKind.BASE))) {
          warnings.accept(
              new Finding(
                  Code.KEYS_NEEDED,
                  "the given keys cannot decrypt some backups by %s, and neither can the new kit"
                      .formatted(Bytes.ofUtf8(folder.told())),
                  "if you have their secret key, append it to the new kit"));
        }
      }
    }
  }

  private static ObjectName lastBase(Folder folder) {
    return folder.online().all(ObjectKind.BASE).getLast();
  }

  private static boolean opens(Catalog catalog, Folder folder, List<ObjectName> bases)
      throws IOException {
    try {
      catalog.requireOpens(folder, bases);
      return true;
    } catch (RefusedException otherKeys) {
      return false;
    }
  }

  private Keys writeNewKit(List<String> oldIdentities, Catalog catalog) throws IOException {
    List<String> identities = new ArrayList<>(oldIdentities);
    List<String> recipients = request.ownKeys();
    if (recipients.isEmpty()) {
      Keys.Pair pair = Keys.newPair();
      identities.addFirst(pair.identity());
      recipients = List.of(pair.recipient());
    }
    Keys fresh = new WritingKeys(recipients, old.linkKey()).parse("--recipient");
    List<String> retired = new ArrayList<>(oldKeys.publicKeys());
    retired.removeAll(fresh.publicKeys());
    if (retired.isEmpty()) {
      throw new RefusedException(
          "--recipient names every key of the old kit, so no key would be retired",
          "leave out the key that is to be retired");
    }
    KeySwitch.requireNotRetired(fresh, catalog.keyFlags());
    new RecoveryKit(
            repositories.stream().map(KeyRetirement::location).toList(),
            Optional.of(new WritingKeys(fresh.publicKeys(), old.linkKey())),
            identities,
            Stream.concat(
                    fromOldKits(KitKeys::retired).stream(), retired.stream().map(KitKeys::mention))
                .toList(),
            RecoveryKit.setupIn(request.oldKits()))
        .writeTo(request.output());
    return fresh;
  }

  /// {@return the keys of the kit that an earlier try has written}
  private Keys readNewKit(List<String> oldIdentities) throws IOException {
    KitKeys found = KitText.read(request.output()).keys();
    return found
        .writing()
        .filter(
            keys ->
                keys.linkKey().equalsIgnoreCase(old.linkKey())
                    && found.retiresAny(old.recipients())
                    && found.identities().containsAll(oldIdentities)
                    && keys.recipients().containsAll(request.ownKeys()))
        .orElseThrow(
            () ->
                new RefusedException(
                    request.output() + " already exists, and may hold other keys",
                    "name another with --output"))
        .parse(request.output().toString());
  }

  /// Retires the kit's keys, and those of an earlier try whose kit was never used. Otherwise a
  /// machine could still be given the line that this try had printed.
  private void record(OpenRepository repository, Catalog catalog, Keys fresh) throws IOException {
    KeySwitch.requireNotRetired(fresh, catalog.keyFlags());
    Set<String> retired = new HashSet<>(oldKeys.recipientIds());
    retired.addAll(catalog.keyFlags().newIds());
    retired.removeAll(fresh.recipientIds());
    for (String cluster : catalog.clusters()) {
      KeyFlags.write(repository.repository().store(), cluster, retired, fresh.recipientIds());
    }
  }

  /// The second repository may be down for long, and the key is to be changed all the same.
  private void recordInSecond(OpenRepository second, Keys fresh) {
    try {
      record(second, Catalog.readRecent(second.repository(), "").requireAny(), fresh);
    } catch (Fault | IOException failure) {
      warnings.accept(
          new Finding(
              Code.CHECK_SKIPPED,
              "the second repository does not know yet that the key is retired: "
                  + FailureText.of(failure),
              "switch the machines now, and repeat this command when it has backups and answers"));
    }
  }

  private static String location(OpenRepository repository) {
    return repository.repository().store().location();
  }
}
