package dev.signalbox.server.service.output;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.Run;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.server.store.output.OutputSource;
import dev.signalbox.server.store.output.OutputSource.Located;
import java.util.List;

/** Reports output that an attempt wrote but that is missing from its file. */
public record MissingOutput(OutputSource output) {

  /** Returns the output that was read at the offset, or a notice if the output is lost. */
  List<Located> framesOrNotice(Run run, int task, int attempt, long offset, List<Located> frames) {
    String text = offset > 0 || !frames.isEmpty() ? "" : notice(run, task, attempt);
    return text.isEmpty() ? frames : List.of(new Located(new Frame.Notice(text, 0), 1));
  }

  /** The "output lost" text for an empty file, or "" if the attempt may have written nothing. */
  public String notice(Run run, int task, int attempt) {
    if (!wrote(run, task, attempt) || !output.recordsSilence(run.id())) {
      return "";
    }
    return ErrorCode.OUTPUT_LOST.message(
        "the output of attempt "
            + attempt
            + " is lost, because its file is missing or truncated. Possible causes: a lost server,"
            + " a backup without --outputs, or a data directory that was copied during the attempt");
  }

  /** Whether the attempt's process exited by itself, and is known to have written output. */
  private static boolean wrote(Run run, int task, int number) {
    List<Attempt> attempts = run.task(task).attempts();
    if (number < 1 || number > attempts.size()) {
      return false;
    }
    Attempt attempt = attempts.get(number - 1);
    return attempt.state().terminal() && attempt.exitCode() >= 0 && !attempt.silent();
  }
}
