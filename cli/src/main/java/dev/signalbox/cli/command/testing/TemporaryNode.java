package dev.signalbox.cli.command.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.ApprovalAnswer;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.LimitServiceGrpc;
import dev.signalbox.api.v1.ListTaskStatesRequest;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.SetPoolRequest;
import dev.signalbox.api.v1.SetTaskStateRequest;
import dev.signalbox.api.v1.SetValueRequest;
import dev.signalbox.api.v1.Task;
import dev.signalbox.api.v1.TaskStateServiceGrpc;
import dev.signalbox.api.v1.VariableServiceGrpc;
import dev.signalbox.cli.command.run.RunFiles;
import dev.signalbox.cli.local.LocalNode;
import dev.signalbox.cli.pipeline.ObservedRun;
import dev.signalbox.cli.pipeline.TestNode;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.session.TargetOptions;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.ExitCode;
import dev.signalbox.cli.terminal.Terminal;
import dev.signalbox.cli.terminal.WindowSize;
import dev.signalbox.cli.text.Times;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.expression.ValueType;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.PoolUse;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.TaskFiles;
import dev.signalbox.jobfile.JobWriter;
import dev.signalbox.jobfile.testing.JobTest.End;
import dev.signalbox.jobfile.yaml.JsonWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToIntBiFunction;
import java.util.stream.Stream;

/**
 * A node in a directory of its own, driven by the commands that people use. Nothing is left of
 * either.
 */
final class TemporaryNode implements TestNode {
  private static final long POLL_MS = 100;

  private final ToIntBiFunction<ProcessContext, List<String>> cli;
  private final ProcessContext outer;
  private final Path testDirectory;
  private final Path directory;
  private final TargetOptions target = new TargetOptions();
  private String failureLog = "";
  private boolean hasApprovals;

  private record Ended(int code, String out, String err) {}

  /** The node starts with its first command. Paths in SQL are relative to the test's directory. */
  TemporaryNode(
      ToIntBiFunction<ProcessContext, List<String>> cli, ProcessContext outer, Path testDirectory) {
    this.cli = cli;
    this.outer = outer;
    this.testDirectory = testDirectory;
    try {
      directory = Files.createTempDirectory("signalbox-test");
    } catch (IOException e) {
      throw new CliException(
          ExitCode.UNREACHABLE,
          ErrorCode.LOCAL_SERVER_START_FAILED.message(
              "cannot create a temporary directory for the test server: " + e.getMessage()),
          e);
    }
    target.dataDir = dataDir();
  }

  /** No job can be called so: {@code run} would take the name for a file's. */
  private Path dataDir() {
    return directory.resolve(".node");
  }

  @Override
  public void keep(List<JobSpec> jobs, Map<String, String> variables) {
    ApplyJobsRequest.Builder apply = ApplyJobsRequest.newBuilder().setAuthor("test");
    try (Session session = Session.open(outer, target)) {
      variables.forEach(
          (name, value) -> {
            var set = SetValueRequest.newBuilder().setName(name).setValue(value).build();
            session.of(VariableServiceGrpc::newBlockingStub, stub -> stub.set(set));
          });
      for (JobSpec job : jobs) {
        hasApprovals |= job.tasks().stream().anyMatch(TaskSpec::isApproval);
        for (String pool : TestNode.pools(job)) {
          var set = SetPoolRequest.newBuilder().setName(pool).setSlots(PoolUse.SLOTS_MAX).build();
          session.of(LimitServiceGrpc::newBlockingStub, stub -> stub.setPool(set));
        }
        JobSpec inDefaultQueue = job.as(job.name(), JobSpec.QUEUE_DEFAULT, job.timeoutMs());
        apply.addDocumentsBuilder().setText(JsonWriter.of(JobWriter.document(inDefaultQueue, 0)));
      }
      session.jobs(stub -> stub.apply(apply.build()));
    } catch (CliException e) {
      throw e.exitCode() == ExitCode.USAGE ? new IllegalArgumentException(e.line(), e) : e;
    }
  }

  @Override
  public String sql(String program) {
    Ended ended = command(testDirectory, List.of("sql", "--output=csv", "--execute=" + program));
    if (ended.code() != ExitCode.SUCCEEDED) {
      throw new IllegalArgumentException("the test's SQL failed:\n" + ended.err());
    }
    return ended.out();
  }

  @Override
  public void setState(String job, String task, Map<String, String> values) {
    var set =
        SetTaskStateRequest.newBuilder().setJob(job).setTask(task).putAllValues(values).build();
    try (Session session = Session.open(outer, target)) {
      session.of(TaskStateServiceGrpc::newBlockingStub, stub -> stub.set(set));
    } catch (CliException e) {
      throw e.exitCode() == ExitCode.USAGE ? new IllegalArgumentException(e.line(), e) : e;
    }
  }

