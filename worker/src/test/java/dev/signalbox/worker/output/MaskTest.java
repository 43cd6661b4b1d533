package dev.signalbox.worker.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.Identity;
import dev.signalbox.core.text.Quoting;
import java.io.ByteArrayOutputStream;
import java.net.URLEncoder;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Checks that secrets are masked wherever the stream is split. */
final class MaskTest {
  private static final long SEED = Long.getLong("signalbox.seed", 0);
  private static final List<String> SECRETS =
      List.of("pass word/1", "pass word/1 and more", "aaaaaaab", "short", "several\nlines");

  private static String masked(Random random, String text) {
    byte[] bytes = text.getBytes(UTF_8);
    Mask mask = new Mask(SECRETS);
    ByteArrayOutputStream seen = new ByteArrayOutputStream();
    for (int from = 0; from < bytes.length; ) {
      int to = Math.min(bytes.length, from + random.nextInt(6));
      seen.writeBytes(mask.pass(Arrays.copyOfRange(bytes, from, to)));
      from = to;
    }
    seen.writeBytes(mask.rest());
    return seen.toString(UTF_8);
  }

  @Test
  void secretsAreReplacedWhereverTheyAreCut() {
    String text =
        "é pass word/1 pass word/1 and more pass word/1 and aaaaaaaaaaab short several\n"
            + "lines pass w";
    for (long seed = SEED; seed < SEED + 500; seed++) {
      assertThat(masked(new Random(seed), text))
          .as("seed %d", seed)
          .isEqualTo("é *** *** *** and aaaa*** short *** pass w");
    }
  }

  @Test
  void masksSecretsInCommonEncodings() {
    String secret = SECRETS.getFirst();
    String line = Base64.getEncoder().encodeToString((secret + "\n").getBytes(UTF_8));
    for (String form :
        List.of(
            Base64.getEncoder().encodeToString(secret.getBytes(UTF_8)),
            URLEncoder.encode(secret, UTF_8),
            "pass%20word%2F1",
            "pass%20word/1",
            "pass\\ word\\/1",
            "several\\nlines",
            "7061737320776f\n72642f31",
            "%70ass+word%2f1")) {
      assertThat(Mask.hide("<" + form + ">", SECRETS)).as(form).isEqualTo("<***>");
    }
    assertThat(Mask.hide(line, SECRETS)).startsWith("***").hasSizeLessThan(8);
  }

  @Test
  void masksSecretsInsideLongerBase64Text() {
    String secret = "0123456789".repeat(20);
    for (String user : List.of("", "a", "ab", "app:")) {
      byte[] text = (user + secret + " and more").getBytes(UTF_8);
      String plain = Base64.getEncoder().encodeToString(text);
      String seen = Mask.hide(plain, List.of(secret));
      assertThat(seen).as(user).contains("***").hasSizeLessThan(30);
      String lines = Base64.getMimeEncoder(76, new byte[] {'\n'}).encodeToString(text);
      assertThat(Mask.hide(lines, List.of(secret))).as(user).contains("***").hasSizeLessThan(32);
    }
  }

  @Test
  void buffersPossibleSecretPrefix() {
    Mask mask = new Mask(SECRETS);
    assertThat(mask.pass("user: pass ".getBytes(UTF_8))).asString(UTF_8).isEqualTo("user: ");
    assertThat(mask.pass("port".getBytes(UTF_8))).asString(UTF_8).isEqualTo("pass port");
  }

  @Test
  void secretsAreReplacedInJson() {
    List<String> secrets = List.of("a\"b\\c&dé-0123");
    assertThat(Mask.hide("a\\\"b\\\\c&d\\u00e9-0123 a\\\"b\\\\c\\u0026dé-0123", secrets))
        .isEqualTo("*** ***");
  }

  @Test
  void theLinesOfAKeyAreReplacedOneByOne() {
    List<String> secrets = List.of("{\n  0123456789abcdef\n  fedcba9876543210\n}\n");
    assertThat(Mask.hide("{ 0123456789abcdef fedcba9876543210 }", secrets))
        .isEqualTo("{ *** *** }");
  }

  @Test
  void aMessageHidesASecretThatItsQuotingHasChanged() {
    List<String> secrets = List.of("long-".repeat(20), "tab\tin-value");
    assertThat(
            secrets.stream()
                .map(
                    secret ->
                        Mask.hideInMessage(Quoting.quote("out/" + secret) + " is bad", secrets)))
        .containsExactly("\"out/***…\" is bad", "\"out/***\" is bad");
    assertThat(Mask.hideInMessage("too long… to read", secrets)).isEqualTo("too long… to read");
  }

  @Test
  void anyIdentityTokenIsReplacedWholeWhereverItIsCut() {
    for (long seed = SEED; seed < SEED + 200; seed++) {
      Random random = new Random(seed);
      byte[] rest = new byte[300 + random.nextInt(300)];
      random.nextBytes(rest);
      String token =
          Identity.TOKEN_START + "." + Base64.getUrlEncoder().withoutPadding().encodeToString(rest);
      String lines =
          Base64.getMimeEncoder(76, new byte[] {'\n'}).encodeToString(token.getBytes(UTF_8));
      byte[] text = ("a=\"" + token + "\"\n" + lines + "\n\nnext " + token).getBytes(UTF_8);
      Mask mask = new Mask(List.of(Identity.TOKEN_START));
      StringBuilder seen = new StringBuilder();
      for (int at = 0, end; at < text.length; at = end) {
        end = Math.min(text.length, at + 1 + random.nextInt(200));
        seen.append(new String(mask.pass(Arrays.copyOfRange(text, at, end)), UTF_8));
      }
      assertThat(seen + new String(mask.rest(), UTF_8))
          .as("seed " + seed)
          .isEqualTo("a=\"***\"\n***\n\nnext ***");
    }
  }

  @Test
  void theBeginningOfASecretBeforeAnEllipsisIsReplaced() {
    for (long seed = SEED; seed < SEED + 50; seed++) {
      assertThat(masked(new Random(seed), "bad pass word…, several lin…, pass…, pass word."))
          .isEqualTo("bad ***…, ***…, pass…, pass word.");
    }
  }

  @Test
  void masksASecretWhoseFirstCharacterIsEscaped() {
    assertThat(Mask.hide("<\\tpass\\\"word>", List.of("\tpass\"word"))).isEqualTo("<***>");
  }
}
