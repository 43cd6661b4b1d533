package dev.signalbox.cli.command;

import dev.signalbox.api.v1.Command;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.api.v1.JobSpec;
import dev.signalbox.api.v1.RetryPolicy;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.SqlProgram;
import dev.signalbox.api.v1.TaskSpec;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.text.Durations;
import dev.signalbox.cli.text.JsonText;
import dev.signalbox.cli.text.Times;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.Container;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.Parameters;
import dev.signalbox.jobfile.JobFile;
import dev.signalbox.jobfile.JobFile.Result.Bad;
import dev.signalbox.jobfile.JobFile.Result.Good;
import dev.signalbox.jobfile.JobWriter;
import dev.signalbox.jobfile.Problem;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Makes the request of a submission from a file or a command, and the options. */
final class JobSource {
  private static final Duration INPUT_FETCH_TIMEOUT = Duration.ofMinutes(1);

  private final ProcessContext context;
  private final JobOptions options;
  private final Consumer<String> notices;

  JobSource(ProcessContext context, JobOptions options, Consumer<String> notices) {
    this.context = context;
    this.options = options;
    this.notices = notices;
  }

  /**
   * The request.
   *
   * @param sameMachine whether this machine's paths mean something to the server
   */
  RunRequest request(boolean sameMachine) {
    RunRequest.Builder request = RunRequest.newBuilder();
    List<String> command = context.tail();
    if (options.file == null && command.isEmpty()) {
      throw CliException.usage(
          "SB-CLI-400: nothing to run; give a .sql or .yaml file, the name of a kept job, or a"
              + " command after --");
    }
    if (options.file != null && !command.isEmpty()) {
      throw CliException.usage("SB-CLI-400: both a file and a command after --; give one of them");
    }
    if (command.isEmpty() && InputFile.isJobName(context, String.valueOf(options.file))) {
      refuseForJobFile();
      String job = options.namespace.job(context, String.valueOf(options.file));
      override(job, request.setJob(job));
    } else if (command.isEmpty()) {
      fromFile(InputFile.read(context, options.file), sameMachine, request);
    } else {
      fromCommand(command, sameMachine, request);
    }
    // An id of our own makes it safe to repeat a submission whose answer was lost.
    request.setRequestId(
        options.requestId == null ? "cli-" + UUID.randomUUID() : options.requestId);
    return request.build();
  }

  /** The same for a command that reads what its client does. */
  RunRequest requestWithInput(boolean sameMachine) {
    if (context.tail().isEmpty()) {
      throw CliException.usage("SB-CLI-403: --input goes with a command after --");
    }
    if (options.image != null) {
      throw CliException.usage(
          "SB-CLI-403: a command in a container reads no input: leave --input out");
    }
    RunRequest.Builder request = request(sameMachine).toBuilder();
    request.getSpecBuilder().getTasksBuilder(0).setInput(true);
    if (!request.hasFetchTimeout()) {
      // Else a command whose client is gone would wait for the rest for ever.
      request.setFetchTimeout(Times.duration(INPUT_FETCH_TIMEOUT));
    }
    return request.build();
  }

  private void fromFile(InputFile file, boolean sameMachine, RunRequest.Builder request) {
    String directory = sameMachine ? file.directory() : "";
    if (file.kind() == InputFile.Kind.SQL) {
      if (options.image != null) {
        throw CliException.usage("SB-CLI-403: --image goes with a command after --");
      }
      SqlProgram.Builder sql = SqlProgram.newBuilder().setText(file.text());
      if (options.datasource != null) {
        sql.setDatasource(options.datasource);
      }
      if (options.parallel != null) {
        sql.setParallel(true);
        Deprecations.parallel(notices, "--parallel");
      }
      TaskSpec.Builder task = TaskSpec.newBuilder().setName(file.name()).setSql(sql);
      single(file.name(), task.setWorkdir(directory), request);
      return;
    }
    refuseForJobFile();
    // Read here too, so that a slip is told before anybody is asked.
    String name = options.namespace.document(context, file.name());
    AssetFiles assets = new AssetFiles(Path.of(file.directory()));
    switch (JobFile.parse(file.bytes(), new JobFile.Defaults(name, directory, assets))) {
      case Good good -> {
        request.setDocument(
            JobDocument.newBuilder()
                .setText(file.exactText())
                .setName(name)
                .setDirectory(directory)
                .putAllAssets(assets.forServer()));
        Deprecations.check(notices, file.shownName(), good.spec());
        override(good.spec().name(), request);
        check(good.spec(), request);
      }
      case Bad bad -> throw CliException.usage(lines(file.shownName(), bad.problems()));
    }
  }

  private static void check(dev.signalbox.core.job.JobSpec job, RunRequest.Builder request) {
    Parameters.problem(job, new TreeMap<>(request.getParamsMap()))
        .ifPresent(
            problem -> {
              throw CliException.usage("SB-CLI-409: " + problem);
            });
  }

  /** A line for each problem, as compilers do it. */
  private static String lines(String file, List<Problem> problems) {
    return problems.stream().map(p -> p.show(file)).collect(Collectors.joining("\n"));
  }

