package dev.signalbox.cli.source;

import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.cli.session.NamespaceOption;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.text.Durations;
import dev.signalbox.cli.text.Times;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.expression.JobParameters;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.Container;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.FileSpec;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.RetryPolicy;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.jobfile.JobFile;
import dev.signalbox.jobfile.JobFile.Result.Good;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Builds a run request from a file or a command, and the options. */
public final class JobSource {
  private static final Duration INPUT_FETCH_TIMEOUT = Duration.ofMinutes(1);

  private final ProcessContext context;
  private final JobOptions options;
  private final Session session;

  public JobSource(ProcessContext context, JobOptions options, Session session) {
    this.context = context;
    this.options = options;
    this.session = session;
  }

  /** Builds the request, and uploads any large assets. */
  public RunRequest request() {
    return request(false);
  }

  private RunRequest request(boolean input) {
    RunRequest.Builder request = RunRequest.newBuilder();
    List<String> command = context.tail();
    if (options.into == null && options.intoMode != null) {
      throw CliException.usage(ErrorCode.CLI_OPTION_CONFLICT, "--into-mode requires --into");
    }
    if (options.file == null && command.isEmpty()) {
      throw CliException.usage(
          ErrorCode.CLI_USAGE,
          "nothing to run; specify a .sql or .yaml file, the name of a registered job,"
              + " or a command after --");
    }
    if (options.file != null && !command.isEmpty()) {
      throw CliException.usage(
          ErrorCode.CLI_USAGE, "a file cannot be combined with a command after --");
    }
    if (command.isEmpty() && InputFile.isJobName(context, String.valueOf(options.file))) {
      rejectForJobFile();
      String job = options.namespace.job(context, String.valueOf(options.file));
      override(job, request.setJob(job));
    } else if (command.isEmpty()) {
      fromFile(InputFile.readToRun(context, String.valueOf(options.file)), request);
    } else {
      fromCommand(command, input, request);
    }
    // A generated request id makes it safe to resend a submission whose response was lost.
    request.setRequestId(
        options.requestId == null ? "cli-" + UUID.randomUUID() : options.requestId);
    return request.build();
  }

  /** Builds the request for a command that reads the client's standard input. */
  public RunRequest requestWithInput() {
    if (context.tail().isEmpty()) {
      throw CliException.usage(
          ErrorCode.CLI_OPTION_CONFLICT, "--input requires a command after --");
    }
    if (options.image != null) {
      throw CliException.usage(
          ErrorCode.CLI_OPTION_CONFLICT,
          "--input cannot be combined with --image, because containers have no standard"
              + " input");
    }
    if (!options.assets.isEmpty() || !options.artifacts.isEmpty()) {
      throw CliException.usage(
          ErrorCode.CLI_OPTION_CONFLICT, "--input cannot be combined with --asset or --artifact");
    }
    RunRequest.Builder request = request(true).toBuilder();
    if (!request.hasFetchTimeout()) {
      // Without a timeout, the command would wait for input forever if the client disappeared.
      request.setFetchTimeout(Times.duration(INPUT_FETCH_TIMEOUT));
    }
    return request.build();
  }

  private void fromFile(InputFile file, RunRequest.Builder request) {
    if (file.kind() == InputFile.Kind.SQL) {
      fromSql(file, request);
      return;
    }
    rejectForJobFile();
    Path directory = Path.of(file.directory());
    // Also parse the file locally, to report mistakes before submitting it.
    String name = options.namespace.document(context, file.name());
    JobUpload upload = new JobUpload(context, session, Destination.of(session)).forFile(file, name);
    AssetFiles assets = new AssetFiles(directory);
    var defaults = new JobFile.Defaults(name, upload.destination().directory(directory), assets);
    Good good = InputFile.requireValid(file.parse(defaults), file.shownName());
    Deprecations.check(session.link()::notice, file.shownName(), good);
    override(good.spec().name(), request);
    // Skip the parameter check if a schedule or an earlier run supplies values on the server.
    if (options.from.isEmpty()
        && (good.schedule().isNone()
            || JobParameters.required(good.spec()).stream()
                .noneMatch(ValueNames.OF_SCHEDULE::contains))) {
      check(good.spec(), request);
    }
    upload.warn(good.spec(), assets, file.shownName());
    upload.warnOfIgnoredFiles(assets, file.shownName());
    request.setDocument(upload.document(file.exactText(), name, directory, assets));
  }

