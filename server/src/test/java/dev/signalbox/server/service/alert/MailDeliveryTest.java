package dev.signalbox.server.service.alert;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.server.platform.config.AlertConfig.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.subethamail.smtp.MessageHandler;
import org.subethamail.smtp.RejectException;
import org.subethamail.smtp.server.SMTPServer;

/** Retries against an SMTP server that is slow, or rejects recipients or content. */
class MailDeliveryTest {
  private static final String ANN = "ann@example.org";
  private static final String BOB = "bob@example.org";

  private record Mail(String to, String text) {
    String messageId() {
      return text.lines().filter(line -> line.startsWith("Message-ID:")).findFirst().orElseThrow();
    }
  }

  private final List<Mail> mails = new CopyOnWriteArrayList<>();
  private final Map<String, Integer> rejectedRecipients = new ConcurrentHashMap<>();
  private final Map<String, Integer> rejectedTexts = new ConcurrentHashMap<>();
  private volatile Duration replyDelay = Duration.ZERO;
  private SMTPServer server;
  private SendingFixture ops;

  private final class Handler implements MessageHandler {
    private final List<String> recipients = new ArrayList<>();

    @Override
    public void from(String from) {}

    @Override
    public void recipient(String recipient) throws RejectException {
      Integer code = rejectedRecipients.get(recipient);
      if (code != null) {
        throw new RejectException(code, "not for " + recipient);
      }
      recipients.add(recipient);
    }

    @Override
    public String data(InputStream data) throws IOException, RejectException {
      String text = new String(data.readAllBytes(), UTF_8);
      for (Map.Entry<String, Integer> rejected : rejectedTexts.entrySet()) {
        if (text.contains(rejected.getKey())) {
          throw new RejectException(rejected.getValue(), "not this text");
        }
      }
      recipients.forEach(to -> mails.add(new Mail(to, text)));
      try {
        Thread.sleep(replyDelay);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      return "queued";
    }

    @Override
    public void done() {}
  }

  @BeforeEach
  void start() {
    server =
        SMTPServer.port(0)
            .bindAddress(InetAddress.getLoopbackAddress())
            .messageHandlerFactory(context -> new Handler())
            .build();
    server.start();
    ops = new SendingFixture(Kind.EMAIL, "smtp://127.0.0.1:" + server.getPortAllocated(), ANN, BOB);
  }

  @AfterEach
  void stop() {
    server.stop();
  }

  @Test
  @Tag("slow")
  void slowServerGetsNoDuplicate() {
    replyDelay = Duration.ofSeconds(11);
    ops.fail("s1", "gone");
    replyDelay = Duration.ZERO;
    ops.pass(60);
    assertThat(mails).extracting(Mail::to).containsExactly(ANN, BOB);
  }

  @Test
  void aTemporarilyRejectedRecipientGetsTheSameMessageLater() {
    rejectedRecipients.put(BOB, 451);
    ops.fail("s1", "gone");
    ops.pass(200);
    assertThat(ops.box().error()).contains("451", BOB);
    rejectedRecipients.clear();
    ops.pass(2_000);
    assertThat(mails).extracting(Mail::to).containsExactly(ANN, BOB);
    assertThat(mails.getLast().messageId()).isEqualTo(mails.getFirst().messageId());
    assertThat(ops.box().owed().isEmpty()).isTrue();
    assertThat(ops.box().error()).isEmpty();
  }

  @Test
  void aTemporarilyRejectedRecipientGetsItAfterARestart() {
    rejectedRecipients.put(BOB, 451);
    ops.fail("s1", "gone");
    rejectedRecipients.clear();
    ops.restart();
    ops.pass(1);
    assertThat(mails).extracting(Mail::to).contains(BOB);
    assertThat(mails).extracting(Mail::messageId).containsOnly(mails.getFirst().messageId());
  }

  @Test
  void fullMailboxDoesNotDelayOtherRecipients() {
    rejectedRecipients.put(BOB, 452);
    ops.fail("s1", "gone");
    ops.fail("s2", "gone");
    assertThat(mails).extracting(Mail::to).containsExactly(ANN, ANN);
    rejectedRecipients.clear();
    ops.pass(2_000);
    assertThat(mails).extracting(Mail::to).containsExactly(ANN, ANN, BOB, BOB);
    assertThat(mails.stream().map(Mail::messageId).distinct()).hasSize(2);
  }

  @Test
  void aRecipientThatIsThenRejectedPermanentlyIsGivenUp() {
    rejectedRecipients.put(BOB, 451);
    ops.fail("s1", "gone");
    rejectedRecipients.put(BOB, 550);
    ops.pass(60);
    assertThat(ops.box().owed().isEmpty()).isTrue();
    assertThat(mails).extracting(Mail::to).containsExactly(ANN);
  }

  @Test
  void rejectedContentDoesNotBlockTheChannel() {
    rejectedTexts.put("server s1", 554);
    ops.fail("s1", "gone");
    ops.pass(2);
    assertThat(ops.box().error()).startsWith("dropped").contains("554");
    ops.fail("s2", "gone");
    assertThat(mails).extracting(Mail::to).containsExactly(ANN, BOB);
  }

  @Test
  void aTemporaryFailureAfterTheDataIsRetriedInFull() {
    rejectedTexts.put("server s1", 451);
    ops.fail("s1", "gone");
    ops.pass(60);
    rejectedTexts.clear();
    ops.pass(32);
    assertThat(mails).hasSize(2).allMatch(mail -> mail.text().contains("gone"));
  }
}
