package dev.signalbox.tabular;

import dev.signalbox.core.job.LoadOptions;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.tabular.Line.Form;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads the lines after a header. It holds back those that could be below the table. */
final class Footer implements Lines {
  private static final int NOTES_MAX = 100;
  private static final Pattern TOTAL =
      Pattern.compile("(?i)((grand )?totals?|totale|totaal|sum|summe|gesamt(summe|ergebnis)?):?");

  private static final Pattern TRAILER =
      Pattern.compile("(?i)(trailer|trl|eof|footer|(row|record)s?[ _]?count|rows|records):?");

  /** A line and its repetitions, because a spreadsheet can export a million empty lines. */
  private record Run(Line line, long count) {}

  private final Lines in;
  private final FileLayout layout;
  private final Header header;
  private final LoadOptions options;
  private final Set<String> notes;
  private final Deque<Run> held = new ArrayDeque<>();

  /** The number of held lines that have text. */
  private int filled;

  /** Whether the held lines are known to be rows. */
  private boolean released;

  private boolean afterGap;
  private long previous;
  private long rowCount;
  private @Nullable Line lastRow;

  /** The held line that is labelled as totals. */
  private @Nullable Line totals;

  Footer(Lines in, FileLayout layout, Header header, LoadOptions options, Set<String> notes) {
    this.in = in;
    this.layout = layout;
    this.header = header;
    this.options = options;
    this.notes = notes;
  }

  @Override
  public @Nullable Line next() throws IOException {
    boolean finds = options.footer() == LoadOptions.FIND_FOOTER;
    if (options.footer() == 0 || (finds && header.names().size() == 1)) {
      return in.next();
    }
    released &= !held.isEmpty();
    while (!released && filled <= (finds ? NOTES_MAX : options.footer())) {
      Line line = in.next();
      if (line == null) {
        released = finds ? keepsEnd() : dropEnd();
        return released ? take() : null;
      }
      if (line.number() > header.line()) {
        released = finds && isRow(line);
        if (released && held.isEmpty()) {
          return line;
        }
        hold(line);
      }
    }
    return take();
  }

  /** Whether the line is not empty, totals, or a note: a lone text that follows an empty line. */
  private boolean isRow(Line line) {
    int width = line.width();
    afterGap |= width == 0 || (layout.isSpreadsheet() && line.number() > previous + 1);
    previous = line.number();
    if (width == 0 || (rowCount > 0 && afterGap && width <= header.first() + 1 && isText(line))) {
      return false;
    }
    String label = firstText(line);
    boolean isTotals =
        rowCount > 0 && "tTgGsS".indexOf(label.charAt(0)) >= 0 && TOTAL.matcher(label).matches();
    totals = isTotals ? line : null;
    afterGap &= isTotals;
    rowCount++;
    lastRow = isTotals ? null : line;
    return !isTotals;
  }

  private static boolean isText(Line line) {
    int at = line.width() - 1;
    return line.forms()[at] != Form.DATE
        && DateText.isoKind(line.texts()[at]) == null
        && line.texts()[at].chars().anyMatch(Character::isLetter);
  }

  private void hold(Line line) {
    Run last = held.peekLast();
    boolean repeats =
        last != null
            && line.width() == 0
            && line.number() == last.line.number() + last.count
            && line.hasSameFields(last.line);
    if (last != null && repeats) {
      held.removeLast();
      held.add(new Run(last.line, last.count + 1));
    } else {
      held.add(new Run(line, 1));
      filled += line.width() > 0 ? 1 : 0;
    }
  }

  private Line take() {
    Run run = held.removeFirst();
    Line line = run.line;
    if (run.count > 1) {
      held.addFirst(
          new Run(new Line(line.number() + 1, line.texts(), line.forms()), run.count - 1));
    }
    filled -= line.width() > 0 ? 1 : 0;
    return line;
  }

  /** Decides about the held lines at the end of the file, and returns whether they are rows. */
  private boolean keepsEnd() throws IOException {
    warnOfTrailer();
    Line last = totals;
    totals = null;
    if (last != null) {
      Sums.Match match = compare(last, 0);
      if (options.infers() && match.terms() > 1) {
        // Total can also be a name.
        notes.add(
            ((match.contradicted() && !match.precise() && !match.gap())
                    ? WarningCode.LOAD_FOOTER.prefix()
                        + "line %d may be totals or a row, because only some of its numbers are sums, and is skipped. Set \"footer\" in \"load\"; 0 keeps it."
                    : "Line %d has the sum of the rows, and is skipped with any lines after it. \"footer: 0\" in \"load\" keeps it.")
                .formatted(last.number()));
        held.clear();
        filled = 0;
        return false;
      }
      notes.add(
          WarningCode.LOAD_FOOTER.prefix()
              + "line %d looks like totals, and is loaded as a row. To leave it out, set \"footer: %d\" in \"load\"."
                  .formatted(
                      last.number(),
                      held.stream()
                          .filter(run -> run.line.number() >= last.number() && run.line.width() > 0)
                          .count()));
      return !held.isEmpty();
    }
    if (options.infers()) {
      return dropEnd();
    }
    Line note = firstNote();
    if (note != null) {
      notes.add(
          WarningCode.LOAD_FOOTER.prefix()
              + "line %d looks like a note, and is loaded as a row. To leave it out, set \"footer: %d\" in \"load\"."
                  .formatted(note.number(), filled));
    }
    return !held.isEmpty();
  }