  private void fromSql(InputFile file, RunRequest.Builder request) {
    if (options.image != null) {
      throw CliException.usage(
          ErrorCode.CLI_OPTION_CONFLICT, "--image requires a command after --");
    }
    if (options.parallel != null) {
      Deprecations.parallel(session.link()::notice, "--parallel");
    }
    String given = options.datasource;
    String datasource = given == null || given.isEmpty() ? Datasource.DEFAULT : given;
    Optional<String> large = file.largeSqlFile();
    Action.Sql sql =
        new Action.Sql(
            large.isPresent() ? "" : file.text(), datasource, "", options.parallel != null, false);
    TaskSpec task =
        TaskSpec.of(file.name(), sql).withFiles(FileSpec.NONE.withSqlFile(large.orElse("")));
    single(task.withAction(sql.into(copy(datasource))), Path.of(file.directory()), request);
  }

  private CopySpec copy(String datasource) {
    String into = options.into;
    if (into == null) {
      return CopySpec.ofModels(Objects.requireNonNullElse(options.intoDatasource, ""));
    }
    if (options.intoMode == null
        && options.intoDatasource == null
        && into.matches("(?i).*\\.(csv|parquet)")) {
      return new CopySpec("", "", "", CopySpec.Mode.REPLACE, List.of(), into, true);
    }
    String mode = Objects.requireNonNullElse(options.intoMode, "");
    if (!mode.matches("replace|append|merge:.+")) {
      throw CliException.invalid("--into-mode", mode, "replace, append, or merge:KEY");
    }
    List<String> words = List.of(mode.split("[:,]", -1));
    return new CopySpec(
        "",
        Objects.requireNonNullElse(options.intoDatasource, datasource),
        into,
        CopySpec.Mode.valueOf(words.getFirst().toUpperCase(Locale.ROOT)),
        words.subList(1, words.size()),
        "",
        true);
  }

  private static void check(JobSpec job, RunRequest.Builder request) {
    JobParameters.problem(job, new TreeMap<>(request.getParamsMap()))
        .ifPresent(
            problem -> {
              throw CliException.usage(ErrorCode.CLI_INVALID_PARAMETER, problem);
            });
  }

  private void fromCommand(List<String> command, boolean input, RunRequest.Builder request) {
    rejectForCommand(options.parallel, "--parallel");
    rejectForCommand(options.into, "--into");
    rejectForCommand(options.intoDatasource, "--into-datasource");
    rejectForCommand(options.datasource, "--datasource");
    if (command.getFirst().isEmpty()) {
      throw CliException.usage(
          ErrorCode.CLI_USAGE, "the command after -- is empty; specify a program");
    }
    String program = command.getFirst();
    String name = InputFile.sanitise(program.substring(program.lastIndexOf('/') + 1));
    TaskSpec task = TaskSpec.of(name, new Action.Command(command));
    String image = options.image;
    if (image != null && !Container.isImage(image)) {
      throw CliException.invalid("--image", image, "an image name, such as python:3.15");
    }
    task = image == null ? task : task.withContainer(Container.of(image));
    single(input ? task.withInput() : task, context.directory(), request);
  }

  private int retries() {
    Integer retries = options.retries;
    if (retries == null) {
      return 0;
    }
    if (retries < 0 || retries > Bounds.RETRIES_MAX) {
      throw CliException.invalid("--retries", retries, "0 to " + Bounds.RETRIES_MAX);
    }
    return retries;
  }

