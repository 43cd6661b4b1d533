package dev.signalbox.tabular;

import dev.signalbox.core.job.FileFormat;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.tabular.Line.Form;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The names of a file's columns.
 *
 * @param line the header's line number; the rows come after it
 * @param first the position of the first column, which is 0 except in a spreadsheet
 * @param titles the number of lines with text before the header
 * @param guessed whether the line could also be a title or a data row
 */
record Header(List<String> names, long line, int first, int titles, boolean guessed) {
  private static final Pattern YEAR = Pattern.compile("(19|20)\\d\\d");

  private static final Pattern MISSING =
      Pattern.compile("(?i)\\s*(#?n/?a|nan|null|none|\\\\N|[-?])?\\s*");
  private static final Pattern LOCAL_DATE = Pattern.compile("\\d\\d?[./-]\\d\\d?[./-]\\d{4}( .*)?");

  /** A field's apparent type, used to distinguish a header from a data row. */
  private enum Shape {
    EMPTY,
    TEXT,
    NUMBER,
    DATE
  }

  /** Finds the header among the first records, and rejects a file in which it is uncertain. */
  static Header find(List<Line> sample, FileFormat format, boolean spreadsheet) {
    List<Line> lines = sample.stream().filter(line -> line.width() > 0).toList();
    int first = spreadsheet ? firstColumn(lines) : 0;
    if (!format.names().isEmpty()) {
      return new Header(checked(format.names(), 0), 0, first, 0, false);
    }
    if (lines.isEmpty()) {
      throw new TableFileException("the file is empty, but needs a line with the column names");
    }
    boolean given = format.skip() != FileFormat.FIND_HEADER;
    int titles = given ? 0 : titles(lines, first);
    Line header = lines.get(titles);
    List<Line> rows = lines.subList(titles + 1, lines.size());
    if (!given && looksLikeRow(header, rows)) {
      throw new TableFileException(
          "line " + header.number() + " looks like a row, and not like column names",
          "Set \"names\" in \"load\" if the file has no header, or \"skip: %d\" if this is one"
              .formatted(header.number() - 1),
          format.withSkip((int) lines.getFirst().number() - 1));
    }
    if (titles > 0 && !isConfirmed(header, rows)) {
      throw new TableFileException(
          "line %d has one field, and line %d has several"
              .formatted(lines.getFirst().number(), header.number()),
          "Set \"skip: %d\" in \"load\" if the column names are on line %d%s"
              .formatted(
                  header.number() - 1,
                  header.number(),
                  spreadsheet ? "" : ", or set \"delimiter\""),
          format.withSkip((int) lines.getFirst().number() - 1));
    }
    if (!given) {
      rejectSecondHeader(header, rows, format);
    }
    List<String> names =
        Stream.of(header.texts()).limit(header.width()).skip(first).map(String::strip).toList();
    return new Header(
        checked(names, header.number()),
        header.number(),
        first,
        titles,
        !given && !isConfirmed(header, rows));
  }

  /** Fails if the next line looks more like the header, since a title can have as many fields. */
  private static void rejectSecondHeader(Line header, List<Line> rows, FileFormat format) {
    if (rows.size() > 2
        && !isConfirmed(header, rows)
        && confirmations(rows.getFirst(), rows.subList(1, rows.size())) > 1) {
      throw new TableFileException(
          "line %d or line %d can have the column names"
              .formatted(header.number(), rows.getFirst().number()),
          "Set \"skip\" in \"load\" to the number of lines before them",
          format.withSkip((int) header.number() - 1));
    }
  }

  private static int firstColumn(List<Line> lines) {
    return lines.stream()
        .filter(line -> lines.size() == 1 || filled(line) > 1)
        .mapToInt(line -> (int) Stream.of(line.texts()).takeWhile(String::isBlank).count())
        .min()
        .orElse(lines.isEmpty() ? 0 : lines.getLast().width() - 1);
  }

  private static long filled(Line line) {
    return Stream.of(line.texts()).filter(text -> !text.isBlank()).count();
  }

  /** Counts the title lines: leading lines with only one field. */
  private static int titles(List<Line> lines, int first) {
    int count = 0;
    while (count < lines.size() && lines.get(count).width() <= first + 1) {
      count++;
    }
    return count == lines.size() ? 0 : count;
  }

  private static List<String> checked(List<String> names, long line) {
    if (names.contains("")) {
      throw new TableFileException(
          "line " + line + " must have a name for each column; with pandas, pass index=False",
          "If it is not the header, set \"skip\" in \"load\"",
          null);
    }
    Set<String> seen = new HashSet<>();
    for (String name : names) {
      if (!seen.add(name.toLowerCase(Locale.ROOT))) {
        throw new TableFileException(
            "two columns are named " + Quoting.quote(name),
            "To rename them, set \"names\" and \"skip\" in \"load\"",
            null);
      }
    }
    return names;
  }

  /** Whether the line has text above at least one column of numbers or dates. */
  private static boolean isConfirmed(Line header, List<Line> rows) {
    return confirmations(header, rows) > 0;
  }

  private static long confirmations(Line header, List<Line> rows) {
    return IntStream.range(0, header.width())
        .filter(at -> shape(header, at) == Shape.TEXT && shape(rows, at).compareTo(Shape.TEXT) > 0)
        .limit(2)
        .count();
  }

  private static boolean looksLikeRow(Line header, List<Line> rows) {
    boolean numbered =
        IntStream.range(0, header.width())
            .allMatch(at -> header.texts()[at].equals(Integer.toString(at)));
    return !numbered
        && !isConfirmed(header, rows)
        && IntStream.range(0, header.width())
            .anyMatch(
                at ->
                    shape(header, at).compareTo(Shape.TEXT) > 0
                        && shape(header, at) == shape(rows, at)
                        && !isYearAboveAmounts(header, rows, at));
  }

  private static boolean isYearAboveAmounts(Line header, List<Line> rows, int at) {
    return YEAR.matcher(header.texts()[at]).matches()
        && rows.stream()
            .noneMatch(row -> at < row.size() && YEAR.matcher(row.texts()[at]).matches());
  }

  /** The shape that all values of a column share, or TEXT if they differ. */
  private static Shape shape(List<Line> rows, int at) {
    Shape common = Shape.EMPTY;
    for (int row = 0; row < rows.size() && common != Shape.TEXT; row++) {
      Shape shape = shape(rows.get(row), at);
      if (shape != Shape.EMPTY) {
        common = (common == Shape.EMPTY || common == shape) ? shape : Shape.TEXT;
      }
    }
    return common;
  }

  private static Shape shape(Line line, int at) {
    String text = at < line.size() ? line.texts()[at] : "";
    if (text.isBlank() || MISSING.matcher(text).matches()) {
      return Shape.EMPTY;
    }
    if (line.forms()[at] == Form.DATE
        || DateText.isoKind(text) != null
        || LOCAL_DATE.matcher(text).matches()) {
      return Shape.DATE;
    }
    return (text.chars().allMatch(Character::isDigit)
            || NumberText.read(text, '.') != null
            || NumberText.read(text, ',') != null)
        ? Shape.NUMBER
        : Shape.TEXT;
  }
}
