package dev.signalbox.jobfile.yaml;

import dev.signalbox.core.error.ErrorCode;

/**
 * Something wrong in a file, and where.
 *
 * @param place where it is
 * @param code as in docs/reference/errors.md
 * @param message what is wrong and what to do
 */
public record Problem(Place place, ErrorCode code, String message) {
  /**
   * A place in a text, counted from 1.
   *
   * @param line the line
   * @param column the character within the line
   */
  public record Place(int line, int column) implements Comparable<Place> {
    public static final Place START = new Place(1, 1);

    @Override
    public int compareTo(Place other) {
      return line != other.line
          ? Integer.compare(line, other.line)
          : Integer.compare(column, other.column);
    }
  }

  /** Returns this problem moved down by the given number of lines. */
  public Problem below(int lines) {
    return new Problem(new Place(place.line() + lines, place.column()), code, message);
  }

  /** {@code file:line:column: SB-…: message}. */
  public String show(String file) {
    return file + ":" + place.line() + ":" + place.column() + ": " + code + ": " + message;
  }
}
