package dev.signalbox.core.access;

import dev.signalbox.core.token.SecretSeal;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Rules for re-encrypting a secret, or its former values, with a newer key. */
public final class Reencryption {
  private Reencryption() {}

  /** Whether any part of the value is encrypted with a key older than this generation. */
  public static boolean isDue(SharedValue value, int generation) {
    return (value.kind() == SharedValue.Kind.SECRET
            || value.kind() == SharedValue.Kind.RETIRED_SECRET)
        && value.location().isEmpty()
        && value
            .text()
            .lines()
            .anyMatch(line -> SecretSeal.generation(ciphertext(line)) < generation);
  }

  public static String text(SharedValue value, UnaryOperator<String> reencrypt) {
    return value
        .text()
        .lines()
        .map(line -> line.substring(0, line.indexOf(' ') + 1) + reencrypt.apply(ciphertext(line)))
        .collect(Collectors.joining("\n"));
  }

  /**
   * A version that detects changes to the value. It goes into the log, so it must not depend on the
   * ciphertext: an attacker with the old key could test guesses even against a hash of it.
   */
  public static String version(SharedValue value) {
    return value.timeMs() + " " + text(value, part -> "g" + SecretSeal.generation(part));
  }

  /** Strips the leading number and space from a line of {@link RetiredSecrets}. */
  private static String ciphertext(String line) {
    return line.substring(line.indexOf(' ') + 1);
  }
}
