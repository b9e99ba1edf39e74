package io.fireweed.settings;

import io.fireweed.archive.object.Keys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// The keys that a machine needs to back up, as they are typed. They cannot read a backup.
public record WritingKeys(List<String> recipients, String linkKey) {
  private static final Pattern LINK_KEY = Pattern.compile("(?i)FIREWEED-LINK-KEY-\\w+");

  public WritingKeys {
    recipients = List.copyOf(recipients);
  }

  /// {@return those of a file that [SettingsFile] accepts, if it encrypts}
  public static Optional<WritingKeys> find(Path file, Map<String, String> environment)
      throws IOException {
    Optional<Setting> encryption = SettingsFile.top(file, environment).find("encryption");
    return encryption.isEmpty()
        ? Optional.empty()
        : Optional.of(of(SettingsFile.encryptionOf(encryption.get())));
  }

  static WritingKeys of(Section encryption) throws IOException {
    String text =
        encryption.find("link-key").isPresent()
            ? encryption.require("link-key").text()
            : encryption
                .find("link-key-file")
                .orElseGet(() -> encryption.require("identity-file"))
                .fileText();
    return new WritingKeys(
        encryption.require("recipients").items().stream()
            .flatMap(item -> item.words().stream())
            .toList(),
        LINK_KEY.matcher(text).results().findFirst().orElseThrow().group());
  }

  /// @param where names them in a message about a mistyped one
  public Keys parse(String where) {
    Keys keys = Keys.NONE.withSecrets(linkKey, where);
    for (String recipient : recipients) {
      keys = keys.withRecipient(recipient, where);
    }
    return keys;
  }

  @Override
  public String toString() {
    return "a link key and " + recipients;
  }

  /// {@return them as lines of the configuration}
  public String yaml() {
    return "encryption:\n  recipients: [%s]\n  link-key: %s\n"
        .formatted(String.join(", ", recipients), linkKey);
  }
}
