package dev.signalbox.core.run;

/**
 * A chunk of the input that a task reads while it runs.
 *
 * @param offset the chunk's position in the input; bytes that were already accepted are skipped
 * @param data at most {@link #BYTES_MAX} bytes
 * @param end whether this is the last chunk
 */
public record InputPart(long offset, byte[] data, boolean end) {
  public static final int BYTES_MAX = 64 * 1024;

  /** The response when none of this chunk could be accepted yet. */
  public InputTaken notTaken() {
    return new InputTaken(offset, false);
  }

  /** The response when the task's input is closed. */
  public InputTaken rejected() {
    return new InputTaken(offset, true);
  }
}
