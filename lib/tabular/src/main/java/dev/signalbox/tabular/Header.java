package dev.signalbox.tabular;

import dev.signalbox.core.job.FileFormat;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.tabular.Line.Form;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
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
 * @param notes messages about the names that the file does not have in this form
 */
record Header(
    List<String> names, long line, int first, int titles, boolean guessed, List<String> notes) {
  private static final int TITLES_MAX = 30;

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
    boolean ranged = !format.options().range().isEmpty();
    int first = (spreadsheet && !ranged) ? firstColumn(lines) : 0;
    if (!format.names().isEmpty()) {
      List<String> names = new ArrayList<>(format.names());
      return new Header(names, 0, first, 0, false, nameEmpty(names));
    }
    if (lines.isEmpty()) {
      throw new TableFileException("the file is empty, but needs a line with the column names");
    }
    boolean given = ranged || format.skip() != FileFormat.FIND_HEADER;
    int lone = given ? 0 : titles(lines, first);
    int titles = given ? 0 : belowCaptions(lines, lone, first);
    Line header = lines.get(titles);
    List<Line> rows = lines.subList(titles + 1, lines.size());
    if (!given && titles == lone) {
      rejectUncertain(lines, titles, format, spreadsheet);
    }
    int end = end(header, rows, spreadsheet);
    List<String> names =
        new ArrayList<>(IntStream.range(first, end).mapToObj(header::stripped).toList());
    List<String> notes = new ArrayList<>();
    if (titles > lone && hasGroups(lines.get(titles - 1), header)) {
      addGroups(lines.get(--titles), first, names);
      notes.add(
          "The names are joined from lines %d and %d."
              .formatted(header.number() - 1, header.number()));
    }
    if (!given && isTable(lines.subList(0, lone), first)) {
      notes.add(
          WarningCode.LOAD_HEADER.prefix()
              + "the lines before %d look like a table of their own, and are skipped. If they are titles, set \"skip: %d\" in \"load\"."
                  .formatted(header.number(), header.number() - 1));
    }
    if (!given && mayBeTitle(header, rows)) {
      notes.add(
          WarningCode.LOAD_HEADER.prefix()
              + "line %d is read as the header, but looks like a title. If the column names are on line %d, set \"skip: %d\" in \"load\"."
                  .formatted(
                      header.number(), rows.getFirst().number(), rows.getFirst().number() - 1));
    }
    notes.addAll(nameEmpty(names));
    notes.addAll(numberRepeated(names));
    return new Header(
        names, header.number(), first, titles, !given && !isConfirmed(header, rows), notes);
  }

  /** Whether an empty line follows, and then one with names above numbers or dates. */
  private static boolean mayBeTitle(Line header, List<Line> rows) {
    return rows.size() > 1
        && rows.getFirst().number() > header.number() + 1
        && !isConfirmed(header, rows)
        && isConfirmed(rows.getFirst(), rows.subList(1, rows.size()))
        && hasOnlyNames(rows.getFirst(), rows.subList(1, rows.size()));
  }

  /** Whether lines of one field are several numbers, or records with another delimiter. */
  private static boolean isTable(List<Line> lone, int first) {
    return lone.stream().filter(line -> shape(line, first) == Shape.NUMBER).count() > 1
        || (lone.size() > 1
            && ",;\t|".chars().anyMatch(delimiter -> haveEqualFields(lone, first, delimiter)));
  }

  private static boolean haveEqualFields(List<Line> lone, int first, int delimiter) {
    LongSummaryStatistics counts =
        lone.stream()
            .mapToLong(
                line ->
                    line.stripped(first)
                        .replace(", ", "")
                        .chars()
                        .filter(c -> c == delimiter)
                        .count())
            .summaryStatistics();
    return counts.getMin() > 0 && counts.getMin() == counts.getMax();
  }

  private static void rejectUncertain(
      List<Line> lines, int titles, FileFormat format, boolean spreadsheet) {
    Line header = lines.get(titles);
    List<Line> rows = lines.subList(titles + 1, lines.size());
    if (looksLikeRow(header, rows)) {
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
          skipAdvice(lines, titles) + (spreadsheet ? "" : ", or set \"delimiter\""),
          format.withSkip((int) lines.getFirst().number() - 1));
    }
    rejectSecondHeader(header, rows, format);
    int first = spreadsheet ? firstColumn(lines) : 0;
    // pandas and R leave the first column unnamed. Other gaps suggest a title or a row.
    boolean gaps =
        IntStream.range(first + 1, end(header, rows, spreadsheet))
            .anyMatch(at -> header.stripped(at).isEmpty() && shape(rows, at) != Shape.EMPTY);
    if (header.width() <= first || (gaps && !isConfirmed(header, rows))) {
      throw new TableFileException(
          "line " + header.number() + " lacks the names of some columns, and may not be the header",
          "Set \"skip\" in \"load\" to the number of lines before the header, or \"names\" if there is none",
          format.withSkip((int) header.number() - 1));
    }
  }

  /**
   * Names a line only if no row can be above it, and no later line looks more like the header. A
   * title can contain the delimiter, and a row can have texts such as * above numbers.
   */
  private static String skipAdvice(List<Line> lines, int titles) {
    boolean spaced = isProse(lines.getLast());
    List<Line> rest =
        lines.stream()
            .skip(titles)
            .dropWhile(line -> line.stripped(0).startsWith("# ") || (!spaced && isProse(line)))
            .toList();
    int width = rest.stream().mapToInt(Line::width).max().orElse(0);
    rest =
        rest.stream().dropWhile(line -> line.width() < width && 2 * filled(line) <= width).toList();
    int named = -1;
    for (int at = 0; at < Math.min(rest.size(), TITLES_MAX) && named < 0; at++) {
      List<Line> rows = rest.subList(at + 1, rest.size());
      named = (isConfirmed(rest.get(at), rows) && hasOnlyNames(rest.get(at), rows)) ? at : -1;
    }
    if (rest.isEmpty()
        || named > 0
        || rest.getFirst().width() < width
        || !hasOnlyNames(rest.getFirst(), rest.subList(1, rest.size()))) {
      return "Set \"skip\" in \"load\" to the number of lines before the column names";
    }
    Line header = rest.getFirst();
    return "Set \"skip: %d\" in \"load\" if the column names are on line %d (%s)"
        .formatted(
            header.number() - 1, header.number(), Quoting.quote(String.join(", ", header.texts())));
  }

  /** Whether a space follows each delimiter, as in a sentence. */
  private static boolean isProse(Line line) {
    return IntStream.range(1, line.width()).allMatch(at -> line.texts()[at].startsWith(" "));
  }

  private static boolean hasOnlyNames(Line line, List<Line> rows) {
    return IntStream.range(0, line.width()).allMatch(at -> isName(line, rows, at));
  }

  /**
   * The position after the last column. A column without a name counts if it has values, and in a
   * text file also a field in the header. Otherwise the row may have a delimiter too many.
   */
  private static int end(Line header, List<Line> rows, boolean spreadsheet) {
    int widest =
        rows.stream()
            .filter(row -> spreadsheet || row.size() == header.size())
            .mapToInt(Line::width)
            .max()
            .orElse(0);
    return Math.max(header.width(), widest);
  }

  /**
   * Finds a header below captions: lines that leave columns with values unnamed, and that are much
   * emptier than the header or group its names. Returns {@code top} if there is none.
   */
  private static int belowCaptions(List<Line> lines, int top, int first) {
    long fullest = 0;
    for (int at = top + 1; at < Math.min(lines.size() - 1, TITLES_MAX); at++) {
      Line above = lines.get(at - 1);
      Line line = lines.get(at);
      boolean groups = hasGroups(above, line);
      // A header that is merged across rows is in each of them.
      boolean repeats = filled(line) > 1 && above.hasSameFields(line);
      fullest = Math.max(fullest, (groups || repeats) ? 0 : filled(above));
      if (2 * fullest < filled(line) + (fullest == 1 ? 1 : 0)) {
        List<Line> rows = lines.subList(at + 1, lines.size());
        boolean names =
            IntStream.range(first, line.width()).allMatch(each -> isName(line, rows, each))
                && IntStream.range(first, line.width())
                    .anyMatch(
                        each ->
                            shape(line, each) != Shape.EMPTY
                                && shape(rows, each).compareTo(Shape.TEXT) > 0);
        if (names || !groups) {
          return names ? at : top;
        }
      }
      if (groups) {
        fullest = Math.max(fullest, filled(above));
      }
    }
    return top;
  }

  private static boolean isName(Line line, List<Line> rows, int at) {
    if (shape(line, at).compareTo(Shape.TEXT) <= 0) {
      return true;
    }
    // A single number such as 2000 can be an amount.
    return isYearAboveAmounts(line, rows, at)
        && Stream.of(line.texts()).filter(YEAR.asMatchPredicate()).count() > 2;
  }

  /** Whether the line directly above has several texts, and one is merged across names. */
  private static boolean hasGroups(Line above, Line line) {
    return above.number() + 1 == line.number()
        && filled(above) > 1
        && IntStream.range(0, above.size())
            .anyMatch(at -> above.forms()[at] == Form.COVERED && !line.stripped(at).isEmpty());
  }

  private static void addGroups(Line above, int first, List<String> names) {
    String group = "";
    for (int at = first; at < Math.min(above.size(), first + names.size()); at++) {
      group = above.forms()[at] == Form.COVERED ? group : above.stripped(at);
      String name = names.get(at - first);
      names.set(at - first, group.equals(name) ? name : (group + " " + name).strip());
    }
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

  /** Names each unnamed column by its position, and returns a note for each. */
  private static List<String> nameEmpty(List<String> names) {
    List<String> notes = new ArrayList<>();
    Set<String> taken = folded(names);
    for (int at = 0; at < names.size(); at++) {
      if (names.get(at).isEmpty()) {
        names.set(at, unused("column_" + (at + 1), taken));
        notes.add(
            "Column %d has no name, and is loaded as %s."
                .formatted(at + 1, Quoting.quote(names.get(at))));
      }
    }
    return notes;
  }

  private static List<String> numberRepeated(List<String> names) {
    List<String> notes = new ArrayList<>();
    Set<String> taken = folded(names);
    Set<String> seen = new HashSet<>();
    for (int at = 0; at < names.size(); at++) {
      if (!seen.add(names.get(at).toLowerCase(Locale.ROOT))) {
        names.set(at, unused(names.get(at), taken));
        notes.add(
            "Column %d repeats a name, and is loaded as %s."
                .formatted(at + 1, Quoting.quote(names.get(at))));
      }
    }
    return notes;
  }

  private static Set<String> folded(List<String> names) {
    return new HashSet<>(names.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList());
  }

  private static String unused(String name, Set<String> taken) {
    String free = name;
    for (int count = 2; !taken.add(free.toLowerCase(Locale.ROOT)); count++) {
      free = name + "_" + count;
    }
    return free;
  }

  /** Whether the line has text above at least one column of numbers or dates. */
  static boolean isConfirmed(Line header, List<Line> rows) {
    return confirmations(header, rows) > 0;
  }

  private static long confirmations(Line header, List<Line> rows) {
    return IntStream.range(0, header.width())
        .filter(at -> shape(header, at) == Shape.TEXT && shape(rows, at).compareTo(Shape.TEXT) > 0)
        .limit(2)
        .count();
  }

  /** Whether each field of the line is of a kind that its column has in these rows. */
  boolean resembles(Line line, List<Line> rows) {
    int end = first + names.size();
    for (int at = first; at < end; at++) {
      int column = at;
      Shape own = shape(line, at);
      Shape usual = shape(rows, at);
      if (own == Shape.EMPTY
          ? rows.stream().noneMatch(row -> shape(row, column) == Shape.EMPTY)
          : (usual.compareTo(Shape.TEXT) > 0 && usual != own)) {
        return false;
      }
    }
    // One or two texts can be any sentence.
    return line.width() <= end
        && (filled(line) > 2
            || IntStream.range(first, end)
                .anyMatch(at -> shape(line, at).compareTo(Shape.TEXT) > 0));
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
    if (text.isBlank() || line.forms()[at] == Form.ERROR || MISSING.matcher(text).matches()) {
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
