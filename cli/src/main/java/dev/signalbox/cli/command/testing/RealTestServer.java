package dev.signalbox.cli.command.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.ApprovalAnswer;
import dev.signalbox.api.v1.DataSourceServiceGrpc;
import dev.signalbox.api.v1.DatasetServiceGrpc;
import dev.signalbox.api.v1.DatasetUpdateInfo;
import dev.signalbox.api.v1.IdentityServiceGrpc;
import dev.signalbox.api.v1.LimitServiceGrpc;
import dev.signalbox.api.v1.ListTaskStatesRequest;
import dev.signalbox.api.v1.ListTaskStatesResponse;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.RunDatasetsRequest;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.SecretServiceGrpc;
import dev.signalbox.api.v1.SetDataSourceRequest;
import dev.signalbox.api.v1.SetIssuerRequest;
import dev.signalbox.api.v1.SetPoolRequest;
import dev.signalbox.api.v1.SetTaskStateRequest;
import dev.signalbox.api.v1.SetValueRequest;
import dev.signalbox.api.v1.Task;
import dev.signalbox.api.v1.TaskStateServiceGrpc;
import dev.signalbox.api.v1.UpdateDatasetRequest;
import dev.signalbox.api.v1.VariableServiceGrpc;
import dev.signalbox.cli.command.run.RunFiles;
import dev.signalbox.cli.pipeline.JobTestServer;
import dev.signalbox.cli.pipeline.ObservedRun;
import dev.signalbox.cli.pipeline.TestEnvironment;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.session.TargetOptions;
import dev.signalbox.cli.source.TestedJob;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.ExitCode;
import dev.signalbox.cli.terminal.Terminal;
import dev.signalbox.cli.terminal.WindowSize;
import dev.signalbox.cli.text.Times;
import dev.signalbox.core.dataset.DatasetRequest;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.PoolUse;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.report.Announcement;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.TaskFiles;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.text.Spans;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.jobfile.testing.JobTest.End;
import dev.signalbox.jobfile.testing.ServerPlan;
import dev.signalbox.wire.Interrupts;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntBiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs one test on a {@link TemporaryServer}, through the public commands and API. */
final class RealTestServer implements JobTestServer {
  private static final long POLL_MS = 100;
  private static final Pattern RELATIVE_FILE =
      Pattern.compile("(?i)^(?:jdbc:)?(?:duckdb|sqlite):(?:file:)?+(?![/~]|\\w*:)");

  private final ToIntBiFunction<ProcessContext, List<String>> cli;
  private final ProcessContext context;
  private final ServerPlan plan;
  private final long timeoutMs;
  private final TemporaryServer server;
  private final TargetOptions target = new TargetOptions();
  private String failureLog = "";
  private List<String> produced = List.of();
  private long startNs;

  private record Ended(int code, String out, String err) {}

  /** Paths in the test's SQL are relative to {@code testDirectory}. */
  RealTestServer(
      ToIntBiFunction<ProcessContext, List<String>> cli,
      ProcessContext outer,
      Path testDirectory,
      ServerPlan plan,
      long timeoutMs) {
    this.cli = cli;
    this.plan = plan;
    this.timeoutMs = timeoutMs;
    server = new TemporaryServer(outer, plan);
    // Use an empty environment, because the user's may select another server.
    context =
        new ProcessContext(
            Map.of(),
            testDirectory,
            InputStream.nullInputStream(),
            outer.terminal(),
            outer.clock(),
            List.of(),
            server);
    target.dataDir = server.dataDir();
  }

  private String expand(String value) {
    return value.replace("${test.dir}", server.files().toString());
  }

  private String absolute(String url) {
    return Datasource.isFile(url)
        ? RELATIVE_FILE
            .matcher(url)
            .replaceFirst("$0" + Matcher.quoteReplacement(server.files() + "/"))
        : url;
  }

  private static SetValueRequest value(String name, String value) {
    return SetValueRequest.newBuilder().setName(name).setValue(value).build();
  }

