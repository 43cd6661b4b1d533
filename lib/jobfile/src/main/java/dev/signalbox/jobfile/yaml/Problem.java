package dev.signalbox.jobfile.yaml;

import dev.signalbox.core.error.ErrorCode;

/** An error in a file. The message says what is wrong and how to fix it. */
public record Problem(Place place, ErrorCode code, String message) {
  /** A line and column in a text, both counted from 1. */
  public record Place(int line, int column) implements Comparable<Place> {
    public static final Place START = new Place(1, 1);

    @Override
    public int compareTo(Place other) {
      return line != other.line
          ? Integer.compare(line, other.line)
          : Integer.compare(column, other.column);
    }
  }

  public Problem below(int lines) {
    return new Problem(new Place(place.line() + lines, place.column()), code, message);
  }

  /** Formats the problem as {@code file:line:column: CODE: message}. */
  public String show(String file) {
    return file + ":" + place.line() + ":" + place.column() + ": " + code + ": " + message;
  }
}