  /** A trailer has the number of rows, after a label that is unlike the rows' first values. */
  private void warnOfTrailer() throws IOException {
    Line last = lastRow;
    lastRow = null;
    // The count may include the header and the trailer.
    if (last == null
        || rowCount < 2
        || IntStream.range(2 * header.first() + 2, 2 * last.size())
            .mapToDouble(at -> Sums.number(last, at))
            .noneMatch(count -> count >= rowCount - 1 && count <= rowCount + 1 && count % 1 == 0)) {
      return;
    }
    String label = last.stripped(header.first());
    List<String> above =
        layout.sample().stream()
            .filter(row -> row.number() > header.line() && row.number() < last.number())
            .filter(row -> row.width() > 0)
            .map(row -> row.stripped(header.first()))
            .toList();
    boolean isOtherType = label.equals("T") && Set.copyOf(above).equals(Set.of("D"));
    boolean isAmongNumbers =
        label.matches("[\\p{L} :]+")
            && above.stream().allMatch(text -> text.matches("[\\d.:/ -]+"));
    if (isOtherType || isAmongNumbers || TRAILER.matcher(label).matches()) {
      notes.add(
          WarningCode.LOAD_FOOTER.prefix()
              + "line %d looks like a trailer with the number of rows, and is loaded as a row. To leave it out, set \"footer: 1\" in \"load\"."
                  .formatted(last.number()));
    }
  }

  /** Compares the line's fields, from this one on, with the rows above it. */
  private Sums.Match compare(Line last, int from) throws IOException {
    Sums sums = new Sums(header);
    try (Lines all = layout.lines().open()) {
      for (Line line = all.next();
          line != null && line.number() < last.number();
          line = all.next()) {
        if (line.number() > header.line() && line.width() > 0) {
          sums.add(line);
        }
      }
    }
    return sums.match(last, from);
  }

  /** Whether the first line that the job calls its footer has no sign of being one. */
  private boolean mayBeRow(Line line) throws IOException {
    int columns = header.names().size();
    boolean followsRows = held.getFirst().line.width() > 0;
    if (!followsRows
        || (line.size() < columns && !layout.isSpreadsheet() && !options.shortRows())
        || Sums.LABEL.matcher(firstText(line)).find()) {
      return false;
    }
    List<Line> rows =
        layout.sample().stream()
            .filter(row -> row.number() > header.line() && row.number() < line.number())
            .filter(row -> row.width() > 0)
            .toList();
    // The first column has the label of totals. A number there is an id, and a sum by chance.
    return header.resembles(line, rows)
        && compare(line, header.first() + (columns > 1 ? 1 : 0)).terms() == 0;
  }

  private boolean dropEnd() throws IOException {
    Line note = firstNote();
    if (note != null && options.footer() != LoadOptions.FIND_FOOTER && mayBeRow(note)) {
      notes.add(
          WarningCode.LOAD_FOOTER.prefix()
              + "line %d looks like a row, but is skipped because of \"footer: %d\" in \"load\". The file may be incomplete, or have no footer."
                  .formatted(note.number(), options.footer()));
    } else if (note != null) {
      notes.add(
          (options.footer() == LoadOptions.FIND_FOOTER
                  ? WarningCode.LOAD_FOOTER.prefix()
                      + "the lines from %d (%s) look like notes, and are skipped. \"footer\" in \"load\" sets their number."
                  : "The lines from %d (%s) are the footer, and are skipped.")
              .formatted(note.number(), Quoting.quote(firstText(note))));
    } else if (!layout.isSpreadsheet() && held.stream().anyMatch(run -> !run.line.isBlank())) {
      notes.add("The last lines have only delimiters, and are skipped.");
    }
    held.clear();
    filled = 0;
    return false;
  }

  private @Nullable Line firstNote() {
    return held.stream().map(Run::line).filter(line -> line.width() > 0).findFirst().orElse(null);
  }

  static String firstText(Line line) {
    int at = 0;
    while (line.texts()[at].isBlank()) {
      at++;
    }
    return line.stripped(at);
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
