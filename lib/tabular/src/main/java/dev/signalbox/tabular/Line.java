package dev.signalbox.tabular;

import java.util.Arrays;

/**
 * One record of a file, with the line or spreadsheet row at which it starts, from 1.
 *
 * @param hasSumFormula whether one of its cells adds up other rows of its own column
 */
public record Line(long number, String[] texts, Form[] forms, boolean hasSumFormula) {
  public Line(long number, String[] texts, Form[] forms) {
    this(number, texts, forms, false);
  }

  /** How a field is represented in the file. */
  public enum Form {
    /** A missing value, whose text is empty. */
    NULL,
    /** Delimited text without quotes. */
    PLAIN,
    QUOTED,
    /** A string in a typed format, such as JSON. */
    STRING,
    /** A number with a point as its decimal separator and no digit grouping. */
    NUMBER,
    /** A whole number with the leading zeros that its cell's format shows, as in a postal code. */
    PADDED,
    BOOLEAN,
    /** A date or a timestamp in ISO 8601. */
    DATE,
    TIME,
    JSON,
    /** A spreadsheet's error, such as #N/A. */
    ERROR,
    /** A formula whose value was not saved. */
    FORMULA,
    /** The number of a cell that is merged across rows, in a row after its first. */
    REPEATED,
    /** An empty cell that is merged with the one to its left. */
    COVERED
  }

  int size() {
    return texts.length;
  }

  /** The number of fields up to the last that is not blank. */
  int width() {
    int width = texts.length;
    while (width > 0 && texts[width - 1].isBlank()) {
      width--;
    }
    return width;
  }

  boolean hasSameFields(Line other) {
    return Arrays.equals(texts, other.texts) && Arrays.equals(forms, other.forms);
  }

  /** The text of a field without surrounding spaces; empty if the line is shorter. */
  String stripped(int at) {
    return at < texts.length ? texts[at].strip() : "";
  }

  /** Whether the line has neither text nor a delimiter. */
  boolean isBlank() {
    return texts.length <= 1 && width() == 0;
  }
}
