package dev.signalbox.sql.split;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Finds the end of stored routines in BigQuery, MySQL, MariaDB, Snowflake, Spark and Trino.
 * Everything between BEGIN and END belongs to the statement, including nested IF, CASE and loop
 * blocks.
 *
 * <p>These keywords can also be names ({@code IF(a, b, c)}, a column {@code end}), so they open a
 * block only where a statement may start.
 */
final class CompoundBody implements Body {
  private enum Block {
    BEGIN,
    IF,
    CASE,
    CASE_EXPRESSION,
    LOOP,
    REPEAT,
    /** WHILE or FOR. The header of both ends at DO or LOOP. */
    WHILE
  }

  private enum State {
    /** The statement has not been recognized as a compound one. */
    HEAD,
    /** A routine whose body has not begun. */
    ROUTINE,
    /** Before the BEGIN that comes after declarations. */
    DECLARATIONS,
    BODY,
    /** A single-statement body, or a statement that is not a routine. */
    SIMPLE
  }

  /** Keywords that start a single-statement body, in which no block can open. */
  private static final Set<String> STARTS =
      Set.of(
          "SELECT",
          "RETURN",
          "SET",
          "INSERT",
          "UPDATE",
          "DELETE",
          "REPLACE",
          "CALL",
          "WITH",
          "DO",
          "SIGNAL",
          "RESIGNAL",
          "TRUNCATE",
          "EXECUTE",
          "PREPARE",
          "COMMIT",
          "ROLLBACK",
          "VALUES");

  /** An operand follows these keywords, so END after them is an identifier. */
  private static final Set<String> BEFORE_OPERAND =
      Set.of(
          "CASE",
          "WHEN",
          "THEN",
          "ELSE",
          "AND",
          "OR",
          "NOT",
          "XOR",
          "BETWEEN",
          "LIKE",
          "IN",
          "IS",
          "DIV",
          "MOD",
          "UNTIL",
          "SELECT",
          "BY",
          "WHERE",
          "DISTINCT");

  private static final Set<String> NO_ROUTINE =
      Set.of("TABLE", "VIEW", "INDEX", "DATABASE", "SCHEMA", "USER", "ROLE", "SERVER", "SEQUENCE");

  private final Dialect dialect;
  private final List<Block> open = new ArrayList<>();
  private State state = State.HEAD;

  private int words;
  private int parentheses;
  private String first = "";
  private String routine = "";
  private String last = "";

  /** Whether a statement within the routine's body may begin at the next token. */
  private boolean atStart;

  /** Whether a routine's or handler's body may begin at any following word. */
  private boolean armed;

  private boolean pendingBegin;
  private boolean afterLabel;
  private boolean until;

  CompoundBody(Dialect dialect) {
    this.dialect = dialect;
  }

  @Override
  public void token(String word) {
    words++;
    if (pendingBegin) {
      decideBegin(word);
    }
    if (dialect == Dialect.BIGQUERY && words == 2 && word.equals(":")) {
      // The first two tokens were a label ("name:"), so restart recognition at the next token.
      words = 0;
      state = State.HEAD;
      return;
    }
    switch (state) {
      case HEAD -> head(word);
      case ROUTINE -> routine(word);
      case DECLARATIONS -> begin(word);
      case BODY -> body(word);
      case SIMPLE -> another(word);
    }
    last = word;
  }

  @Override
  public boolean semicolonEnds() {
    if (state == State.DECLARATIONS) {
      atStart = true;
      return false;
    }
    pendingBegin = false;
    if (open.isEmpty()) {
      return true;
    }
    atStart = true;
    armed = false;
    until = false;
    last = ";";
    return false;
  }

  @Override
  public String missing() {
    return state == State.DECLARATIONS ? "a BEGIN" : open.isEmpty() ? "" : "an END";
  }

  private void head(String word) {
    if (words == 1) {
      first = word;
      firstWord(word);
    } else if (first.equals("CREATE")
        || first.equals("ALTER")
        || (first.equals("WITH") && words == 2)) {
      switch (word) {
        case "PROCEDURE", "FUNCTION", "TRIGGER", "EVENT", "TASK", "PACKAGE" -> {
          routine = word;
          state = State.ROUTINE;
        }
        // After "=", the word may be the DEFINER's user name rather than a keyword.
        default -> state = NO_ROUTINE.contains(word) && !last.equals("=") ? State.SIMPLE : state;
      }
    } else {
      state = State.SIMPLE;
    }
  }

  private void firstWord(String word) {
    switch (word) {
      case "BEGIN" -> pendingBegin = true;
      case "DECLARE" -> state = dialect == Dialect.SNOWFLAKE ? State.DECLARATIONS : State.SIMPLE;
      case "CREATE", "ALTER" -> {}
      case "WITH" -> state = dialect == Dialect.TRINO ? state : State.SIMPLE;
      case "IF", "CASE", "LOOP", "WHILE", "REPEAT", "FOR" -> {
        if (dialect == Dialect.MARIADB || dialect == Dialect.BIGQUERY) {
          enter(word);
        } else {
          state = State.SIMPLE;
        }
      }
      default -> state = State.SIMPLE;
    }
  }

