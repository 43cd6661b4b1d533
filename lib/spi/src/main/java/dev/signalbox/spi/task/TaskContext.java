package dev.signalbox.spi.task;

import dev.signalbox.core.access.Connection;
import dev.signalbox.core.job.Location;
import dev.signalbox.core.run.KnownFiles;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.warning.LogWarning;
import dev.signalbox.core.warning.Strictness;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.spi.connection.ConnectionTypes;
import dev.signalbox.spi.connection.FileScope;
import dev.signalbox.spi.connection.OpenLocation;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * What an attempt reads and writes.
 *
 * @param settings the task's stored settings, with all references replaced
 * @param connections those that the settings name, resolved
 * @param directory the working directory, which has the task's assets and artifacts
 * @param log the attempt's log, in which the supervisor masks secrets
 * @param variables the attempt's variables, such as {@code SIGNALBOX_JOB}. The environment of a
 *     reused process lacks them
 */
public record TaskContext(
    Map<String, String> settings,
    List<Connection> connections,
    Path directory,
    PrintStream log,
    Map<String, String> variables) {
  public static final String OUTPUTS_VARIABLE = "SIGNALBOX_VALUES";

  /** A JSON list of the columns by which the task's {@code into} merges the rows. */
  public static final String MERGE_KEYS_VARIABLE = "SIGNALBOX_MERGE_KEYS";

  public Optional<String> text(Setting setting) {
    return Optional.ofNullable(settings.get(setting.name()));
  }

  public boolean flag(Setting setting) {
    return Boolean.parseBoolean(settings.get(setting.name()));
  }

  public Map<String, String> map(Setting setting) {
    return setting.entriesIn(settings);
  }

  public List<String> list(Setting setting) {
    return setting.itemsIn(settings);
  }

  /** Fails for an empty list, because a request without that filter would select everything. */
  public Map<String, List<String>> lists(Setting setting) throws IOException {
    Map<String, List<String>> all =
        setting.listsIn(settings, text -> JsonArray.items(text).orElse(List.of(text)));
    for (Map.Entry<String, List<String>> each : all.entrySet()) {
      if (each.getValue().isEmpty()) {
        throw new IOException(
            "the list for %s in \"%s\" is empty; skip the task with \"if\""
                .formatted(each.getKey(), setting.name()));
      }
    }
    map(setting).forEach((name, value) -> all.put(name, List.of(value)));
    return all;
  }

  /** What applies to a request without a connection, such as the machine's proxy. */
  public Connection unnamed() {
    return connections.stream()
        .filter(each -> each.name().isEmpty())
        .findFirst()
        .orElse(new Connection("", "http", Map.of()));
  }

  /** The connection in the setting {@code via}. */
  public Connection via() throws IOException {
    return ConnectionTypes.named(settings.getOrDefault(Location.VIA, ""), connections);
  }

  public FileScope files() {
    return new FileScope(
        directory,
        connections,
        KnownFiles.in(variables, variables, "SIGNALBOX_PARAM_"),
        this::note);
  }

  public OpenLocation source(String location) throws IOException {
    return OpenLocation.of(OpenLocation.ofSource(location, directory), directory, connections);
  }

  public OpenLocation target(String location) throws IOException {
    return OpenLocation.of(location, directory, connections);
  }

  public void set(TaskType.Output output, long number) throws IOException {
    set(output.name(), Long.toString(number));
  }

  /** Sets an output to one line of JSON. */
  public void set(String output, String json) throws IOException {
    append(output + ":=" + json);
  }

  /**
   * Logs a line. One with a {@link WarningCode#prefix} also becomes a warning of the run, and stops
   * the task of a strict job.
   */
  public void note(String line) {
    log.println(LogWarning.shown(line));
    warn(line);
  }

  /** Like {@link #note}, but leaves the log alone, for a task whose log is its result. */
  public void warn(String line) {
    Optional<Warning> warning = LogWarning.in(line);
    try {
      if (warning.isPresent()) {
        append(warning.get().outputLine());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (Strictness.in(variables).violation(warning.stream().toList()).isPresent()) {
      throw new UncheckedIOException(
          new IOException("the job is strict, so the warning has stopped the task"));
    }
  }

  private void append(String line) throws IOException {
    Files.writeString(
        Path.of(Objects.requireNonNull(variables.get(OUTPUTS_VARIABLE))),
        line + "\n",
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
  }
}
