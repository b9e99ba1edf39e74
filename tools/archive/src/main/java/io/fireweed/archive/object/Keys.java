package io.fireweed.archive.object;

import com.exceptionfactory.jagged.RecipientStanzaReader;
import com.exceptionfactory.jagged.RecipientStanzaWriter;
import com.exceptionfactory.jagged.x25519.X25519KeyFactory;
import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaReaderFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaWriterFactory;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.PastedText;
import io.fireweed.format.wire.Bytes;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// What a repository is encrypted, sealed and opened with.
public final class Keys {
  /// For a repository without encryption.
  public static final Keys NONE =
      new Keys(Map.of(), new Identities(Map.of(), Set.of()), Bytes.EMPTY, false, Optional.empty());

  private static final int LINK_KEY_BYTES = 32;
  private static final int RECIPIENT_LENGTH = 62;
  private static final String LINK_KEY_PREFIX = "FIREWEED-LINK-KEY-";
  private static final Pattern LINK_KEY = Pattern.compile("(?i)" + LINK_KEY_PREFIX + "(\\w*)");
  private static final Pattern IDENTITY = Pattern.compile("(?i)AGE-SECRET-KEY-1\\w*");

  private final SortedMap<String, RecipientStanzaWriter> recipients;
  private final Identities identities;
  private final Bytes linkKey;
  private final boolean isConfirmed;

  /// The file that was named as the identity, and has only the link key.
  private final Optional<String> keylessFile;

  /// An age identity and its public key, as `age-keygen` prints them.
  public record Pair(String identity, String recipient) {
    @Override
    public String toString() {
      return recipient;
    }
  }

  /// @param readers by their secret keys, in the order in which those were given
  /// @param retired the [KeyMentions] of the texts that the keys came from
  private record Identities(Map<String, RecipientStanzaReader> readers, Set<String> retired) {
    @Override
    public String toString() {
      return readers.size() + " identities";
    }
  }

  private Keys(
      Map<String, RecipientStanzaWriter> recipients,
      Identities identities,
      Bytes linkKey,
      boolean isConfirmed,
      Optional<String> keylessFile) {
    this.keylessFile = keylessFile;
    this.recipients = new TreeMap<>(recipients);
    this.identities = identities;
    this.linkKey = linkKey;
    this.isConfirmed = isConfirmed;
  }

  public static Pair newPair() {
    try {
      KeyPair pair = new X25519KeyPairGenerator().generateKeyPair();
      return new Pair(pair.getPrivate().toString(), pair.getPublic().toString());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has X25519", e);
    }
  }

  /// {@return the public keys of the age identities that stand anywhere in a text} A mistyped
  /// identity has none.
  public static List<String> publicKeysOfSecretsIn(String text) {
    return IDENTITY
        .matcher(PastedText.plain(text))
        .results()
        .flatMap(found -> findPublicKey(found.group().toUpperCase(Locale.ROOT)).stream())
        .distinct()
        .toList();
  }

  private static Optional<String> findPublicKey(String identity) {
    try {
      SecretKeySpec secret = new SecretKeySpec(Bytes.ofUtf8(identity).toArray(), "X25519");
      return Optional.of(new X25519KeyFactory().translateKey(secret).toString());
    } catch (GeneralSecurityException | RuntimeException mistyped) {
      return Optional.empty();
    }
  }

  /// {@return a random link key, as [#withSecrets] reads it}
  public static String newLinkKey() {
    byte[] key = new byte[LINK_KEY_BYTES];
    new SecureRandom().nextBytes(key);
    return LINK_KEY_PREFIX + Bytes.of(key).toHex();
  }

  /// {@return these keys, encrypting to one more public key}
  ///
  /// @param where names it in a message, which never shows it: it may be a secret by mistake
  public Keys withRecipient(String recipient, String where) {
    Map<String, RecipientStanzaWriter> more = new TreeMap<>(recipients);
    String usual = PastedText.plain(recipient).toLowerCase(Locale.ROOT);
    PastedText.requireNoQuotes(usual, where);
    requireKnownKind(usual, where);
    try {
      more.put(usual, X25519RecipientStanzaWriterFactory.newRecipientStanzaWriter(usual));
    } catch (GeneralSecurityException | RuntimeException e) {
      throw new RefusedException(
          where + ": this is not an age public key (age1...), or it is mistyped",
          "print it with: age-keygen -y KEYFILE");
    }
    return new Keys(more, identities, linkKey, isConfirmed, keylessFile);
  }

  public Keys withoutRecipients() {
    return new Keys(Map.of(), identities, linkKey, isConfirmed, keylessFile);
  }

  /// {@return these keys, encrypting only to their own identities} The retired identities of a
  /// recovery kit are left out if there is another, because whoever has left has them too.
  public Keys toOwnIdentities() {
    List<String> own = publicKeysOfSecretsIn(String.join("\n", identities.readers().keySet()));
    List<String> current =
        own.stream()
            .filter(key -> !identities.retired().contains(KeyMentions.retired(key)))
            .toList();
    Keys keys = withoutRecipients();
    for (String key : current.isEmpty() ? own : current) {
      keys = keys.withRecipient(key, "an identity");
    }
    return keys;
  }

  /// In Bech32 the last `1` ends the name of the kind.
  private static void requireKnownKind(String recipient, String where) {
    Matcher other =
        Pattern.compile("(ssh-|ecdsa-|sk-).*|age1([a-z][a-z0-9-]{1,19})1[a-z02-9]{20,}")
            .matcher(recipient);
    if (other.matches() && (other.group(1) != null || recipient.length() != RECIPIENT_LENGTH)) {
      throw new RefusedException(
          "%s: Fireweed encrypts only to X25519 keys of age, but this is %s"
              .formatted(
                  where,
                  other.group(1) != null ? "an SSH key" : "one of the kind " + other.group(2)),
          "make a key with age-keygen, or leave that to init --encrypt; you can then encrypt the recovery kit to yours with age");
    }
  }

