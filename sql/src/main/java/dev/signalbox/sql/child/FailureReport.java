package dev.signalbox.sql.child;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.sql.database.Failure;
import dev.signalbox.sql.split.Excerpt;
import dev.signalbox.sql.split.Statement;

/** Formats a SQL failure with its position in the user's original script. */
final class FailureReport {

  private FailureReport() {}

  static String ofStatement(String program, Statement statement, Failure failure) {
    return coded("statement " + statement.number() + " failed", program, statement, failure);
  }

  /** The report for a statement that is rejected before the program runs. */
  static String ofInvalid(String program, Statement statement, Failure failure) {
    return coded("statement " + statement.number() + " is invalid", program, statement, failure);
  }

  /** Moves the error code of Signalbox's own messages to the front. */
  private static String coded(
      String subject, String program, Statement statement, Failure failure) {
    String message = failure.message();
    boolean extended = statement.kind() == Statement.Kind.EXTENDED;
    ErrorCode code =
        ErrorCode.parse(message)
            .filter(own -> extended || own == ErrorCode.SQL_RESULT_TOO_LARGE)
            .orElse(null);
    if (code == null) {
      return text(ErrorCode.SQL_STATEMENT_FAILED.message(subject), program, statement, failure);
    }
    Failure rest =
        new Failure(code.textOf(message), failure.sqlState(), failure.line(), failure.column());
    return text(code.message(subject), program, statement, rest);
  }

  /** The report starts with {@code subject}, which says what failed. It has no final newline. */
  static String text(String subject, String program, Statement statement, Failure failure) {
    Statement.Part body = statement.body();
    int line = body.line() + Math.max(1, failure.line()) - 1;
    int lineStart = program.lastIndexOf('\n', body.startOffset() - 1) + 1;
    for (int i = body.line(); i < line; i++) {
      lineStart = program.indexOf('\n', lineStart) + 1;
    }
    int offset = -1;
    if (failure.column() >= 0) {
      // The database counts columns from the statement's start, which may be in the middle of a
      // line of the script.
      offset = failure.column() + (failure.line() == 1 ? body.startOffset() : lineStart);
    }

    StringBuilder text = new StringBuilder(subject).append(" at line ").append(line);
    if (offset >= 0) {
      int column = program.codePointCount(lineStart, offset) + 1;
      text.append(", column ").append(column);
    }
    String message = failure.withState();
    int newline = message.indexOf('\n');
    String first = newline < 0 ? message : message.substring(0, newline);
    text.append(": ").append(first).append('\n');
    text.append(Excerpt.of(program, lineStart, offset, line));
    if (newline >= 0) {
      text.append(message.substring(newline + 1).strip()).append('\n');
    }
    return text.toString().strip();
  }
}
