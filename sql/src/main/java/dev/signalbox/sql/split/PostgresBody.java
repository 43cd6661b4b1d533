package dev.signalbox.sql.split;

/**
 * Finds statement ends in PostgreSQL. Outside strings, only a routine's {@code BEGIN ATOMIC … END}
 * and a rule's parenthesised commands can contain semicolons.
 */
final class PostgresBody implements Body {
  private enum Creates {
    UNKNOWN,
    ROUTINE,
    RULE,
    /** COPY FROM STDIN is followed by data lines, which are not SQL. */
    COPY,
    OTHER
  }

  private Creates creates = Creates.UNKNOWN;
  private int words;
  private int depth;
  private boolean takesData;
  private String last = "";

  @Override
  public void token(String word) {
    words++;
    switch (creates) {
      case UNKNOWN -> creates = creates(word);
      case ROUTINE -> depth += inRoutine(word);
      case RULE, COPY -> depth += word.equals("(") ? 1 : word.equals(")") ? -1 : 0;
      default -> {}
    }
    if (creates == Creates.COPY && depth == 0 && last.equals("FROM") && word.equals("STDIN")) {
      takesData = true;
    }
    last = word;
  }

  private Creates creates(String word) {
    if (words == 1) {
      return switch (word) {
        case "CREATE" -> Creates.UNKNOWN;
        case "COPY" -> Creates.COPY;
        default -> Creates.OTHER;
      };
    }
    return switch (word) {
      case "OR", "REPLACE" -> Creates.UNKNOWN;
      case "FUNCTION", "PROCEDURE" -> Creates.ROUTINE;
      case "RULE" -> Creates.RULE;
      default -> Creates.OTHER;
    };
  }

  /** Returns the change in depth. Unquoted CASE and END are keywords, except after AS or a dot. */
  private int inRoutine(String word) {
    if (word.equals("ATOMIC") && last.equals("BEGIN")) {
      return 1;
    }
    if (depth == 0 || last.equals("AS") || last.equals(".")) {
      return 0;
    }
    return word.equals("CASE") ? 1 : word.equals("END") ? -1 : 0;
  }

  @Override
  public boolean semicolonEnds() {
    last = ";";
    return depth <= 0;
  }

  @Override
  public boolean takesData() {
    return takesData;
  }

  @Override
  public String missing() {
    return depth <= 0 ? "" : creates == Creates.ROUTINE ? "an END" : "a closing parenthesis";
  }
}
