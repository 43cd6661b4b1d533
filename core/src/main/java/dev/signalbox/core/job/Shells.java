package dev.signalbox.core.job;

import java.util.regex.Pattern;

/** Recognizes the scripts that a POSIX shell runs. */
public final class Shells {
  private static final Pattern SHEBANG =
      Pattern.compile("#![ \\t]*(?:\\S*/env[ \\t]+(?:-S[ \\t]*)?|\\S*/)(?:ba|da|k|z|a)?sh(?=\\s)");

  private Shells() {}

  /** Whether the script has no {@code #!} line, or that of a shell. */
  public static boolean isShellScript(String text) {
    return !text.startsWith("#!") || SHEBANG.matcher(text).lookingAt();
  }
}