  private void single(TaskSpec plain, Path directory, RunRequest.Builder request) {
    TaskSpec task =
        plain
            .withRetry(new RetryPolicy(retries(), 0, 1, 0, 0))
            .withRunsOn(options.runsOn.toArray(String[]::new))
            .withFiles(plain.files().withArtifacts(options.artifacts));
    String job = options.namespace.job(context, task.name());
    override(job, request);
    check(JobSpec.of(job, task), request);
    List<String> assets = new ArrayList<>();
    options.assets.forEach(path -> assets.add(asset(path, directory)));
    if (!task.files().sqlFile().isEmpty()) {
      assets.add(task.files().sqlFile());
    }
    new SingleTask(context, session, directory, task, job).addTo(request, assets);
  }

  /** Converts a path relative to the current directory to one relative to the task's directory. */
  private String asset(String path, Path directory) {
    Path file = context.directory().resolve(path).normalize();
    if (!file.startsWith(directory) || file.equals(directory)) {
      throw CliException.invalid("--asset", path, "a file or directory in " + directory);
    }
    return directory.relativize(file).toString();
  }

  /** Applies the options that override job settings. Unqualified names get the job's namespace. */
  private void override(String job, RunRequest.Builder request) {
    String namespace = FullName.namespace(job);
    if (options.name != null) {
      request.setName(FullName.in(namespace, name("--name", options.name)));
    }
    if (options.queue != null) {
      request.setQueue(FullName.ofQueue(namespace, name("--queue", options.queue)));
    }
    if (options.timeout != null) {
      request.setTimeout(Times.duration(duration("--timeout", options.timeout)));
    }
    if (options.fetchTimeout != null) {
      request.setFetchTimeout(Times.duration(duration("--fetch-timeout", options.fetchTimeout)));
    }
    request.addAllTasks(options.tasks).setFromRun(options.from);
    Integer priority = options.priority;
    if (priority != null) {
      if (Math.abs((long) priority) > Bounds.PRIORITY_MAX) {
        throw CliException.invalid("--priority", priority, "-100 to 100");
      }
      request.setPriority(priority);
    }
    putParams(options.params, request);
  }

  public static void putParams(List<String> params, RunRequest.Builder request) {
    for (String param : params) {
      int equals = param.indexOf('=');
      if (equals < 1 || !Bounds.isVariable(param.substring(0, equals))) {
        throw CliException.invalid("-p", param, "NAME=VALUE, such as day=2026-01-31");
      }
      request.putParams(param.substring(0, equals), param.substring(equals + 1));
    }
  }

  private static String name(String option, String value) {
    if (!FullName.is(FullName.in(FullName.DEFAULT, value))) {
      throw CliException.invalid(option, value, NamespaceOption.NAME_FORM);
    }
    return value;
  }

  public static Duration duration(String option, String value) {
    return Durations.parse(value)
        .orElseThrow(() -> CliException.invalid(option, value, Durations.FORM));
  }

  private void rejectForJobFile() {
    rejectForJobFile(options.retries, "--retries");
    rejectForJobFile(options.datasource, "--datasource");
    rejectForJobFile(options.runsOn.isEmpty() ? null : options.runsOn, "--runs-on");
    rejectForJobFile(options.parallel, "--parallel");
    rejectForJobFile(options.image, "--image");
    rejectForJobFile(options.into, "--into");
    rejectForJobFile(options.intoDatasource, "--into-datasource");
    rejectForJobFile(options.assets.isEmpty() ? null : options.assets, "--asset");
    rejectForJobFile(options.artifacts.isEmpty() ? null : options.artifacts, "--artifact");
  }

  private static void rejectForJobFile(@Nullable Object value, String option) {
    if (value != null) {
      throw CliException.usage(
          ErrorCode.CLI_OPTION_CONFLICT,
          option + " cannot be used with a job file; set it in the job's tasks");
    }
  }

  private static void rejectForCommand(@Nullable Object value, String option) {
    if (value != null) {
      throw CliException.usage(
          ErrorCode.CLI_OPTION_CONFLICT, option + " cannot be used with a command");
    }
  }
}
