package io.fireweed.agent.monitor;

import java.util.regex.Pattern;

/// Spells a text so that a chat shows it as it is. Whoever writes to etcd chooses the names of
/// keys, and must not be able to put a link or a mention into an alarm.
///
/// The text goes into one code block, because the chats have no escape for Markdown in common.
final class ChatText {
  /// Slack splits a longer message, as Mattermost may. The second part would have no code block.
  private static final int SLACK_MAX_LENGTH = 4000;

  /// Discord refuses a longer message.
  private static final int DISCORD_MAX_LENGTH = 2000;

  private static final String OPENING = "```\n";
  private static final String CLOSING = "\n```";
  private static final String OMISSION = " ... ";
  private static final String ZERO_WIDTH_SPACE = "\u200b";

  /// Matches the first character of a mention such as `@all`, for chats that find one even in a
  /// code block. It does not match the names of points such as `@latest`, because people copy those
  /// into commands.
  private static final Pattern MENTION =
      Pattern.compile("(?<![\\p{L}\\p{N}])@(?=\\p{L})(?!(?:latest|proven)\\b|rev:|pin:)");

  private ChatText() {}

  /// Both read links and mentions in angle brackets before they look for code blocks. Slack decodes
  /// three entities. Mattermost shows them as they are, so an ampersand that begins none of them
  /// stays, as in the location of a repository.
  static String forSlackAndMattermost(String text) {
    String escaped =
        text.replaceAll("&(?=amp;|lt;|gt;)", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    return block(MENTION.matcher(escaped).replaceAll("@" + ZERO_WIDTH_SPACE), SLACK_MAX_LENGTH);
  }

  static String forDiscord(String text) {
    return block(text, DISCORD_MAX_LENGTH);
  }

  private static String block(String text, int maxLength) {
    String inner = text.replaceAll("`(?=`)", "`" + ZERO_WIDTH_SPACE);
    return OPENING + shortened(inner, maxLength - OPENING.length() - CLOSING.length()) + CLOSING;
  }

  /// Leaves out the middle, because the next command stands at the end.
  private static String shortened(String text, int maxLength) {
    if (text.length() <= maxLength) {
      return text;
    }
    int half = (maxLength - OMISSION.length()) / 2;
    int resumed = text.length() - half;
    return text.substring(0, Character.isLowSurrogate(text.charAt(half)) ? half - 1 : half)
        + OMISSION
        + text.substring(Character.isLowSurrogate(text.charAt(resumed)) ? resumed + 1 : resumed);
  }
}