  /// {@return these keys, with the age identities and the link key that stand anywhere in a text}
  public Keys withSecrets(String typed, String where) {
    String text = PastedText.plain(typed);
    Map<String, RecipientStanzaReader> readers = new LinkedHashMap<>(identities.readers());
    String hint = "copy it again from the recovery kit that fireweed init printed";
    for (Matcher found = IDENTITY.matcher(text); found.find(); ) {
      try {
        String secret = found.group().toUpperCase(Locale.ROOT);
        readers.put(secret, X25519RecipientStanzaReaderFactory.newRecipientStanzaReader(secret));
      } catch (GeneralSecurityException | RuntimeException e) {
        throw new RefusedException(
            Code.KEYS_NEEDED, where + ": the AGE-SECRET-KEY is incomplete or mistyped", hint);
      }
    }
    Set<String> retired = new HashSet<>(identities.retired());
    retired.addAll(KeyMentions.retiredIn(text));
    Identities more = new Identities(readers, retired);
    Matcher link = LINK_KEY.matcher(text);
    if (!link.find()) {
      if (!IDENTITY.matcher(text).find()) {
        throw new RefusedException(
            Code.KEYS_NEEDED,
            "%s has no AGE-SECRET-KEY-1... or %s...%s"
                .formatted(where, LINK_KEY_PREFIX, otherIdentity(text)),
            hint);
      }
      return new Keys(recipients, more, linkKey, isConfirmed, keylessFile);
    }
    if (!link.group(1).matches("\\p{XDigit}{64}")) {
      throw new RefusedException(
          Code.KEYS_NEEDED,
          where + ": the key after " + LINK_KEY_PREFIX + " must be 64 hexadecimal digits",
          hint);
    }
    return new Keys(recipients, more, Bytes.fromHex(link.group(1)), false, keylessFile);
  }

  /// {@return these keys, with the secrets of the file that was named as the identity}
  public Keys withIdentityFile(String text, String file) {
    Keys read = withSecrets(text, file);
    return new Keys(
        recipients,
        read.identities,
        read.linkKey,
        read.isConfirmed,
        Optional.of(file).filter(_ -> !read.hasIdentity()));
  }

  /// {@return why these keys, which have no identity, cannot decrypt}
  String missingIdentity() {
    return keylessFile
        .map(file -> file + " holds only the keys for writing, and no secret key")
        .orElse("no secret key was given");
  }

  public boolean hasRecipient() {
    return !recipients.isEmpty();
  }

  /// {@return what tells these recipients from others, in whatever order; nothing if there are
  /// none}
  public Optional<String> findRecipientsDigest() {
    return Optional.of(String.join(" ", recipients.keySet()))
        .filter(_ -> hasRecipient())
        .map(all -> digest("recipients", Bytes.ofUtf8(all)).slice(0, 16).toHex());
  }

  /// {@return the public keys to which these keys encrypt, sorted}
  public List<String> publicKeys() {
    return List.copyOf(recipients.keySet());
  }

  /// {@return the [#recipientId] of each of the [#publicKeys]}
  public Set<String> recipientIds() {
    return recipients.keySet().stream().map(this::recipientId).collect(Collectors.toSet());
  }

  /// {@return what stands for a public key in the repository} The key itself is not stored, because
  /// with it anybody could write an object that a bare identity accepts.
  public String recipientId(String publicKey) {
    return digest("recipient-id", Bytes.ofUtf8(publicKey)).slice(0, 8).toHex();
  }

  public boolean hasIdentity() {
    return !identities.readers().isEmpty();
  }

  public boolean hasLinkKey() {
    return !linkKey.isEmpty();
  }

  /// {@return a fresh HMAC-SHA-256 with the link key, or with zeros if there is none}
  public Mac mac() {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(
          new SecretKeySpec(
              hasLinkKey() ? linkKey.toArray() : new byte[LINK_KEY_BYTES], mac.getAlgorithm()));
      return mac;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has HMAC-SHA-256", e);
    }
  }

  /// {@return the keyed digest of some bytes, which is of no use for another purpose}
  public Bytes digest(String purpose, Bytes content) {
    return Bytes.of(mac().doFinal(Bytes.ofUtf8(purpose).plus(content).toArray()));
  }

  /// {@return what tells one link key from another, and nothing of it}
  public String id() {
    return digest("key", Bytes.EMPTY).slice(0, 4).toHex();
  }

  Keys withLinkKey(Bytes key) {
    return new Keys(recipients, identities, key, false, keylessFile);
  }

  /// {@return these keys, known to be the repository's: a seal that does not fit is then damage}
  public Keys confirmed() {
    return new Keys(recipients, identities, linkKey, true, keylessFile);
  }

  boolean isConfirmed() {
    return isConfirmed;
  }

  Bytes linkKey() {
    return linkKey;
  }

  List<RecipientStanzaWriter> recipients() {
    return List.copyOf(recipients.values());
  }

  List<RecipientStanzaReader> identities() {
    return List.copyOf(identities.readers().values());
  }

  private static String otherIdentity(String text) {
    if (text.contains("BEGIN AGE ENCRYPTED FILE")) {
      return "; it is itself encrypted: open it with age -d first";
    }
    if (text.contains("PRIVATE KEY-----")) {
      return "; it is an SSH key, which Fireweed cannot use";
    }
    return text.contains("AGE-PLUGIN-") || text.contains("AGE-SECRET-KEY-PQ-")
        ? "; it is an identity of another kind than X25519, which Fireweed cannot use"
        : "";
  }
}