  /** Decides from the word after BEGIN whether it starts a block or a transaction. */
  private void decideBegin(String word) {
    pendingBegin = false;
    boolean scripts =
        dialect == Dialect.SNOWFLAKE || dialect == Dialect.SPARK || dialect == Dialect.BIGQUERY;
    boolean block =
        switch (word) {
          case "TRANSACTION", "WORK", "TRAN" -> false;
          case "NAME" -> state == State.BODY;
          case "NOT", "ATOMIC" -> true;
          default -> scripts || state == State.BODY;
        };
    if (block) {
      state = State.BODY;
      open.add(Block.BEGIN);
      atStart = true;
    } else if (state == State.HEAD) {
      state = State.SIMPLE;
    }
  }

  private void routine(String word) {
    int before = parentheses;
    parentheses += word.equals("(") ? 1 : word.equals(")") ? -1 : 0;
    if (parentheses > 0) {
      return;
    }
    boolean conditional = last.equals("PROCEDURE") || last.equals("FUNCTION");
    conditional |= last.equals("TRIGGER") || last.equals("EVENT") || last.equals("TASK");
    if (word.equals("IF") && conditional) {
      return; // This IF belongs to IF NOT EXISTS.
    }
    if (opens(word)) {
      return;
    }
    armed |=
        switch (routine) {
          case "TRIGGER" -> word.equals("ROW");
          case "EVENT" -> word.equals("DO");
          case "TASK" -> word.equals("AS");
          default -> dialect == Dialect.SNOWFLAKE ? word.equals("AS") : before > 0;
        };
  }

  /** Whether the word starts a routine's or handler's body, as a block or a single statement. */
  private boolean opens(String word) {
    if (word.equals("BEGIN") && !last.equals(".") && !last.equals(routine)) {
      enter(word);
      return true;
    }
    if (!armed) {
      return false;
    }
    switch (word) {
      case "IF", "CASE", "LOOP", "WHILE", "REPEAT", "FOR" -> enter(word);
      case "DECLARE" -> {
        if (state == State.ROUTINE) {
          state = State.DECLARATIONS;
        }
      }
      default -> {
        // SET after CHARACTER is part of a type (CHARACTER SET), so it does not start the body.
        if (!STARTS.contains(word) || last.equals("CHARACTER")) {
          return false;
        }
        armed = false;
        if (state == State.ROUTINE) {
          state = State.SIMPLE;
        }
      }
    }
    return true;
  }

  private void enter(String word) {
    state = State.BODY;
    armed = false;
    atStart = true;
    body(word);
  }

  private void begin(String word) {
    if (atStart && word.equals("BEGIN")) {
      state = State.BODY;
      body(word);
    }
    atStart = false;
  }

  private void body(String word) {
    if (open.isEmpty() && !atStart) {
      another(word);
      return;
    }
    if (atStart) {
      start(word);
    } else if (armed && opens(word)) {
      return;
    } else {
      inner(word);
    }
  }

  /** Detects a further function in WITH FUNCTION, which may declare several before its query. */
  private void another(String word) {
    if (first.equals("WITH") && word.equals("FUNCTION") && last.equals(",")) {
      state = State.ROUTINE;
      parentheses = 0;
      armed = false;
    }
  }

  private void start(String word) {
    atStart = false;
    afterLabel = false;
    switch (word) {
      case "BEGIN" -> pendingBegin = true;
      case "IF" -> open.add(Block.IF);
      case "CASE" -> open.add(Block.CASE);
      case "LOOP" -> push(Block.LOOP);
      case "REPEAT" -> push(Block.REPEAT);
      case "WHILE", "FOR" -> open.add(Block.WHILE);
      case "END" -> open.removeLast();
      case "ELSE", "EXCEPTION", "NOT", "ATOMIC" -> atStart = true;
      case "UNTIL" -> until = true;
      case "DECLARE", "ELSEIF", "WHEN" -> {}
      default -> afterLabel = word.isEmpty() || Lexer.isWordStart(word.charAt(0));
    }
  }

  private void push(Block block) {
    open.add(block);
    atStart = true;
  }

  private void inner(String word) {
    Block top = open.getLast();
    switch (word) {
      case ":" -> atStart = afterLabel;
      case "CASE" -> {
        if (!last.equals("END") && !last.equals(".")) {
          open.add(Block.CASE_EXPRESSION);
        }
      }
      case "END" -> {
        if ((top == Block.CASE_EXPRESSION || (until && top == Block.REPEAT)) && operandIsWhole()) {
          open.removeLast();
          until &= top == Block.CASE_EXPRESSION;
        }
      }
      case "THEN" -> atStart = top == Block.IF || top == Block.CASE || top == Block.BEGIN;
      case "DO" -> atStart = top == Block.WHILE;
      case "LOOP" -> atStart = top == Block.WHILE && !last.equals("END");
      case "FOR" -> armed = last.equals("HANDLER");
      default -> {}
    }
    afterLabel = false;
  }

  private boolean operandIsWhole() {
    if (last.isEmpty() || last.equals(")") || last.equals("]")) {
      return true;
    }
    char c = last.charAt(0);
    boolean word = Lexer.isWordStart(c) || Lexer.isDigit(c);
    return word && !BEFORE_OPERAND.contains(last);
  }
}
