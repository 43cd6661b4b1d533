package dev.signalbox.server.notify;

import dev.signalbox.server.config.MailConfig;
import jakarta.mail.Message;
import jakarta.mail.MessagingException;
import jakarta.mail.SendFailedException;
import jakarta.mail.Session;
import jakarta.mail.Transport;
import jakarta.mail.internet.MimeMessage;
import java.net.URI;
import java.time.Duration;
import java.util.Properties;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Hands messages to a mail server by SMTP. A password is sent over TLS only. */
final class Mailer {
  private static final Logger LOG = LoggerFactory.getLogger(Mailer.class);

  private final Session session;
  private final MailConfig config;
  private final String password;

  Mailer(URI server, MailConfig config, String password, Duration timeout) {
    this.config = config;
    this.password = password;
    boolean implicitTls = server.getScheme().equals("smtps");
    Properties properties = new Properties();
    properties.put("mail.from", config.from());
    properties.put("mail.smtp.host", server.getHost());
    properties.put(
        "mail.smtp.port", server.getPort() > 0 ? server.getPort() : implicitTls ? 465 : 25);
    properties.put("mail.smtp.ssl.enable", implicitTls);
    properties.put("mail.smtp.ssl.checkserveridentity", true);
    // A relay that asks for no login often has a certificate that nobody has signed.
    properties.put("mail.smtp.starttls.required", !implicitTls && !config.user().isEmpty());
    properties.put("mail.smtp.connectiontimeout", (int) timeout.toMillis());
    properties.put("mail.smtp.timeout", (int) timeout.toMillis());
    // One mailbox that was closed must not silence the channel for everybody else.
    properties.put("mail.smtp.sendpartial", true);
    session = Session.getInstance(properties);
  }

  Receivers.Answer send(AlertMessage alert) {
    try {
      MimeMessage mail = new MimeMessage(session);
      mail.setFrom();
      mail.setRecipients(Message.RecipientType.TO, String.join(",", config.to()));
      mail.setSubject("[Signalbox] " + alert.subject(), "UTF-8");
      mail.setText(alert.text() + "\n", "UTF-8");
      mail.setHeader(Receivers.ID, alert.id());
      mail.setHeader("Auto-Submitted", "auto-generated");
      if (config.user().isEmpty()) {
        Transport.send(mail);
      } else {
        Transport.send(mail, config.user(), password);
      }
      return new Receivers.Answer(true, "the mail server has taken it");
    } catch (MessagingException e) {
      Exception cause = e.getNextException() == null ? e : e.getNextException();
      String why = String.valueOf(cause.getMessage()).replaceAll("\\s+", " ").strip();
      if (reachedSomebody(e)) {
        LOG.warn("event=alert-recipient-refused message={} reason=\"{}\"", alert.id(), why);
        return new Receivers.Answer(true, "but not to everybody: " + why);
      }
      return new Receivers.Answer(false, "SMTP: " + why);
    }
  }

  private static boolean reachedSomebody(MessagingException e) {
    return e instanceof SendFailedException failed
        && failed.getValidSentAddresses() != null
        && failed.getValidSentAddresses().length > 0;
  }
}
