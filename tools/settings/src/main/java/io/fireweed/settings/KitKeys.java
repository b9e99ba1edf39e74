package io.fireweed.settings;

import io.fireweed.archive.object.KeyMentions;
import io.fireweed.archive.object.Keys;
import io.fireweed.format.text.PastedText;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// The keys that stand anywhere in the text of a recovery kit, or of a part of one.
///
/// @param identities the secret keys
/// @param retired one of the [KeyMentions] for each public key of the kits that this one replaces
/// @param needed for each group of older backups that the kit does not open, the ends of the public
///   keys that they were encrypted to
public record KitKeys(
    Optional<WritingKeys> writing,
    List<String> identities,
    List<String> retired,
    List<List<String>> needed) {
  private static final Pattern RECIPIENT = Pattern.compile("(?i)\\bage1[a-z0-9]+");
  private static final Pattern LINK_KEY = Pattern.compile("(?i)FIREWEED-LINK-KEY-\\w+");
  private static final Pattern IDENTITY = Pattern.compile("(?i)AGE-SECRET-KEY-1\\w+");

  /// `age-keygen` writes this comment, so it comes along with a key that is appended to a kit.
  private static final Pattern KEYGEN_COMMENT = Pattern.compile("(?i)public key: *age1\\w+");

  public KitKeys {
    identities = List.copyOf(identities);
    retired = List.copyOf(retired);
    needed = List.copyOf(needed);
  }

  public static KitKeys in(String kit) {
    String text = PastedText.plain(kit);
    List<String> retired = KeyMentions.retiredIn(text);
    String own = text.contains("recipients:") ? KEYGEN_COMMENT.matcher(text).replaceAll("") : text;
    // The kit that this one replaces may have been appended to it.
    List<String> recipients =
        all(RECIPIENT, own).stream()
            .filter(key -> !retired.contains(KeyMentions.retired(key)))
            .toList();
    return new KitKeys(
        all(LINK_KEY, text).stream()
            .filter(_ -> !recipients.isEmpty())
            .map(link -> new WritingKeys(recipients, link))
            .findFirst(),
        all(IDENTITY, text),
        retired,
        KeyMentions.neededIn(text));
  }

  private static List<String> all(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(MatchResult::group).distinct().toList();
  }

  /// {@return the keys for writing of the last kit that none of the others replaces} The keys of
  /// several kits are not joined, because one of them may name a key that was given up.
  public static Optional<WritingKeys> findNewest(List<KitKeys> kits) {
    return kits.reversed().stream()
        .flatMap(kit -> kit.writing.stream())
        .filter(keys -> kits.stream().noneMatch(other -> other.retiresAny(keys.recipients())))
        .findFirst();
  }

  /// {@return the public keys that belong to the secret keys}
  public List<String> publicKeysOfSecrets() {
    return Keys.publicKeysOfSecretsIn(String.join("\n", identities));
  }

  /// {@return whether the kit has the secret key of one of its recipients}
  public boolean opensNew() {
    List<String> own = publicKeysOfSecrets();
    return writing.stream()
        .flatMap(keys -> keys.recipients().stream())
        .anyMatch(key -> own.contains(key.toLowerCase(Locale.ROOT)));
  }

  public boolean retiresAny(List<String> publicKeys) {
    return publicKeys.stream().map(KeyMentions::retired).anyMatch(retired::contains);
  }

  @Override
  public String toString() {
    return "the keys of a recovery kit";
  }
}