  private void set(Session session, TestEnvironment values) {
    values
        .variables()
        .forEach(
            (name, text) ->
                session.call(VariableServiceGrpc.getSetMethod(), value(name, expand(text))));
    values
        .secrets()
        .forEach((name, text) -> session.call(SecretServiceGrpc.getSetMethod(), value(name, text)));
    values
        .datasources()
        .forEach(
            (name, source) ->
                session.call(
                    DataSourceServiceGrpc.getSetDataSourceMethod(),
                    SetDataSourceRequest.newBuilder()
                        .setName(name)
                        .setUrl(absolute(expand(source.url())))
                        .setUser(source.user())
                        .setPasswordSecret(source.passwordSecret())
                        .build()));
  }

  @Override
  public void prepare(List<JobDefinition> jobs, TestEnvironment environment) {
    ApplyJobsRequest.Builder apply = ApplyJobsRequest.newBuilder().setAuthor("test");
    try (Session session = Session.openQuietly(context, target)) {
      set(session, environment);
      environment
          .connections()
          .forEach(new TestConnections(session, context.directory(), server.files())::set);
      if (jobs.stream()
          .flatMap(job -> job.spec().allTasks().stream())
          .anyMatch(task -> !task.get(TaskOption.IDENTITY).isNone())) {
        // With a dummy issuer, nothing outside the test trusts the tasks' identity tokens.
        var issuer = SetIssuerRequest.newBuilder().setIssuer("https://signalbox-test.invalid");
        session.call(IdentityServiceGrpc.getSetIssuerMethod(), issuer.build());
      }
      for (JobDefinition job : jobs) {
        for (String pool : JobTestServer.pools(job.spec())) {
          var set = SetPoolRequest.newBuilder().setName(pool).setSlots(PoolUse.SLOTS_MAX).build();
          session.of(LimitServiceGrpc::newBlockingStub, stub -> stub.setPool(set));
        }
        apply.addDocuments(TestedJob.document(job, session));
      }
      session.jobs(stub -> stub.apply(apply.build()));
      server.rememberProcesses();
      startNs = System.nanoTime();
    } catch (CliException e) {
      throw e.exitCode() == ExitCode.USAGE ? new IllegalArgumentException(e.line(), e) : e;
    }
  }

  @Override
  public String sql(String datasource, String program) {
    List<String> line =
        List.of(
            "sql",
            "--output=csv",
            "--namespace=" + FullName.namespace(plan.job()),
            "--datasource=" + absolute(expand(datasource)),
            "--execute=" + program);
    Ended late = new Ended(ExitCode.FAILED, "", timedOut());
    Ended ended =
        remainingMs() <= 0
            ? late
            : CompletableFuture.supplyAsync(
                    () -> command(line), Thread.ofVirtual().name("test-sql")::start)
                .completeOnTimeout(late, remainingMs(), TimeUnit.MILLISECONDS)
                .join();
    // Restore the Ctrl-C handler, which the SQL command has replaced.
    Interrupts.onInterrupt(RealTestServer::exit);
    if (ended.code() == ExitCode.INTERRUPTED || ended.code() == ExitCode.UNREACHABLE) {
      throw new CliException(ended.code(), ended.err().strip());
    }
    if (ended.code() != ExitCode.SUCCEEDED) {
      throw new IllegalArgumentException("the test's SQL failed:\n" + ended.err());
    }
    return ended.out();
  }

  @Override
  public void setState(String job, String task, Map<String, String> values) {
    var set =
        SetTaskStateRequest.newBuilder().setJob(job).setTask(task).putAllValues(values).build();
    try (Session session = Session.openQuietly(context, target)) {
      session.of(TaskStateServiceGrpc::newBlockingStub, stub -> stub.set(set));
    } catch (CliException e) {
      throw e.exitCode() == ExitCode.USAGE ? new IllegalArgumentException(e.line(), e) : e;
    }
  }

  @Override
  public Map<String, Map<String, String>> taskState(String job) {
    Map<String, Map<String, String>> all = new HashMap<>();
    var list = ListTaskStatesRequest.newBuilder().setJob(job);
    try (Session session = Session.openQuietly(context, target)) {
      session
          .list(
              TaskStateServiceGrpc.getListMethod(),
              list.build(),
              ListTaskStatesResponse::getStatesList)
          .forEach(each -> all.put(each.getTask(), each.getValuesMap()));
    }
    return all;
  }

