package dev.signalbox.sql.split;

/**
 * Finds statement ends in SQLite. A trigger's body contains semicolons, so {@code [EXPLAIN …]
 * CREATE [TEMP|TEMPORARY] TRIGGER} ends only at a semicolon that follows {@code ; END}, as in the
 * sqlite3 shell.
 */
final class TriggerBody implements Body {
  private enum At {
    START,
    EXPLAIN,
    CREATE,
    TRIGGER,
    OTHER
  }

  private At at = At.START;
  private boolean afterSemicolon;
  private boolean afterEnd;

  @Override
  public void token(String word) {
    at =
        switch (at) {
          case START ->
              switch (word) {
                case "EXPLAIN" -> At.EXPLAIN;
                case "CREATE" -> At.CREATE;
                default -> At.OTHER;
              };
          case EXPLAIN -> word.equals("CREATE") ? At.CREATE : At.EXPLAIN;
          case CREATE ->
              switch (word) {
                case "TEMP", "TEMPORARY" -> At.CREATE;
                case "TRIGGER" -> At.TRIGGER;
                default -> At.OTHER;
              };
          case TRIGGER, OTHER -> at;
        };
    afterEnd = afterSemicolon && word.equals("END");
    afterSemicolon = false;
  }

  @Override
  public boolean semicolonEnds() {
    afterSemicolon = true;
    return at != At.TRIGGER || afterEnd;
  }

  @Override
  public String missing() {
    return at == At.TRIGGER && !afterEnd ? "the END of its trigger" : "";
  }
}
