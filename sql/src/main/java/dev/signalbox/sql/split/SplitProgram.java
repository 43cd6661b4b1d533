package dev.signalbox.sql.split;

import java.util.List;

/**
 * A SQL program split into statements.
 *
 * @param statements in source order; a lone semicolon belongs to the next statement
 * @param tail the whitespace, comments and lone semicolons after the last statement
 * @param defects problems that may make the split wrong, such as an unclosed quote or a NUL
 *     character, in source order
 * @param delimiter the delimiter in effect at the end: a semicolon, unless {@code DELIMITER} has
 *     set another
 */
public record SplitProgram(
    List<Statement> statements, String tail, List<Defect> defects, String delimiter) {
  public SplitProgram {
    statements = List.copyOf(statements);
    defects = List.copyOf(defects);
  }
}
