package dev.signalbox.cli.command.importer;

import dev.signalbox.cli.command.importer.AirflowTranslation.Finding;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.session.TargetOptions;
import dev.signalbox.cli.source.AssetFiles;
import dev.signalbox.cli.source.JobDirectory;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.ExitCode;
import dev.signalbox.core.error.ErrorCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options and the steps of {@code signalbox import airflow}. */
final class AirflowImport {
  @Parameters(paramLabel = "DAGS_DIR", description = "Airflow's DAG directory.")
  private String dags = "";

  @Option(
      names = "--python",
      paramLabel = "PATH",
      required = true,
      description = "The Python of the environment in which Airflow runs the DAGs.")
  private String python = "";

  @Option(
      names = "--to",
      paramLabel = "DIR",
      required = true,
      description = "The output directory.")
  private String to = "";

  @Option(
      names = "--worker-python",
      paramLabel = "PATH",
      description = "The Python of that environment on the workers. Default: as --python.")
  private String workerPython = "";

  @Option(
      names = "--airflow-version",
      paramLabel = "2|3",
      description = "The Airflow that the DAGs run on today, if the project does not show it.")
  private String version = "";

  @Option(
      names = "--start",
      paramLabel = "TIME",
      description = "The cutover time, such as 2026-01-31. No run is scheduled before it.")
  private String start = "";

  @Option(
      names = "--connections",
      paramLabel = "FILE",
      description = "The file from: airflow connections export")
  private String connections = "";

  @Option(
      names = "--variables",
      paramLabel = "FILE",
      description = "The file from: airflow variables export")
  private String variables = "";

  @Option(
      names = "--pools",
      paramLabel = "FILE",
      description = "The file from: airflow pools export")
  private String pools = "";

  @Option(
      names = "--store",
      description =
          "Store the exported values that the jobs need in the namespace, unless they exist. Only this option contacts a server.")
  private boolean store;

  @Option(names = "--dry-run", description = "Print the report, but write and store nothing.")
  private boolean dryRun;

  /** Returns the exit code. */
  int run(ProcessContext context, String namespace, TargetOptions target)
      throws InterruptedException {
    Path directory = context.directory().resolve(to).normalize();
    if (to.isEmpty() || Files.isRegularFile(directory)) {
      throw CliException.invalid("--to", to, "a directory");
    }
    if (dags.isEmpty()) {
      throw CliException.invalid("DAGS_DIR", dags, "a directory");
    }
    if (!version.matches("[23]?")) {
      throw CliException.invalid("--airflow-version", version, "2 or 3");
    }
    Map<String, String> request = request(context, namespace, directory);
    AirflowTranslation translation = new AirflowTranslator(context, python).translate(request);
    if (translation.jobs().isEmpty() && translation.problems().isEmpty()) {
      throw CliException.usage(ErrorCode.CLI_FILE_NOT_FOUND, "no DAG was found in " + dags);
    }
    List<Finding> problems = new ArrayList<>(translation.problems());
    AirflowFiles.Result files;
    try {
      files = new AirflowFiles(directory, dryRun, problems::add).update(translation);
    } catch (IOException | UncheckedIOException e) {
      throw CliException.cannotWrite(to, e);
    }
    AirflowNeeds needs = new AirflowNeeds(translation.needs(), namespace);
    if (store && !dryRun) {
      needs.store(context, target, problems::add);
    }
    var report =
        new AirflowReport(
            to,
            dryRun,
            files.jobs(),
            files.gone(),
            problems,
            notes(translation, context, directory),
            needs.items());
    context.terminal().printOut(target.json ? report.json() : report.text());
    return problems.isEmpty() ? ExitCode.SUCCEEDED : ExitCode.FAILED;
  }

  private Map<String, String> request(ProcessContext context, String namespace, Path directory) {
    return Map.of(
        "dags",
        existing(context, dags),
        "to",
        directory.toString(),
        "namespace",
        namespace,
        "version",
        version,
        "worker_python",
        workerPython,
        "start",
        start.isEmpty() ? "" : Instant.ofEpochMilli(ImportCommand.startMs(start)).toString(),
        "connections",
        existing(context, connections),
        "variables",
        existing(context, variables),
        "pools",
        existing(context, pools));
  }

  private List<Finding> notes(AirflowTranslation translation, ProcessContext context, Path jobs) {
    List<Finding> notes = new ArrayList<>(translation.notes());
    Path root = context.directory().resolve(dags);
    try {
      List<String> names =
          AssetFiles.leftOut(root, Files.exists(jobs) ? jobs : root, List.of(".env"));
      if (!names.isEmpty()) {
        notes.add(
            new Finding(
                "",
                "",
                "tasks do not get .env, or the files that git ignores: "
                    + JobDirectory.abbreviate(names)));
      }
    } catch (IOException e) {
      notes.add(new Finding("", "", "cannot list the files that git ignores: " + e.getMessage()));
    }
    return notes;
  }

  /** Returns the absolute path, which must exist, or an empty string for an omitted option. */
  private static String existing(ProcessContext context, String given) {
    Path path = context.directory().resolve(given).normalize();
    if (Files.notExists(path)) {
      throw CliException.usage(ErrorCode.CLI_FILE_NOT_FOUND, given + " does not exist");
    }
    return given.isEmpty() ? "" : path.toString();
  }
}
