package dev.signalbox.tabular;

/** One record of a file, with the line or spreadsheet row at which it starts, from 1. */
public record Line(long number, String[] texts, Form[] forms) {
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
    BOOLEAN,
    /** A date or a timestamp in ISO 8601. */
    DATE,
    TIME,
    JSON,
    /** A spreadsheet's error, or a formula whose value was not saved. */
    ERROR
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

  /** Whether the line has neither text nor a delimiter. */
  boolean isBlank() {
    return texts.length <= 1 && width() == 0;
  }
}
