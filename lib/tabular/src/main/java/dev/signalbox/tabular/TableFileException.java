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
   * @param remedy a sentence that names the {@code load} option that fixes the problem
   * @param guess the most likely settings, which are good enough for a preview
   */
  public TableFileException(String problem, String remedy, @Nullable FileFormat guess) {
    super(problem);
    this.remedy = remedy;
    this.guess = guess;
  }

  /** The message followed by the remedy, for tasks that support the {@code load} options. */
  public String withRemedy() {
    return getMessage() + (remedy.isEmpty() ? "" : ". " + remedy);
  }

  public TableFileException at(String place) {
    return new TableFileException(place + ": " + getMessage(), remedy, guess);
  }

  Optional<FileFormat> guess() {
    return Optional.ofNullable(guess);
  }
}
