package dev.signalbox.server.platform.config;

import java.util.List;

/**
 * The e-mail settings of an alert channel.
 *
 * @param user the login name; empty if the mail server needs none
 * @param password a reference: {@code env:NAME} or {@code file:/PATH}
 */
public record MailConfig(String from, List<String> to, String user, String password) {
  static final MailConfig NONE = new MailConfig("", List.of(), "", "");

  public MailConfig {
    to = List.copyOf(to);
  }

  static MailConfig from(Settings settings, String channelKey) {
    MailConfig mail =
        new MailConfig(
            settings.named(channelKey + "from", MailConfig::address, ""),
            settings.namedMany(channelKey + "to", MailConfig::address),
            settings.named(channelKey + "user", text -> text, ""),
            settings.unshown(channelKey + "password", DataSourceConfig::passwordReference, ""));
    if (mail.from.isEmpty() || mail.to.isEmpty()) {
      settings.reject(
          channelKey + "url", "is a mail server, so the channel needs \"from\" and \"to\"");
    }
    if (mail.user.isEmpty() != mail.password.isEmpty()) {
      settings.reject(channelKey + "url", "needs both \"user\" and \"password\" to log in");
    }
    return mail;
  }

  private static String address(String text) {
    if (!text.matches("[^\\s@<>,;]+@[^\\s@<>,;]+")) {
      throw new IllegalArgumentException("is not an e-mail address such as ops@example.org");
    }
    return text;
  }
}
