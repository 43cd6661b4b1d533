package dev.signalbox.ml.run;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.sql.extended.Expression.Name;
import dev.signalbox.sql.extended.ExtendedException;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/** Reads RFC 4180 records, and tells quoted fields from others, which decides their type. */
public final class CsvReader implements AutoCloseable {
  private static final int RECORD_CHARS_MAX = 16 << 20;
  private static final int END = -1;
  private static final char BYTE_ORDER_MARK = '\ufeff';

  /** An empty field without quotes is NULL. */
  public record Field(String text, boolean quoted) {
    public boolean isNull() {
      return text.isEmpty() && !quoted;
    }
  }

  private final Reader in;
  private final char delimiter;
  private final BiFunction<Long, String, ExtendedException> problems;
  private final char[] buffer = new char[1 << 16];
  private int at;
  private int filled;
  private long line = 1;
  private long recordLine = 1;
  private int recordChars;

  CsvReader(Path file, Name table) throws IOException {
    this(
        Files.newBufferedReader(file),
        ',',
        (line, what) ->
            new ExtendedException(
                ErrorCode.TO_RUN_INVALID_CSV,
                "line %d of the image's CSV file for \"%s\": %s. No table was changed."
                    .formatted(line, table.text(), what),
                table.offset()));
  }

  /**
   * @param problems makes the error from a line number and a reason
   */
  public CsvReader(
      Reader in, char delimiter, BiFunction<Long, String, ExtendedException> problems) {
    this.in = in;
    this.delimiter = delimiter;
    this.problems = problems;
  }

  /** The next record; empty at the end of the file. */
  public List<Field> next() throws IOException {
    if (line == 1) {
      accept(BYTE_ORDER_MARK);
    }
    recordLine = line;
    recordChars = 0;
    List<Field> fields = new ArrayList<>();
    if (peek() == END) {
      return fields;
    }
    do {
      fields.add(accept('"') ? quoted() : plain());
    } while (accept(delimiter));
    boolean ended = accept('\r');
    if (!accept('\n') && !ended && peek() != END) {
      throw problem("text follows a closing quote");
    }
    return fields;
  }

  private Field plain() throws IOException {
    StringBuilder text = new StringBuilder();
    for (int c = peek(); c != END && c != delimiter && c != '\n' && c != '\r'; c = peek()) {
      text.append(take());
    }
    return new Field(text.toString(), false);
  }

  private Field quoted() throws IOException {
    StringBuilder text = new StringBuilder();
    while (peek() != END) {
      char c = take();
      if (c == '"' && !accept('"')) {
        return new Field(text.toString(), true);
      }
      text.append(c);
    }
    throw problem("a quote is not closed");
  }

  private boolean accept(char wanted) throws IOException {
    if (peek() != wanted) {
      return false;
    }
    take();
    return true;
  }

  private char take() {
    if (++recordChars > RECORD_CHARS_MAX) {
      throw problem("the row is longer than " + RECORD_CHARS_MAX + " characters");
    }
    line += buffer[at] == '\n' ? 1 : 0;
    return buffer[at++];
  }

  private int peek() throws IOException {
    if (at == filled) {
      try {
        filled = Math.max(0, in.read(buffer));
      } catch (CharacterCodingException e) {
        throw problem("the text at or after this line is not UTF-8");
      }
      at = 0;
    }
    return at == filled ? END : buffer[at];
  }

  public ExtendedException problem(String what) {
    return problems.apply(recordLine, what);
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
