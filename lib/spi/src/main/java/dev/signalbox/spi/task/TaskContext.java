package dev.signalbox.spi.task;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Optional;

/**
 * What an attempt reads and writes.
 *
 * @param settings the task's stored settings, with all references replaced
 * @param directory the working directory, which has the task's assets and artifacts
 * @param log the attempt's log, in which the supervisor masks secrets
 * @param outputsFile the file that {@code SIGNALBOX_VALUES} names
 */
public record TaskContext(
    Map<String, String> settings, Path directory, PrintStream log, Path outputsFile) {
  public Optional<String> text(Setting setting) {
    return Optional.ofNullable(settings.get(setting.name()));
  }

  public Map<String, String> map(Setting setting) {
    return setting.entriesIn(settings);
  }

  /** Sets an output to one line of JSON. */
  public void set(TaskType.Output output, String json) throws IOException {
    Files.writeString(
        outputsFile,
        output.name() + ":=" + json + "\n",
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
  }
}
