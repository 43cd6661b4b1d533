package dev.signalbox.sql.database;

/**
 * Why a statement failed.
 *
 * @param message the database's message, without its source excerpt
 * @param sqlState five characters, or empty if the database gives none
 * @param line the line in the statement's body, from 1; 0 if unknown
 * @param column the column in chars, from 0; -1 if unknown
 */
public record Failure(String message, String sqlState, int line, int column) {
  /** A failure at {@code offset} chars into the statement's body. */
  public static Failure at(String message, String sqlState, String body, int offset) {
    int lineStart = body.lastIndexOf('\n', offset - 1) + 1;
    int line = 1 + (int) body.substring(0, lineStart).chars().filter(c -> c == '\n').count();
    return new Failure(message, sqlState, line, offset - lineStart);
  }

  public Failure without(Secrets secrets) {
    return new Failure(secrets.mask(message), sqlState, line, column);
  }

  public static Failure withoutPlace(String message, String sqlState) {
    return new Failure(message, sqlState, 0, -1);
  }

  /** The message, with the SQLSTATE in its first line, which becomes the task's message. */
  public String withState() {
    String text = message.stripLeading();
    String first = text.lines().findFirst().orElse("");
    return (sqlState.isEmpty() || first.contains("SQLSTATE: " + sqlState))
        ? text
        : first + " (SQLSTATE " + sqlState + ")" + text.substring(first.length());
  }
}