  @Override
  public ObservedRun run(Map<String, String> params, List<DatasetRequest.Announce> updates) {
    var request = RunRequest.newBuilder().setJob(plan.job()).setRequestId("test");
    params.forEach((name, value) -> request.putParams(name, expand(value)));
    Run run;
    try (Session session = Session.openQuietly(context, target)) {
      String id = session.submit(request.build()).getId();
      updates.forEach(
          update -> session.call(DatasetServiceGrpc.getUpdateMethod(), message(update)));
      run = await(session, id);
      var query = RunDatasetsRequest.newBuilder().setRun(id).build();
      produced =
          session
              .call(DatasetServiceGrpc.getGetRunDatasetsMethod(), query)
              .getProducedList()
              .stream()
              .map(DatasetUpdateInfo::getDataset)
              .toList();
    } catch (CliException e) {
      throw e.exitCode() == ExitCode.USAGE
          ? new IllegalArgumentException("the run was rejected:\n" + e.line(), e)
          : e;
    }
    if (!run.getState().equals("SUCCEEDED")) {
      Ended logs = command(List.of("logs", run.getId()));
      failureLog = logs.out() + logs.err() + run.getMessage();
    }
    if (!RunState.valueOf(run.getState()).terminal()) {
      List<String> unfinished =
          run.getTasksList().stream()
              .filter(task -> !TaskState.valueOf(task.getState()).terminal())
              .map(task -> task.getName() + " (" + task.getState().toLowerCase(Locale.ROOT) + ")")
              .toList();
      throw new IllegalArgumentException(
          timedOut() + "\nunfinished tasks: " + String.join(", ", unfinished) + "\n" + failureLog);
    }
    return observed(run);
  }

  private static UpdateDatasetRequest message(DatasetRequest.Announce given) {
    Announcement update = given.content();
    var request =
        UpdateDatasetRequest.newBuilder()
            .setDataset(update.dataset())
            .setKey(given.key())
            .putAllFields(update.fields())
            .setAuthor("test")
            .setRequestId("cli-" + UUID.randomUUID());
    DataWindow window = update.window();
    if (window != null) {
      request.setWindowStart(window.start()).setWindowEnd(window.end());
    }
    return request.build();
  }

  @Override
  public List<String> produced() {
    return produced;
  }

  private long remainingMs() {
    return timeoutMs - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
  }

  private String timedOut() {
    return "the test did not finish within its \"timeout\" of " + Spans.text(timeoutMs);
  }

  @SuppressWarnings("SystemExitOutsideMain") // Exits as the JVM does by default on Ctrl-C.
  private static void exit() {
    System.exit(ExitCode.INTERRUPTED);
  }

  /** Polls the run until it ends or times out, answering approvals from the test's stubs. */
  private Run await(Session session, String id) {
    server.rememberProcesses();
    try {
      while (true) {
        Run run = session.getRun(id);
        if (RunState.valueOf(run.getState()).terminal() || remainingMs() <= 0) {
          return run;
        }
        run.getTasksList().stream()
            .filter(task -> task.getApproval().getOpen())
            .forEach(
                task -> answer(run.getId(), task.getName(), plan.stubs().answer(task.getName())));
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
            .putAllInputs(end.values())
            .build();
    try (Session session = Session.openQuietly(context, target)) {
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
    List<Warning> warnings =
        run.getWarningDetailsList().stream()
            .map(
                each ->
                    new Warning(each.getCode(), each.getTask(), each.getMessage(), each.getMore()))
            .toList();
    return new ObservedRun(
        run.getState(), states, order, values, warnings, () -> assets(run.getId()));
  }

  private TaskFiles assets(String run) {
    try (Session session = Session.openQuietly(context, target)) {
      return new TaskFiles(RunFiles.of(session, run), "");
    } catch (CliException e) {
      return new TaskFiles(Map.of(), e.line());
    }
  }

  @Override
  public String failureLog() {
    return failureLog;
  }

  private Ended command(List<String> line) {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    Terminal terminal = new Terminal(out, err, false, false, WindowSize.fixed(80, 24), false);
    Map<String, String> environment = Map.of("SIGNALBOX_DATA_DIR", server.dataDir().toString());
    int code =
        cli.applyAsInt(
            new ProcessContext(
                environment,
                context.directory(),
                context.input(),
                terminal,
                context.clock(),
                List.of(),
                server),
            line);
    return new Ended(code, out.toString(UTF_8), err.toString(UTF_8));
  }

  @Override
  public void close() {
    server.close();
  }
}
