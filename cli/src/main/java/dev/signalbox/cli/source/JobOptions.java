package dev.signalbox.cli.source;

import dev.signalbox.cli.session.NamespaceOption;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What to run and how: the options that run and submit share. */
public final class JobOptions {
  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description =
          "A SQL program (.sql), a job file (.yaml, .yml, .py, or FILE.py:JOB), or - for standard input. If no"
              + " such file exists, the name of a registered job. To run a command instead, put"
              + " it after --.")
  @Nullable String file;

  @Option(
      names = {"-p", "--param"},
      paramLabel = "NAME=VALUE",
      description = "Set a parameter of the run. May be repeated.")
  List<String> params = new ArrayList<>();

  @Option(
      names = "--task",
      paramLabel = "TASK",
      description = "Run only this task of the job, and skip the others. May be repeated.")
  List<String> tasks = new ArrayList<>();

  @Option(
      names = "--from",
      paramLabel = "RUN",
      description = "With --task, use the parameters, outputs and artifacts of this finished run.")
  String from = "";

  @Option(names = "--name", paramLabel = "NAME", description = "The job's name.")
  @Nullable String name;

  @Mixin NamespaceOption namespace = new NamespaceOption();

  @Option(names = "--queue", paramLabel = "QUEUE", description = "The queue for the run.")
  @Nullable String queue;

  @Option(
      names = "--priority",
      paramLabel = "N",
      description = "The priority, from -100 to 100. Higher priorities start first. Default: 0.")
  @Nullable Integer priority;

  @Option(
      names = "--request-id",
      paramLabel = "ID",
      description =
          "An idempotency key. For 24 hours, resubmitting with the same id returns the"
              + " same run.")
  @Nullable String requestId;

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      description = "The timeout for the whole run, such as 30s, 5m or 1h30m.")
  @Nullable String timeout;

  @Option(
      names = "--retries",
      paramLabel = "N",
      description = "The number of retries after the first attempt of a SQL program or a command.")
  @Nullable Integer retries;

  @Option(
      names = "--datasource",
      paramLabel = "NAME",
      description = "The data source for a SQL program. Default: the server's DuckDB file.")
  @Nullable String datasource;

  @Option(names = "--parallel", hidden = true, description = "Deprecated. Has no effect.")
  @Nullable Boolean parallel;

  @Option(
      names = "--runs-on",
      paramLabel = "LABEL",
      split = ",",
      description = "The worker labels that a SQL program or a command requires.")
  List<String> runsOn = new ArrayList<>();

  @Option(
      names = "--image",
      paramLabel = "IMAGE",
      description = "Run the command in a container with this image.")
  @Nullable String image;

  @Option(
      names = "--asset",
      paramLabel = "PATH",
      description = "A file or directory to send with a SQL program or a command. May be repeated.")
  List<String> assets = new ArrayList<>();

  @Option(
      names = "--artifact",
      paramLabel = "PATH",
      description =
          "An output file to store for download with signalbox artifacts. May be repeated.")
  List<String> artifacts = new ArrayList<>();

  @Option(
      names = "--into",
      paramLabel = "TABLE",
      description =
          "Copy the last result of a SQL program into this table, or into an artifact that ends with .parquet or .csv.")
  @Nullable String into;

  @Option(
      names = "--into-datasource",
      paramLabel = "NAME",
      description =
          "The data source of that table or, without --into, of the models and result tables of extended statements. Default: the program's.")
  @Nullable String intoDatasource;

  @Option(
      names = "--into-mode",
      paramLabel = "MODE",
      description = "replace, append, or merge:KEY[,KEY...]. Required with a table.")
  @Nullable String intoMode;

  @Option(
      names = "--fetch-timeout",
      paramLabel = "DURATION",
      description = "Cancel the run if no client fetches it for this long.")
  @Nullable String fetchTimeout;
}
