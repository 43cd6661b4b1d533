package dev.signalbox.cli.source;

import dev.signalbox.api.v1.Command;
import dev.signalbox.api.v1.RetryPolicy;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.SqlProgram;
import dev.signalbox.cli.paths.LocalPaths;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.jobfile.JobFile;
import dev.signalbox.jobfile.JobWriter;
import dev.signalbox.jobfile.yaml.JsonWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A command or a SQL program as the only task of a run. It is sent as a job spec, which every
 * release accepts, unless it needs features that only a job file can express.
 */
public final class SingleTask {
  private static final int NAMES_SHOWN_MAX = 3;

  private final Session session;
  private final JobUpload upload;
  private final Destination destination;
  private final Path directory;
  private final TaskSpec task;
  private final String job;

  /** {@code directory} is the base of the task's relative paths. */
  public SingleTask(
      ProcessContext context, Session session, Path directory, TaskSpec task, String job) {
    this.job = job;
    this.session = session;
    this.destination =
        Destination.of(session).forNamespace(session, FullName.namespace(job)).forTask(task);
    this.upload = new JobUpload(context, session, destination);
    this.directory = directory;
    this.task = task;
  }

  /** Adds the task with the {@code named} assets, which are relative to its directory. */
  public void addTo(RunRequest.Builder request, List<String> named) {
    List<String> assets = new ArrayList<>(named);
    if (!destination.seesFiles() && task.action() instanceof Action.Database) {
      List<String> read = LocalPaths.readBy(task, directory);
      announce(read);
      if (!task.files().sqlFile().isEmpty() && named.size() == 1) {
        session
            .link()
            .notice("a SQL file over 2 MiB is sent alone; add files that it reads with --asset");
      }
      assets.addAll(read);
    }
    boolean plain =
        assets.isEmpty()
            && task.files().isNone()
            && !(task.action() instanceof Action.Database database && !database.target().isNone())
            && task.container().isNone();
    if (plain && (task.input() || destination.worker().isEmpty())) {
      upload.warn(JobSpec.of(job, task), new AssetFiles(directory), "");
      request.getSpecBuilder().setName(job).addTasks(spec());
    } else {
      addDocument(request, assets);
    }
  }

  private void announce(List<String> files) {
    int more = files.size() - NAMES_SHOWN_MAX;
    if (!files.isEmpty()) {
      String first = String.join(", ", files.subList(0, Math.min(files.size(), NAMES_SHOWN_MAX)));
      session.link().notice("sending " + first + (more > 0 ? " and " + more + " more" : ""));
    }
  }

  private dev.signalbox.api.v1.TaskSpec.Builder spec() {
    var spec =
        dev.signalbox.api.v1.TaskSpec.newBuilder()
            .setName(task.name())
            .setWorkdir(destination.directory(directory))
            .setInput(task.input())
            .addAllRunsOn(task.runsOn());
    if (!destination.worker().isEmpty() && task.runsOn().isEmpty()) {
      spec.addRunsOn(destination.label());
    }
    if (task.retry().count() > 0) {
      spec.setRetry(RetryPolicy.newBuilder().setCount(task.retry().count()));
    }
    return switch (task.action()) {
      case Action.Command command ->
          spec.setCommand(Command.newBuilder().addAllArgv(command.argv()));
      case Action.Sql sql ->
          spec.setSql(
              SqlProgram.newBuilder()
                  .setText(sql.text())
                  .setDatasource(
                      sql.datasource().equals(Datasource.DEFAULT) ? "" : sql.datasource())
                  .setParallel(sql.parallel()));
      default -> throw new IllegalArgumentException(task.action().kind());
    };
  }

  private void addDocument(RunRequest.Builder request, List<String> assets) {
    boolean needsCopy =
        !assets.isEmpty() && (!task.container().isNone() || !destination.seesFiles());
    TaskSpec written = needsCopy ? task.withFiles(task.files().withWorkspace(".")) : task;
    Map<String, Object> document = JobWriter.document(JobSpec.of(job, written), 0);
    if (!assets.isEmpty()) {
      document.put("assets", assets);
    }
    String text = JsonWriter.of(document);
    AssetFiles files = new AssetFiles(directory);
    var defaults = new JobFile.Defaults(task.name(), destination.directory(directory), files);
    switch (JobFile.parse(text.getBytes(StandardCharsets.UTF_8), defaults)) {
      case JobFile.Result.Good good -> upload.warn(good.spec(), files, "");
      case JobFile.Result.Bad bad ->
          throw CliException.usage(
              bad.problems().stream()
                  .map(problem -> problem.code() + ": " + problem.message())
                  .collect(Collectors.joining("\n")));
    }
    request.setDocument(upload.document(text, task.name(), directory, files));
  }
}