  @Override
  public Map<String, Map<String, String>> taskState(String job) {
    Map<String, Map<String, String>> all = new HashMap<>();
    var list = ListTaskStatesRequest.newBuilder().setJob(job);
    try (Session session = Session.open(outer, target)) {
      do {
        var page =
            session.of(TaskStateServiceGrpc::newBlockingStub, stub -> stub.list(list.build()));
        page.getStatesList().forEach(each -> all.put(each.getTask(), each.getValuesMap()));
        list.setPageToken(page.getNextPageToken());
      } while (!list.getPageToken().isEmpty());
    }
    return all;
  }

  @Override
  public ObservedRun run(String job, Map<String, String> params, Function<String, End> answers) {
    List<String> line =
        new ArrayList<>(hasApprovals ? List.of("submit", job) : List.of("run", "--quiet", job));
    params.forEach((name, value) -> line.add("--param=" + name + "=" + value));
    Ended ended = command(directory, line);
    if (ended.code() == ExitCode.USAGE) {
      throw new IllegalArgumentException("the run was rejected:\n" + ended.err());
    }
    if (hasApprovals) {
      boolean succeeded = answerUntilEnd(job, answers).getState().equals("SUCCEEDED");
      ended = succeeded ? new Ended(0, "", "") : command(directory, List.of("logs", job));
    }
    failureLog = ended.out() + ended.err();
    try (Session session = Session.open(outer, target)) {
      return observed(session.call(stub -> stub.get(GetRequest.newBuilder().setRun(job).build())));
    }
  }

  private Run answerUntilEnd(String job, Function<String, End> answers) {
    try (Session session = Session.open(outer, target)) {
      while (true) {
        Run run = session.call(stub -> stub.get(GetRequest.newBuilder().setRun(job).build()));
        if (RunState.valueOf(run.getState()).terminal()) {
          return run;
        }
        run.getTasksList().stream()
            .filter(task -> task.getApproval().getOpen())
            .forEach(task -> answer(run.getId(), task.getName(), answers.apply(task.getName())));
        Thread.sleep(POLL_MS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CliException(ExitCode.INTERRUPTED, "the test was interrupted", e);
    }
  }

  private void answer(String run, String task, End end) {
    if (end.equals(End.NEVER)) {
      return;
    }
    var answer =
        ApprovalAnswer.newBuilder()
            .setRun(run)
            .setTask(task)
            .setAuthor("test")
            .putAllInputs(ValueType.visible(end.values()))
            .build();
    try (Session session = Session.open(outer, target)) {
      session.call(
          stub ->
              end.outcome().state() == AttemptState.SUCCEEDED
                  ? stub.approve(answer)
                  : stub.reject(answer));
    } catch (CliException e) {
      throw e.exitCode() == ExitCode.USAGE
          ? new IllegalArgumentException("task " + task + ": " + e.line(), e)
          : e;
    }
  }

  private ObservedRun observed(Run run) {
    Map<String, String> states = new HashMap<>();
    Map<String, Map<String, String>> values = new HashMap<>();
    List<Map.Entry<Instant, String>> starts = new ArrayList<>();
    for (Task task : run.getTasksList()) {
      states.put(task.getName(), task.getState());
      values.put(task.getName(), task.getValuesMap());
      task.getAttemptsList()
          .forEach(
              attempt ->
                  starts.add(Map.entry(Times.instant(attempt.getCreateTime()), task.getName())));
    }
    List<String> order =
        starts.stream().sorted(Map.Entry.comparingByKey()).map(Map.Entry::getValue).toList();
    return new ObservedRun(run.getState(), states, order, values, () -> assets(run.getId()));
  }

  private TaskFiles assets(String run) {
    try (Session session = Session.open(outer, target)) {
      return new TaskFiles(RunFiles.of(session, run), "");
    } catch (CliException e) {
      return new TaskFiles(Map.of(), e.line());
    }
  }

  @Override
  public String failureLog() {
    return failureLog;
  }

  private Ended command(Path workdir, List<String> line) {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    Terminal terminal = new Terminal(out, err, false, false, WindowSize.fixed(80, 24), false);
    // Not the user's environment, which may name a server.
    Map<String, String> environment = Map.of("SIGNALBOX_DATA_DIR", dataDir().toString());
    int code =
        cli.applyAsInt(
            new ProcessContext(
                environment,
                workdir,
                InputStream.nullInputStream(),
                terminal,
                outer.clock(),
                List.of(),
                outer.nodes()),
            line);
    if (code == ExitCode.INTERRUPTED || code == ExitCode.UNREACHABLE) {
      throw new CliException(code, err.toString(UTF_8).strip());
    }
    return new Ended(code, out.toString(UTF_8), err.toString(UTF_8));
  }

  @Override
  public void close() {
    LocalNode.owner(dataDir())
        .ifPresent(
            node -> {
              // Its keeper would outlive it.
              List<ProcessHandle> children = node.descendants().toList();
              node.destroyForcibly();
              children.forEach(ProcessHandle::destroyForcibly);
              node.onExit().join();
            });
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(path);
      }
    } catch (IOException | UncheckedIOException e) {
      outer
          .terminal()
          .printErr("signalbox: cannot delete " + directory + ": " + e.getMessage() + "\n");
    }
  }
}
