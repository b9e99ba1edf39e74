package io.fireweed.setup.rekey;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.KeyFlags;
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
import io.fireweed.format.text.Printable;
import io.fireweed.format.wire.Bytes;
import io.fireweed.restore.repository.KitText;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.settings.KitKeys;
import io.fireweed.settings.WritingKeys;
import io.fireweed.setup.kit.RecoveryKit;
import io.fireweed.store.ObjectStore;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Makes the recovery kit that replaces another, and records in the repositories that the old
/// recipients are retired.
///
/// The kit is written first. So a repeated call finds it, and finishes the work with the same keys.
///
/// A kit is shared, and is itself retired one day. So the new kit takes only the secrets of the old
/// kit, and names the further keys that old backups need.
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
  /// @param furtherKeys in words, the keys that some old backups need beside the new kit
  public record Result(
      List<String> recipients,
      List<String> exposed,
      boolean opensOld,
      boolean opensNew,
      List<String> furtherKeys) {
    public Result {
      recipients = List.copyOf(recipients);
      exposed = List.copyOf(exposed);
      furtherKeys = List.copyOf(furtherKeys);
    }
  }

  private final Request request;
  private final List<OpenRepository> repositories;
  private final Consumer<Finding> warnings;
  private final WritingKeys old;
  private final Keys oldKeys;

  /// What is in the present kit, and in no other file that was given.
  private final KitKeys oldKit;

  /// @param repositories opened with the old kits
  public KeyRetirement(
      Request request, List<OpenRepository> repositories, Consumer<Finding> warnings) {
    this.request = request;
    this.repositories = List.copyOf(repositories);
    this.warnings = warnings;
    this.old = RecoveryKit.keysIn(request.oldKits());
    this.oldKeys = old.parse("the recovery kit");
    this.oldKit =
        KitKeys.in(
            request.oldKits().stream()
                .filter(kit -> kit.keys().writing().equals(Optional.of(old)))
                .map(KitText::text)
                .collect(Collectors.joining("\n")));
  }

  public Result run() throws IOException {
    if (fromOldKits(KitKeys::identities).isEmpty()) {
      throw new RefusedException(
          Code.KEYS_NEEDED,
          request.oldKits().getLast()
              + " has no secret key, so it cannot be shown to open the backups",
          "name the whole recovery kit; if you use your own age key, add it with another --identity");
    }
    Catalog first = Catalog.readRecent(repositories.getFirst().repository(), "").requireAny();
    if (!Files.exists(request.output())) {
      if (!request.isNewerKitLost()) {
        requireNewestKit(first);
      }
      writeNewKit(first);
    }
    KitText kit = KitText.read(request.output());
    Keys fresh = keysOfNew(kit);
    requireUnknownToOldKits(fresh, "name another file with --output, and ");
    record(repositories.getFirst(), first, fresh);
    for (OpenRepository other : repositories.subList(1, repositories.size())) {
      recordInSecond(other, fresh);
    }
    List<String> locations = repositories.stream().map(KeyRetirement::location).toList();
    Keys all = fresh;
    for (KitText given : request.oldKits()) {
      all = all.withIdentityFile(given.text(), given.name());
    }
    ObjectStore store = first.repository().store();
    return new Result(
        fresh.publicKeys(),
        Exposure.of(Catalog.readRecent(new Repository(store, all), ""), locations, warnings),
        fresh.hasIdentity() && opensAll(Catalog.readRecent(new Repository(store, fresh), "")),
        kit.keys().opensNew(),
        kit.keys().needed().stream().map(this::told).toList());
  }

  private String told(List<String> ends) {
    return ends.stream()
        .map(end ->
            request.oldKits().stream()
                .filter(kit -> endsOf(kit.keys().publicKeysOfSecrets()).contains(end))
                .map(kit -> end + " (" + kit.name() + ")")
                .findFirst()
                .orElse(end))
        .collect(Collectors.joining(" or ", "the key that ends in ", ""));
  }

  private static List<String> endsOf(List<String> publicKeys) {
    return publicKeys.stream().map(KeyMentions::end).toList();
  }

  private List<String> fromOldKits(Function<KitKeys, List<String>> part) {
    return request.oldKits().stream()
        .flatMap(kit -> part.apply(kit.keys()).stream())
        .distinct()
        .toList();
  }

  /// The operator destroys the old kit in the end, so the new kit must get or name every key that
  /// counts.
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
      if (newest.isPresent() && !opens(catalog, newest.get(), lastBase(newest.get()))) {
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
      for (ObjectName base : folder.online().all(ObjectKind.BASE)) {
        if (!opens(catalog, folder, base)) {
          return false;
        }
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

  private static boolean opens(Catalog catalog, Folder folder, ObjectName base) throws IOException {
    try {
      catalog.requireOpens(folder, List.of(base));
      return true;
    } catch (RefusedException otherKeys) {
      return false;
    }
  }

  private void writeNewKit(Catalog catalog) throws IOException {
    List<String> identities = new ArrayList<>(oldKit.identities());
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
    requireUnknownToOldKits(fresh, "");
    if (!request.ownKeys().isEmpty()) {
      requireNotSaved(fresh, catalog);
    }
    List<String> held = endsOf(oldKit.publicKeysOfSecrets());
    new RecoveryKit(
            repositories.stream().map(KeyRetirement::location).toList(),
            Optional.of(new WritingKeys(fresh.publicKeys(), old.linkKey())),
            identities,
            Stream.concat(
                    fromOldKits(KitKeys::retired).stream(),
                    retired.stream().map(KeyMentions::retired))
                .toList(),
            Stream.concat(oldKit.needed().stream(), Stream.of(endsOf(oldKeys.publicKeys())))
                .filter(ends -> Collections.disjoint(ends, held))
                .toList(),
            /* opensNew= */ request.ownKeys().isEmpty(),
            RecoveryKit.setupIn(request.oldKits()))
        .writeTo(request.output());
  }

  /// Whoever has a retired kit would go on reading, while `status` says that all have switched.
  private void requireUnknownToOldKits(Keys fresh, String firstStep) {
    for (KitText kit : request.oldKits()) {
      if (kit.keys().writing().filter(this::hasOldLinkKey).isPresent()) {
        for (String key : kit.keys().publicKeysOfSecrets()) {
          if (fresh.publicKeys().contains(key)) {
            throw exposed(key, "the retired kit " + kit.name(), firstStep);
          }
        }
      }
    }
  }

  private void requireNotSaved(Keys fresh, Catalog catalog) throws IOException {
    for (String key : fresh.publicKeys()) {
      Optional<Path> file = Exposure.findSavedSecret(catalog, key);
      if (file.isPresent()) {
        String name = Printable.text(Bytes.ofUtf8(file.get().toString()));
        throw exposed(key, "the backups of the file " + name, "");
      }
    }
  }

  private static RefusedException exposed(String publicKey, String place, String firstStep) {
    return new RefusedException(
        Code.WRONG_RECIPIENTS,
        "the secret key of %s is in %s, so whoever has left could read the new backups; nothing was changed"
            .formatted(publicKey, place),
        firstStep
            + "use a new pair: leave out --recipient, or replace that key with a new one from age-keygen");
  }

  private boolean hasOldLinkKey(WritingKeys keys) {
    return keys.linkKey().equalsIgnoreCase(old.linkKey());
  }

  /// {@return all keys of the new kit, which this call or an earlier try has written}
  private Keys keysOfNew(KitText kit) {
    KitKeys found = kit.keys();
    return found
        .writing()
        .filter(keys ->
            hasOldLinkKey(keys)
                && found.retiresAny(old.recipients())
                && found.identities().containsAll(oldKit.identities())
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
