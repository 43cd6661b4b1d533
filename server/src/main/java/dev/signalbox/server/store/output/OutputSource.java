package dev.signalbox.server.store.output;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.RunId;
import dev.signalbox.rows.output.Frame;
import java.util.List;
import java.util.Optional;

/** Reads the frames that attempts have written, finished or still growing. May read a disk. */
public interface OutputSource {
  /** The notice that ends a log whose rest may be unreachable. */
  String MORE_ELSEWHERE =
      ErrorCode.OUTPUT_UNAVAILABLE.message(
          "more output may be on a server that is not responding; retry when it is back");

  /**
   * The frames that are there to their end, from an offset on. What is damaged comes as a {@link
   * Frame.Notice}. Nothing for an attempt that has no output.
   *
   * @param task the task's index
   * @param attempt the attempt's number
   * @param offset 0, or a frame's {@link Located#next}
   * @param bytesMax stop after so many bytes, but not before one frame
   */
  List<Located> read(RunId run, int task, int attempt, long offset, int bytesMax);

  /**
   * A row that lies there in pieces, as one {@link Frame.Rows}; empty as long as it is not all
   * there. What comes after it are frames that may be pieces of it, too, which give nothing more.
   *
   * @param offset of its first piece
   */
  Optional<Located> joinedRow(RunId run, int task, int attempt, long offset);

  /**
   * The head of the result that an offset is within: rows there belong to it.
   *
   * @param offset a frame's
   */
  Optional<Frame.Head> head(RunId run, int task, int attempt, long offset);

  /** Random access to lines and results. The default is for sources that are only read in order. */
  default OutputQueries queries() {
    throw new UnsupportedOperationException("this output can only be read in order");
  }

  /** Whether the attempts of the run record that they wrote nothing. */
  default boolean recordsSilence(RunId run) {
    return true;
  }

  /** Whether there may be more of it on a server that does not answer. May take seconds. */
  default boolean isAway(RunId run, int task, int attempt) {
    return false;
  }

  /** The notice that ends the log of a lost attempt whose server has left the cluster. */
  default Optional<String> lostWithServer(RunId run, int task, int attempt) {
    return Optional.empty();
  }

  /**
   * A frame and where the one after it begins.
   *
   * @param next more than the frame's own offset
   */
  record Located(Frame frame, long next) {}
}
