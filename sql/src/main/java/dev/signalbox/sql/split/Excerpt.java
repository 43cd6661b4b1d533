package dev.signalbox.sql.split;

/** Shows a place in a program: its line, with a caret below the column. */
public final class Excerpt {
  private static final int WIDTH = 100;

  private Excerpt() {}

  public static String of(String program, TextPosition place) {
    int lineStart = program.offsetByCodePoints(place.offset(), 1 - place.column());
    return of(program, lineStart, place.offset(), place.line());
  }

  /** Each line ends with a newline. An {@code offset} of -1 omits the line with the caret. */
  public static String of(String program, int lineStart, int offset, int line) {
    StringBuilder text = new StringBuilder();
    int newline = program.indexOf('\n', lineStart);
    int lineEnd = newline < 0 ? program.length() : newline;
    // For a very long line, show only the text around the position.
    int from = Math.max(lineStart, Math.max(offset, lineStart) - WIDTH / 2);
    from = offset - lineStart < WIDTH ? lineStart : from;
    String shown = program.substring(from, Math.min(lineEnd, from + WIDTH)).stripTrailing();
    String number = Integer.toString(line);
    text.append("  ").append(number).append(" | ").append(shown).append('\n');
    if (offset >= 0) {
      text.append("  ").append(" ".repeat(number.length())).append(" | ");
      for (int i = from; i < offset; i++) {
        // Keep tabs, so that the caret lines up at any tab width.
        text.append(program.charAt(i) == '\t' ? '\t' : ' ');
      }
      text.append("^\n");
    }
    return text.toString();
  }
}
