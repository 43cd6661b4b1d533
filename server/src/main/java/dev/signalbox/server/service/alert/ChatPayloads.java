package dev.signalbox.server.service.alert;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Builds request bodies for chat services, within their size limits. Alerts quote a task's stderr,
 * so mentions and links in that text are disabled.
 */
final class ChatPayloads {
  /** Slack's recommended maximum. It splits or truncates longer messages. */
  private static final int SLACK_CHARS_MAX = 4_000;

  private static final int DISCORD_CHARS_MAX = 2_000;
  private static final int DISCORD_SUPPRESS_EMBEDS = 1 << 2;

  /** Teams allows 28 KB. This leaves room for JSON escapes and the card's own elements. */
  private static final int TEAMS_TEXT_BYTES_MAX = 10_000;

  private static final String ZERO_WIDTH_SPACE = "\u200b";

  /** Mentions and Markdown links, which Slack ignores but Mattermost and others do not. */
  private static final Pattern MENTION_OR_LINK =
      Pattern.compile("(?<![\\p{L}\\p{N}])@|@(?=everyone|here)|](?=\\()");

  private ChatPayloads() {}

  static Map<String, Object> slack(AlertMessage message) {
    String text = message.text(each -> slackText(each).length() <= SLACK_CHARS_MAX);
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("text", slackText(text));
    body.put("mrkdwn", false);
    return body;
  }

  private static String slackText(String text) {
    String escaped = text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    return MENTION_OR_LINK.matcher(escaped).replaceAll("$0" + ZERO_WIDTH_SPACE);
  }

  static Map<String, Object> discord(AlertMessage message) {
    String text = message.text(each -> discordText(each).length() <= DISCORD_CHARS_MAX);
    return Map.of(
        "content", discordText(text),
        "allowed_mentions", Map.of("parse", List.of()),
        "flags", DISCORD_SUPPRESS_EMBEDS);
  }

  /** A code block, followed by the links, which would not be clickable inside it. */
  private static String discordText(String text) {
    String rest =
        text.lines()
            .filter(line -> AlertText.link(line).isEmpty())
            .collect(Collectors.joining("\n"));
    return codeBlock(rest)
        + text.lines()
            .flatMap(line -> AlertText.link(line).stream())
            .distinct()
            .map(url -> "\n<" + url + ">")
            .collect(Collectors.joining());
  }

  private static String codeBlock(String text) {
    return "```\n" + text.replaceAll("`(?=`)", "`" + ZERO_WIDTH_SPACE) + "\n```";
  }

  static Map<String, Object> teams(AlertMessage message) {
    String text =
        message.text(each -> each.getBytes(StandardCharsets.UTF_8).length <= TEAMS_TEXT_BYTES_MAX);
    Map<String, Object> card =
        Map.of(
            "type",
            "AdaptiveCard",
            "version",
            "1.2",
            "msteams",
            Map.of("width", "Full"),
            "body",
            text.lines().map(ChatPayloads::teamsLine).toList());
    Map<String, Object> attachment =
        Map.of("contentType", "application/vnd.microsoft.card.adaptive", "content", card);
    return Map.of("type", "message", "attachments", List.of(attachment));
  }

  /** Uses a TextRun because a TextBlock would render Markdown in the alert's text. */
  private static Map<String, Object> teamsLine(String line) {
    Map<String, Object> run = new LinkedHashMap<>(Map.of("type", "TextRun", "text", line));
    AlertText.link(line)
        .ifPresent(url -> run.put("selectAction", Map.of("type", "Action.OpenUrl", "url", url)));
    return Map.of(
        "type", "RichTextBlock",
        "spacing", "None",
        "inlines", List.of(run));
  }
}