  private void fromCommand(List<String> command, boolean sameMachine, RunRequest.Builder request) {
    refuseForCommand(options.parallel, "--parallel");
    refuseForCommand(options.datasource, "--datasource");
    if (command.getFirst().isEmpty()) {
      throw CliException.usage("SB-CLI-400: the command after -- is empty; name a program");
    }
    String program = command.getFirst();
    String name = InputFile.sanitise(program.substring(program.lastIndexOf('/') + 1));
    if (options.image != null) {
      inContainer(options.image, name, command, request);
      return;
    }
    TaskSpec.Builder task =
        TaskSpec.newBuilder()
            .setName(name)
            .setCommand(Command.newBuilder().addAllArgv(command))
            .setWorkdir(sameMachine ? context.directory().toString() : "");
    single(name, task, request);
    Action action = new Action.Command(command);
    check(
        dev.signalbox.core.job.JobSpec.of(name, dev.signalbox.core.job.TaskSpec.of(name, action)),
        request);
  }

  /** As a document: that has words for all that a job can say. */
  private void inContainer(
      String image, String name, List<String> command, RunRequest.Builder request) {
    if (!Container.isImage(image)) {
      throw CliException.usage(
          "SB-CLI-402: --image is \"" + image + "\"; it must name an image, such as python:3.13");
    }
    var task =
        dev.signalbox.core.job.TaskSpec.of(name, new Action.Command(command))
            .withContainer(Container.of(image))
            .withRetry(new dev.signalbox.core.job.RetryPolicy(retries(), 0, 1, 0, 0))
            .withRunsOn(options.runsOn.toArray(String[]::new));
    var job = dev.signalbox.core.job.JobSpec.of(options.namespace.job(context, name), task);
    request.setDocument(
        JobDocument.newBuilder().setText(JsonText.of(JobWriter.document(job, 0))).setName(name));
    override(job.name(), request);
    check(job, request);
  }

  private int retries() {
    Integer retries = options.retries;
    if (retries == null) {
      return 0;
    }
    if (retries < 0 || retries > Bounds.RETRIES_MAX) {
      throw CliException.usage(
          "SB-CLI-402: --retries is " + retries + "; it must be 0 to " + Bounds.RETRIES_MAX);
    }
    return retries;
  }

  private void single(String name, TaskSpec.Builder task, RunRequest.Builder request) {
    if (options.retries != null) {
      task.setRetry(RetryPolicy.newBuilder().setCount(retries()));
    }
    task.addAllRunsOn(options.runsOn);
    String job = options.namespace.job(context, name);
    request.setSpec(JobSpec.newBuilder().setName(job).addTasks(task));
    override(job, request);
  }

  /** What the options name without a namespace belongs to that of the job. */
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
    Integer priority = options.priority;
    if (priority != null) {
      if (Math.abs((long) priority) > Bounds.PRIORITY_MAX) {
        throw CliException.usage(
            "SB-CLI-402: --priority is " + priority + "; it must be -100 to 100");
      }
      request.setPriority(priority);
    }
    putParams(options.params, request);
  }

  static void putParams(List<String> params, RunRequest.Builder request) {
    for (String param : params) {
      int equals = param.indexOf('=');
      if (equals < 1 || !Bounds.isVariable(param.substring(0, equals))) {
        throw CliException.usage(
            "SB-CLI-402: the parameter \""
                + param
                + "\" is not NAME=VALUE; e.g. -p day=2026-01-31");
      }
      request.putParams(param.substring(0, equals), param.substring(equals + 1));
    }
  }

  private static String name(String option, String value) {
    if (!FullName.is(FullName.in(FullName.DEFAULT, value))) {
      throw CliException.usage(
          "SB-CLI-402: "
              + option
              + " is \""
              + value
              + "\"; use letters, digits, \".\", \"-\" and \"_\", at most "
              + Bounds.NAME_CHARS_MAX);
    }
    return value;
  }

  static Duration duration(String option, String value) {
    return Durations.parse(value)
        .orElseThrow(
            () ->
                CliException.usage(
                    "SB-CLI-402: "
                        + option
                        + " is \""
                        + value
                        + "\"; it must be "
                        + Durations.FORM));
  }

  private void refuseForJobFile() {
    refuseForJobFile(options.retries, "--retries");
    refuseForJobFile(options.datasource, "--datasource");
    refuseForJobFile(options.runsOn.isEmpty() ? null : options.runsOn, "--runs-on");
    refuseForJobFile(options.parallel, "--parallel");
    refuseForJobFile(options.image, "--image");
  }

  private static void refuseForJobFile(@Nullable Object value, String option) {
    if (value != null) {
      throw CliException.usage(
          "SB-CLI-403: " + option + " does not go with a job file; write it in its tasks");
    }
  }

  private static void refuseForCommand(@Nullable Object value, String option) {
    if (value != null) {
      throw CliException.usage("SB-CLI-403: " + option + " does not go with a command");
    }
  }
}
