package dev.signalbox.cli.shell;

import java.util.List;
import java.util.Locale;

/** A meta-command of the prompt, such as {@code \d}. Its argument may be empty. */
record ShellCommand(String name, String argument) {
  static final List<String> NAMES = List.of("\\q", "\\?", "\\d");

  static final String HELP =
      """
      End a statement with ; and Enter. Tab completes keywords, tables and columns.
      Ctrl-C stops a statement or discards the input. Ctrl-D exits.

        \\d          list tables
        \\d TABLE    list the columns of a table
        \\q          quit

      All statements share one session. Settings, variables, temporary tables and an open
      transaction persist until you quit, or lose contact with the server for a minute.""";

  static boolean isOne(String line) {
    String text = line.strip();
    return text.startsWith("\\") || List.of("exit", "quit", "help").contains(lower(text));
  }

  static ShellCommand of(String line) {
    String text = line.strip();
    String[] words = text.replaceFirst(";$", "").split("\\s+", 2);
    String name =
        switch (lower(words[0])) {
          case "exit", "quit" -> "\\q";
          case "help", "\\h", "\\help" -> "\\?";
          default -> words[0];
        };
    return new ShellCommand(name, words.length > 1 ? words[1] : "");
  }

  private static String lower(String text) {
    return text.toLowerCase(Locale.ROOT);
  }
}
