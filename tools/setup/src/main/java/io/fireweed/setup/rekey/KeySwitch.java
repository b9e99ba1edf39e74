package io.fireweed.setup.rekey;

import io.fireweed.archive.catalog.KeyFlags;
import io.fireweed.archive.object.Keys;
import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.disk.FileOwner;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.restore.repository.KitText;
import io.fireweed.settings.Settings;
import io.fireweed.settings.SettingsEdit;
import io.fireweed.settings.WritingKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Gives a machine's configuration the keys that `fireweed rekey` has made.
///
/// The keys always come from the operator. The repository is only asked whether they are a mistake,
/// such as the line of another cluster, or that of an earlier change.
public final class KeySwitch {
  private final Path file;
  private final Settings settings;
  private final SettingsEdit before;

  /// @param settings what the file says now
  public KeySwitch(Path file, Settings settings) throws IOException {
    this.file = file;
    this.settings = settings;
    this.before = SettingsEdit.of(file, Bytes.of(Files.readAllBytes(file)));
    if (!settings.keys().hasLinkKey()) {
      throw new RefusedException(
          Code.WRONG_SETTING,
          file + " has no keys that could be changed, because its backups are not encrypted",
          "to encrypt, start a new repository; see docs/backup/setup.md#start-again");
    }
  }

  /// Switches to public keys. Returns whether the file has changed.
  ///
  /// @param flags those of this machine's repository, if it has answered
  public boolean toRecipients(List<String> publicKeys, Optional<KeyFlags> flags)
      throws IOException {
    if (!settings.keys().hasRecipient()) {
      throw new RefusedException(
          Code.KEYS_NEEDED,
          "this machine only reads the backups, so it needs the new recovery kit, and no public key",
          Advice.of("put the kit where only root can read it, and run: ")
              .run("fireweed rekey --identity KIT"));
    }
    Keys fresh = withOnly(publicKeys);
    if (flags.isPresent()) {
      requireNotRetired(fresh, flags.get());
      if (!flags.get().newIds().containsAll(fresh.recipientIds())) {
        throw new RefusedException(
            Code.WRONG_RECIPIENTS,
            "no change of keys in this machine's repository has made that key, so its recovery kit may not open the backups; nothing was changed",
            "use the line that fireweed rekey --output has printed for this repository; the same command prints it again");
      }
    }
    return write(before.withRecipients(fresh.publicKeys()));
  }

  /// Switches to the keys of a kit. Returns whether the file has changed.
  ///
  /// @param wholeKit the file that is to replace `identity-file`, if the machine has that setting
  public boolean toKit(WritingKeys kit, Optional<Path> wholeKit, Optional<KeyFlags> flags)
      throws IOException {
    Keys fresh = kit.parse("the recovery kit");
    if (!fresh.id().equals(settings.keys().id())) {
      throw new RefusedException(
          Code.KEYS_NEEDED,
          "that recovery kit belongs to another repository than " + file + "; nothing was changed",
          "name the new recovery kit of this repository");
    }
    flags.ifPresent(known -> requireNotRetired(fresh, known));
    SettingsEdit edit =
        settings.keys().hasRecipient() ? before.withRecipients(fresh.publicKeys()) : before;
    Optional<Path> identityFile =
        wholeKit.filter(
            path -> before.hasIdentityFile() && !before.names(path, settings.environment()));
    return write(identityFile.isPresent() ? edit.withIdentityFile(identityFile.get()) : edit);
  }

  /// {@return whether the machine reads the backups, for drills or a standby}
  public boolean hasIdentityFile() {
    return before.hasIdentityFile();
  }

  /// Switches only if one of the kits says that this machine's keys are retired. Returns whether it
  /// has done so.
  public static boolean follow(Path file, Settings settings, List<KitText> kits)
      throws IOException {
    List<String> own = settings.keys().publicKeys();
    Optional<WritingKeys> newest = KitText.findWritingKeys(kits);
    return newest.isPresent()
        && kits.stream().anyMatch(kit -> kit.keys().retiresAny(own))
        && new KeySwitch(file, settings).toKit(newest.get(), Optional.empty(), Optional.empty());
  }

  static void requireNotRetired(Keys keys, KeyFlags flags) {
    if (!Collections.disjoint(keys.recipientIds(), flags.retiredIds())) {
      throw new RefusedException(
          Code.WRONG_RECIPIENTS,
          "that key is retired; nothing was changed",
          "use the newest recovery kit, or the line that was printed with it. If nobody of you has retired it, somebody else writes to the repository: change the storage's credentials, and make another key with --output and --force");
    }
  }

  private Keys withOnly(List<String> publicKeys) {
    Keys keys = settings.keys().withoutRecipients();
    for (String key : publicKeys) {
      keys = keys.withRecipient(key, "--recipient");
    }
    return keys;
  }

  private boolean write(SettingsEdit edit) throws IOException {
    if (edit.content().equals(before.content())) {
      return false;
    }
    Settings _ = edit.read(settings.environment());
    Path real = file.toRealPath();
    if (!Files.isWritable(real) || !Files.isWritable(real.resolveSibling("."))) {
      throw new RefusedException(
          Code.WRONG_SETTING,
          "cannot change " + file + ", because it or its folder is not writable",
          settings.isOfPod()
              ? "set encryption.recipients in the values of the chart, and upgrade the release"
              : "run this as root, or set encryption.recipients where that file comes from");
    }
    try (AtomicFile fresh = AtomicFile.replacing(LocalDisk.allowingShares(), real)) {
      fresh.file().write(edit.content().buffer(), 0);
      FileOwner.copyWithMode(real, fresh.file().path());
      fresh.publish();
    }
    return true;
  }
}
