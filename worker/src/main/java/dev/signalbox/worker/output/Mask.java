package dev.signalbox.worker.output;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.Identity;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Replaces secrets in a stream of bytes by {@code ***}, wherever its parts are cut: what may be the
 * beginning of one is held back until more comes. What comes of a stream does not depend on its
 * parts. Belongs to one thread.
 */
public final class Mask {
  /** What is shorter is found in words that are no secret. */
  static final int BYTES_MIN = Bounds.MASKED_BYTES_MIN;

  /** The same for one line of a secret that has several. */
  private static final int LINE_CHARS_MIN = 16;

  private static final byte[] STARS = "***".getBytes(UTF_8);

  /** The longest first, for one may begin with another. */
  private final List<SecretEncoding> secrets;

  private final boolean[] first = new boolean[256];
  private byte[] held = {};

  Mask(Collection<String> values) {
    secrets =
        values.stream()
            .flatMap(Mask::formsOf)
            .sorted(
                Comparator.comparingInt((SecretEncoding form) -> form.bytes().length).reversed())
            .toList();
    secrets.forEach(form -> form.begins(first));
  }

  /** The start that all identity tokens have in common stands for all of them. */
  private static Stream<SecretEncoding> formsOf(String value) {
    byte[] bytes = value.getBytes(UTF_8);
    if (bytes.length < BYTES_MIN) {
      return Stream.empty();
    }
    return value.equals(Identity.TOKEN_START)
        ? forms(bytes).stream().map(SecretEncoding.Continued::new)
        : forms(bytes).stream();
  }

  private static List<SecretEncoding> forms(byte[] value) {
    List<SecretEncoding> forms =
        new ArrayList<>(List.of(new SecretEncoding.Plain(value), new SecretEncoding.InUrl(value)));
    String whole = new String(value, UTF_8);
    // Writers of JSON differ in which characters they give by number.
    Stream.of(whole, numbered(whole, c -> c > '~'), numbered(whole, c -> "<>&".indexOf(c) >= 0))
        .distinct()
        .forEach(each -> forms.add(new SecretEncoding.Escaped(each.getBytes(UTF_8))));
    // A message in one line has single spaces for all white space.
    forms.add(new SecretEncoding.Cut(value));
    if (!whole.isBlank()) {
      forms.add(new SecretEncoding.Cut(whole.strip().replaceAll("\\s+", " ").getBytes(UTF_8)));
    }
    // As the log of a pod has it.
    forms.add(new SecretEncoding.Plain(whole.replace("\r\n", "\n").getBytes(UTF_8)));
    // As a shell traces it.
    forms.add(new SecretEncoding.Plain(whole.replace("'", "'\\''").getBytes(UTF_8)));
    // A key of many lines is also printed indented, or with blanks for its line ends.
    whole
        .lines()
        .map(String::strip)
        .filter(line -> line.length() >= LINE_CHARS_MIN && !line.equals(whole))
        .forEach(line -> forms.add(new SecretEncoding.Plain(line.getBytes(UTF_8))));
    for (HexFormat hex : List.of(HexFormat.of(), HexFormat.of().withUpperCase())) {
      forms.add(new SecretEncoding.Wrapped(hex.formatHex(value).getBytes(UTF_8)));
    }
    for (Base64.Encoder code : List.of(Base64.getEncoder(), Base64.getUrlEncoder())) {
      forms.add(new SecretEncoding.Wrapped(code.encode(value)));
      // Within a longer text it begins at any of three places, and its ends share letters.
      for (int before = 0; before < 3; before++) {
        byte[] text = new byte[before + value.length];
        System.arraycopy(value, 0, text, before, value.length);
        byte[] all = code.withoutPadding().encode(text);
        forms.add(
            new SecretEncoding.Wrapped(
                Arrays.copyOfRange(all, (before * 8 + 5) / 6, text.length * 8 / 6)));
      }
    }
    return forms;
  }

  /** With some characters as JSON's escapes have them after the backslash: é is u00e9. */
  private static String numbered(String text, IntPredicate which) {
    return text.chars()
        .mapToObj(
            c -> which.test(c) ? "u" + HexFormat.of().toHexDigits((char) c) : Character.toString(c))
        .collect(Collectors.joining());
  }

  /** A whole text without the secrets in it. */
  public static String hide(String text, Collection<String> secrets) {
    Mask mask = new Mask(secrets);
    return new String(mask.pass(text.getBytes(UTF_8), true), UTF_8);
  }

  /**
   * The same for an error message, which may quote a name with "?" for control characters, and cut
   * it off with "…".
   */
  public static String hideInMessage(String message, Collection<String> secrets) {
    if (message.isEmpty() || secrets.isEmpty()) {
      return message;
    }
    Mask mask =
        new Mask(
            secrets.stream()
                .flatMap(value -> Stream.of(value, value.replaceAll("\\p{Cntrl}", "?")))
                .distinct()
                .toList());
    String[] parts = new String(mask.pass(message.getBytes(UTF_8), true), UTF_8).split("…", -1);
    for (int i = 0; i < parts.length - 1; i++) {
      byte[] shown = mask.pass(parts[i].getBytes(UTF_8));
      if (mask.rest().length >= BYTES_MIN) {
        parts[i] = new String(shown, UTF_8) + "***";
      }
    }
    return String.join("…", parts);
  }

  /** The bytes that may be seen now, of those held back and of these. */
  byte[] pass(byte[] more) {
    return pass(more, false);
  }

  /** What was held back, for nothing more comes. */
  byte[] rest() {
    return pass(new byte[0], true);
  }

  private byte[] pass(byte[] more, boolean last) {
    if (secrets.isEmpty()) {
      return more;
    }
    byte[] bytes = Arrays.copyOf(held, held.length + more.length);
    System.arraycopy(more, 0, bytes, held.length, more.length);
    ByteArrayOutputStream seen = new ByteArrayOutputStream(bytes.length);
    int at = 0;
    while (at < bytes.length) {
      int length = first[bytes[at] & 0xff] ? secretAt(bytes, at, last) : 0;
      if (length < 0) {
        break;
      }
      if (length == 0) {
        seen.write(bytes[at++]);
      } else {
        seen.writeBytes(STARS);
        at += length;
      }
    }
    held = Arrays.copyOfRange(bytes, at, bytes.length);
    return seen.toByteArray();
  }

  /** The length of the secret there; 0 if there is none, -1 if that depends on what comes next. */
  private int secretAt(byte[] bytes, int at, boolean last) {
    for (SecretEncoding secret : secrets) {
      int length = secret.lengthAt(bytes, at, last);
      if (length > 0 || (length < 0 && !last)) {
        return length;
      }
    }
    return 0;
  }
}
