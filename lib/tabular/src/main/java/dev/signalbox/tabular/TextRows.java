package dev.signalbox.tabular;

import dev.signalbox.core.job.FileFormat;
import dev.signalbox.core.job.LoadOptions;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.tabular.Line.Form;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The lines of a file between its header and its footer, with one field for each column. */
public final class TextRows {
  private final FileLayout layout;
  private final LoadOptions options;
  private final Header header;

  /** The fields of a line that repeats the header, as joined files have; empty if none can. */
  private final String[] repeated;

  private final Set<String> notes = new LinkedHashSet<>();

  public TextRows(FileLayout layout, FileFormat format) throws IOException {
    this(layout, format, layout.sample());
  }

  TextRows(FileLayout layout, FileFormat format, List<Line> sample) {
    this.layout = layout;
    this.options = format.options();
    this.header = layout.header(sample, format);
    this.repeated = layout.keys().isPresent() ? new String[0] : headerFields(sample, header);
    notes.addAll(layout.notes());
    if (header.titles() > 0) {
      notes.add("The header is on line " + header.line() + ". The lines before it are skipped.");
    }
    notes.addAll(header.notes());
  }

  private static String[] headerFields(List<Line> sample, Header header) {
    Line own =
        sample.stream().filter(line -> line.number() == header.line()).findAny().orElse(null);
    if (header.names().size() > 1) {
      return own == null ? header.names().toArray(String[]::new) : own.texts();
    }
    if (own == null) {
      return new String[0];
    }
    // A single column of texts can have its own name as a value.
    List<Line> rows =
        sample.stream()
            .filter(line -> line.number() > own.number())
            .filter(line -> !hasFields(line, own.texts()))
            .toList();
    return Header.isConfirmed(own, rows) ? own.texts() : new String[0];
  }

  /** Each joined file can start with a byte order mark, after which quotes stay in the field. */
  private static boolean hasFields(Line line, String[] fields) {
    int size = fields.length;
    if (size == 0
        || line.size() != size
        || !Arrays.equals(line.texts(), 1, size, fields, 1, size)) {
      return false;
    }
    String first = line.texts()[0];
    return first.equals(fields[0])
        || (first.startsWith("\ufeff") && first.replaceAll("[\ufeff\"]", "").equals(fields[0]));
  }

  public List<String> names() {
    return header.names();
  }

  long headerLine() {
    return header.line();
  }

  /** Whether the column names could be a title or a row of data. */
  public boolean hasGuessedHeader() {
    return header.guessed();
  }

  /** What a user should know about the lines that have been read. */
  public List<String> notes() {
    return new ArrayList<>(notes);
  }

  /** Opens the rows from the start. */
  public Lines open() throws IOException {
    Lines all = layout.lines().open();
    Lines body = layout.keys().isPresent() ? all : new Footer(all, layout, header, options, notes);
    boolean skipsHeaders = options.infers() && options.footer() != 0;
    Sums sums = (layout.keys().isPresent() || options.footer() == 0) ? null : new Sums(header);
    return new Lines() {
      private boolean noted;

      private boolean isSkippedHeader(Line line) {
        boolean repeats = hasFields(line, repeated);
        if (repeats && !noted) {
          noted = true;
          notes.add(
              skipsHeaders
                  ? "Line %d repeats the header. Such lines are skipped.".formatted(line.number())
                  : WarningCode.LOAD_HEADER.prefix()
                      + "line %d repeats the header, and is loaded as a row."
                          .formatted(line.number()));
        }
        return repeats && skipsHeaders;
      }

      @Override
      public @Nullable Line next() throws IOException {
        try {
          Line each = body.next();
          while (each != null && (!isRow(each) || isSkippedHeader(each))) {
            each = body.next();
          }
          if (sums != null && each != null) {
            sums.check(each);
          } else if (sums != null) {
            sums.sumRow().ifPresent(TextRows.this::warnOfSum);
          }
          return each == null ? null : fields(each);
        } catch (CharacterCodingException e) {
          throw layout.undecodable();
        }
      }

      @Override
      public void close() throws IOException {
        body.close();
      }
    };
  }

  private void warnOfSum(Line row) {
    if (notes.stream().noneMatch(note -> note.startsWith(WarningCode.LOAD_FOOTER.prefix()))) {
      notes.add(
          WarningCode.LOAD_FOOTER.prefix()
              + "line %d looks like the sum of other rows, and is loaded as a row. \"footer\" in \"load\" leaves out last lines, and \"footer: 0\" says that all are rows."
                  .formatted(row.number()));
    }
  }

  /** Whether a line is a data row. A blank line counts (as NULL) only in a one-column text file. */
  private boolean isRow(Line each) {
    boolean empty =
        layout.isSpreadsheet()
            ? each.width() == 0
            : (layout.delimiter() != 0 && header.names().size() > 1 && each.isBlank());
    return each.number() > header.line() && !empty;
  }

  private Line fields(Line row) {
    int end = header.first() + header.names().size();
    if (row.size() == end && header.first() == 0) {
      return row;
    }
    boolean before = Stream.of(row.texts()).limit(header.first()).anyMatch(text -> !text.isBlank());
    boolean tooShort = row.size() < end && layout.delimiter() != 0 && !options.shortRows();
    if (before || row.width() > end || tooShort) {
      throw misfit(row, tooShort);
    }
    String[] texts = new String[header.names().size()];
    Form[] forms = new Form[texts.length];
    for (int at = 0; at < texts.length; at++) {
      boolean present = header.first() + at < row.size();
      texts[at] = present ? row.texts()[header.first() + at] : "";
      forms[at] = present ? row.forms()[header.first() + at] : Form.NULL;
    }
    return new Line(row.number(), texts, forms);
  }

  private TableFileException misfit(Line row, boolean tooShort) {
    if (layout.isSpreadsheet()) {
      return new TableFileException(
          "line " + row.number() + " has a cell outside the table's columns",
          "Set \"range\" in \"load\" to the table's cells, such as B3:F",
          null);
    }
    return new TableFileException(
        "line %d: expected %d fields, but found %d"
            .formatted(row.number(), header.names().size(), row.size()),
        (tooShort
                ? "If the missing fields are NULL, set \"short-rows: true\" in \"load\". If the line is below the table, set \"footer\""
                : "If the header lacks names, set \"names\" and \"skip: %d\" in \"load\""
                    .formatted(header.line()))
            + ". If the header is not on line %d, set \"skip\". If the delimiter is wrong, set \"delimiter\""
                .formatted(Math.max(1, header.line())),
        null);
  }
}
