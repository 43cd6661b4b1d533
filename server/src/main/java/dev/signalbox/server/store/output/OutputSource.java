package dev.signalbox.server.store.output;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.RunId;
import dev.signalbox.rows.output.Frame;
import java.util.List;
import java.util.Optional;

/** Reads attempts' finished or growing output as frames (records). May read a disk. */
public interface OutputSource {
  /** The notice that ends a log whose rest may be unreachable. */
  String MORE_ELSEWHERE =
      ErrorCode.OUTPUT_UNAVAILABLE.message(
          "more output may be on a server that is not responding; retry when it is back");

  /**
   * Reads complete frames from an offset. Damage is returned as a {@link Frame.Notice}. The list is
   * empty if the attempt has no output.
   *
   * @param task the task's index
   * @param attempt the attempt's number
   * @param offset 0, or a frame's {@link Located#next}
   * @param bytesMax the size limit, which the first frame may exceed
   */
  List<Located> read(RunId run, int task, int attempt, long offset, int bytesMax);

  /**
   * Joins the pieces of a long row, from the first, into one {@link Frame.Rows}; empty while it is
   * incomplete. The caller should ignore pieces of the same row in later reads.
   */
  Optional<Located> joinedRow(RunId run, int task, int attempt, long offset);

  /** The column header of the SQL result that contains the record at the offset. */
  Optional<Frame.Head> head(RunId run, int task, int attempt, long offset);

  /** Random access to lines and results. The default is for sources that are only read in order. */
  default OutputQueries queries() {
    throw new UnsupportedOperationException("this output can only be read in order");
  }

  /** Whether attempts record having no output. Only then does a missing file prove a loss. */
  default boolean recordsSilence(RunId run) {
    return true;
  }

  /** Whether more output may exist on an unreachable server. May take seconds. */
  default boolean isAway(RunId run, int task, int attempt) {
    return false;
  }

  /** The notice that ends the log of a lost attempt whose server has left the cluster. */
  default Optional<String> lostWithServer(RunId run, int task, int attempt) {
    return Optional.empty();
  }

  /** An output record, and the file offset of the next one, which is always greater. */
  record Located(Frame frame, long next) {}
}
