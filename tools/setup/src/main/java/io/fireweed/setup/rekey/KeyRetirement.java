package io.fireweed.setup.rekey;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.KeyFlags;
import io.fireweed.archive.object.AgeFile;
import io.fireweed.archive.object.KeyMentions;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Repository;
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
import java.util.Collections;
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
  /// @param isNewerKitLost whether the operator gives up the backups that only a later kit opens
  public record Request(
      List<KitText> oldKits, List<String> ownKeys, Path output, boolean isNewerKitLost) {
    public Request {
      oldKits = List.copyOf(oldKits);
      ownKeys = List.copyOf(ownKeys);
    }
  }

  /// @param recipients the public keys that the machines are to use
  /// @param exposed see [Exposure]
  /// @param opensOld whether the new kit opens every full snapshot so far
  /// @param opensNew false if it lacks the operator's own secret key
  public record Result(
      List<String> recipients, List<String> exposed, boolean opensOld, boolean opensNew) {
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
    if (!Files.exists(request.output())) {
      if (!request.isNewerKitLost()) {
        requireNewestKit(first);
      }
      writeNewKit(identities, first);
    }
    Keys fresh = readNewKit(identities);
    record(repositories.getFirst(), first, fresh);
    for (OpenRepository other : repositories.subList(1, repositories.size())) {
      recordInSecond(other, fresh);
    }
    List<String> locations = repositories.stream().map(KeyRetirement::location).toList();
    Catalog opened = Catalog.readRecent(new Repository(first.repository().store(), fresh), "");
    return new Result(
        fresh.publicKeys(),
        Exposure.of(opened, locations, warnings),
        opensAll(opened),
        AgeFile.canReadOwn(fresh));
  }

  private List<String> fromOldKits(Function<KitKeys, List<String>> part) {
    return request.oldKits().stream()
        .flatMap(kit -> part.apply(kit.keys()).stream())
        .distinct()
        .toList();
  }

  /// The operator destroys the old kit in the end, so the new kit must get every key that counts.
  private void requireNewestKit(Catalog catalog) throws IOException {
    String hint =
        "name the newest recovery kit with --identity. If that is lost, add --force, which gives up the backups that only it opens";
    if (!Collections.disjoint(oldKeys.recipientIds(), catalog.keyFlags().retiredIds())) {
      throw new RefusedException(
          Code.WRONG_RECIPIENTS,
          "another recovery kit has already replaced this one; nothing was changed",
          hint);
    }
    for (String cluster : catalog.clusters()) {
      Optional<Folder> newest =
          withBases(catalog.ofCluster(Optional.of(cluster)))
              .max(Comparator.comparing(KeyRetirement::lastBase, ObjectName.BY_TIME));
      if (newest.isPresent() && !opens(catalog, newest.get(), List.of(lastBase(newest.get())))) {
        throw new RefusedException(
            Code.KEYS_NEEDED,
            "the given keys cannot decrypt the newest backup, by %s; nothing was changed"
                .formatted(Bytes.ofUtf8(newest.get().told())),
            hint);
      }
    }
  }

  private static boolean opensAll(Catalog catalog) throws IOException {
    for (Folder folder : withBases(catalog).toList()) {
      if (!opens(catalog, folder, folder.online().all(ObjectKind.BASE))) {
        return false;
      }
    }
    return true;
  }

  private static Stream<Folder> withBases(Catalog catalog) {
    return catalog.folders().stream()
        .filter(folder -> !folder.online().all(ObjectKind.BASE).isEmpty());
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

  private void writeNewKit(List<String> oldIdentities, Catalog catalog) throws IOException {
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
                    fromOldKits(KitKeys::retired).stream(),
                    retired.stream().map(KeyMentions::retired))
                .toList(),
            AgeFile.canReadOwn(
                fresh.withSecrets(String.join("\n", identities), "the recovery kit")),
            RecoveryKit.setupIn(request.oldKits()))
        .writeTo(request.output());
  }

  /// {@return all keys of the new kit, which this call or an earlier try has written}
  private Keys readNewKit(List<String> oldIdentities) throws IOException {
    KitText kit = KitText.read(request.output());
    KitKeys found = kit.keys();
    return found
        .writing()
        .filter(keys ->
            keys.linkKey().equalsIgnoreCase(old.linkKey())
                && found.retiresAny(old.recipients())
                && found.identities().containsAll(oldIdentities)
                && keys.recipients().containsAll(request.ownKeys()))
        .orElseThrow(() ->
            new RefusedException(
                request.output() + " already exists, and may hold other keys",
                "name another with --output"))
        .parse(kit.name())
        .withIdentityFile(kit.text(), kit.name());
  }

  /// Retires the keys of the old kit, and those of any later kit that was lost.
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
