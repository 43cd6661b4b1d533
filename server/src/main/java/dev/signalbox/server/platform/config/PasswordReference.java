package dev.signalbox.server.platform.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Resolves a password reference in the configuration: {@code env:NAME} or {@code file:/PATH}. */
public final class PasswordReference {
  private PasswordReference() {}

  /** Fails with a message for users if the variable or file is missing. */
  public static String read(String reference, UnaryOperator<@Nullable String> environment)
      throws IOException {
    if (reference.startsWith("env:")) {
      String variable = reference.substring("env:".length());
      String value = environment.apply(variable);
      if (value == null) {
        throw new IOException("the server has no environment variable " + variable);
      }
      return value;
    }
    Path file = Path.of(reference.substring("file:".length()));
    try {
      // Strips the trailing newline that editors add.
      return Files.readString(file).stripTrailing();
    } catch (IOException e) {
      throw new IOException("the server cannot read " + e, e);
    }
  }
}
