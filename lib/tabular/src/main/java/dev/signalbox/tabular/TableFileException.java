package dev.signalbox.tabular;

import dev.signalbox.core.job.FileFormat;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A file is malformed or ambiguous. The message says what is wrong, and where. */
public final class TableFileException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String remedy;
  private final transient @Nullable FileFormat guess;

  public TableFileException(String problem) {
    this(problem, "", null);
  }

  /**
   * @param remedy a sentence that names the key of {@code load} that settles it
   * @param guess the most likely settings, which are good enough for a preview
   */
  public TableFileException(String problem, String remedy, @Nullable FileFormat guess) {
    super(problem);
    this.remedy = remedy;
    this.guess = guess;
  }

  /** The message with the remedy, for a task that has the keys of {@code load}. */
  public String withRemedy() {
    return getMessage() + (remedy.isEmpty() ? "" : ". " + remedy);
  }

  /** The same problem, after the place at which it occurs. */
  public TableFileException at(String place) {
    return new TableFileException(place + ": " + getMessage(), remedy, guess);
  }

  Optional<FileFormat> guess() {
    return Optional.ofNullable(guess);
  }
}
