package dev.signalbox.core.token;

import java.util.List;

/**
 * How much of a run a client has fetched.
 *
 * @param changes the number of state changes delivered
 * @param turn the ordinal of the attempt to read first next time, so that a verbose attempt cannot
 *     starve the others
 * @param positions the output positions of attempts that the client has seen start but not end, by
 *     ordinal; a missing attempt is at its start
 * @param delivered the delivered output of tasks whose pods a later attempt may adopt, by task
 */
public record Cursor(int changes, int turn, List<Position> positions, List<Delivered> delivered) {
  /**
   * The most entries in {@code positions} and {@code delivered} together. The output of further
   * attempts is not read until one of these has been read to its end.
   */
  public static final int POSITIONS_MAX = 256;

  public static final Cursor START = new Cursor(0, 0, List.of());

  public Cursor {
    positions = List.copyOf(positions);
    delivered = List.copyOf(delivered);
    if (changes < 0 || turn < 0 || positions.size() + delivered.size() > POSITIONS_MAX) {
      throw new IllegalArgumentException("a cursor out of bounds");
    }
  }

  public Cursor(int changes, int turn, List<Position> positions) {
    this(changes, turn, positions, List.of());
  }

  public Cursor with(List<Delivered> others) {
    return new Cursor(changes, turn, positions, others);
  }

  /**
   * How much of one pod's output the client has received.
   *
   * @param task the task's index
   * @param results headers, rows and statement ends
   * @param lines complete lines of stdout
   * @param firstLine a 16-bit hash of the first of those lines
   */
  public record Delivered(int task, Count results, Count lines, int firstLine) {
    public static Delivered nothing(int task) {
      return new Delivered(task, Count.ZERO, Count.ZERO, 0);
    }

    public Delivered with(Count newResults, Count newLines) {
      return new Delivered(task, newResults, newLines, firstLine);
    }
  }

  /**
   * How many responses a client got from a pod's output, and how many of them to skip because a new
   * attempt rereads that output from its start.
   */
  public record Count(long total, long repeated) {
    public static final Count ZERO = new Count(0, 0);

    public Count plus(int count) {
      return new Count(total + count, repeated);
    }

    public Count repeatAll() {
      return new Count(total, total);
    }

    public Count skip(int count) {
      return new Count(total, repeated - count);
    }
  }

  /**
   * A position in one attempt's output.
   *
   * @param ordinal the attempt's ordinal in its run
   * @param offset the file offset of a frame (one chunk of output)
   * @param given how many responses from that frame were delivered
   * @param stdoutOpen whether the last delivered stdout line is incomplete
   * @param stderrOpen whether the last delivered stderr line is incomplete
   */
  public record Position(
      int ordinal, long offset, int given, boolean stdoutOpen, boolean stderrOpen) {
    public Position {
      if (ordinal < 0 || offset < 0 || given < 0) {
        throw new IllegalArgumentException("a position out of bounds");
      }
    }

    public static Position start(int ordinal) {
      return new Position(ordinal, 0, 0, false, false);
    }

    public boolean atStart() {
      return offset == 0 && given == 0;
    }
  }
}
