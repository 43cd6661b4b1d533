package dev.signalbox.server.worker;

import dev.signalbox.core.job.Action.WaitFor;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.TaskFiles;
import dev.signalbox.core.state.Command;
import dev.signalbox.core.state.Decision;
import dev.signalbox.files.BlobPort;
import dev.signalbox.jobfile.template.RunAssets;
import dev.signalbox.server.config.ServerConfig;
import dev.signalbox.server.datadir.DataDir;
import dev.signalbox.server.output.OutputStore;
import dev.signalbox.server.replica.Node;
import dev.signalbox.server.runtime.SystemdService;
import dev.signalbox.server.runtime.Ticker;
import dev.signalbox.server.secret.DataSources;
import dev.signalbox.server.secret.NamespaceSecrets;
import dev.signalbox.server.service.SubmitService;
import dev.signalbox.server.service.Suspensions;
import dev.signalbox.worker.engine.fake.FakeEngine;
import dev.signalbox.worker.engine.fake.FakeProcesses;
import dev.signalbox.worker.engine.probe.ProbeEngine;
import dev.signalbox.worker.engine.process.ProcessEngine;
import dev.signalbox.worker.engine.process.SupervisedEngine;
import dev.signalbox.worker.engine.process.Supervisors;
import dev.signalbox.worker.engine.process.WarmUpEngine;
import dev.signalbox.worker.engine.sql.SqlEngine;
import dev.signalbox.worker.engine.staging.StagingEngine;
import dev.signalbox.worker.session.Reports;
import dev.signalbox.worker.session.Worker;
import dev.signalbox.worker.session.WorkerContext;
import dev.signalbox.worker.session.WorkerPort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's own worker with its engines, wired. */
public final class LocalWorker implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LocalWorker.class);
  private static final long FAKE_TICK_MS = 10;

  private final CompletableFuture<Node> node = new CompletableFuture<>();
  private final CompletableFuture<WorkerContext.Copies> copies = new CompletableFuture<>();
  private final CompletableFuture<SubmitService> service = new CompletableFuture<>();
  private final Suspensions suspensions;
  private final Supervisors keepers;
  private final boolean ownsKeepers;
  private final ExecutorService orders =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform()
              .name("signalbox-orders")
              .daemon()
              .uncaughtExceptionHandler(this::failed)
              .factory());
  private final Worker worker;

  /** Where attempts read and write. */
  public record Stores(
      OutputStore output, BlobPort blobs, DataSources sources, NamespaceSecrets secrets) {}

  /** Makes the worker of a server. */
  @FunctionalInterface
  public interface Factory {
    LocalWorker create(ServerConfig config, DataDir dataDir, Stores stores, Ticker ticker)
        throws IOException;
  }

  /**
   * For throwaway servers: a worker that borrows this one's supervisor, see {@link WarmUpEngine}.
   */
  public Factory forWarmUp() {
    return (config, dataDir, stores, ticker) -> new LocalWorker(keepers, dataDir, stores, ticker);
  }

  private LocalWorker(Supervisors borrowed, DataDir dataDir, Stores stores, Ticker ticker)
      throws IOException {
    keepers = borrowed;
    ownsKeepers = false;
    suspensions = Suspensions.NONE;
    var staging = new StagingEngine.Factory(dataDir.dir("worker"), stores.blobs());
    worker =
        new Worker(context(stores, ticker), new NodeReports(node, copies))
            .with(
                List.of("command"),
                staging.around("process", listener -> new WarmUpEngine(borrowed, listener)));
  }

  public LocalWorker(ServerConfig config, DataDir dataDir, Stores stores, Ticker ticker)
      throws IOException {
    ownsKeepers = true;
    DataSources sources = stores.sources();
    Path directory = dataDir.dir("worker");
    keepers = supervisors(directory);
    Map<String, String> env =
        SupervisedEngine.baseEnv(System.getenv(), new HashSet<>(config.worker().envPass()));
    SupervisedEngine.Config places =
        new SupervisedEngine.Config(directory, env, config.outputMax().value());
    SupervisedEngine.Config sqlPlaces =
        new SupervisedEngine.Config(directory, env, config.sql().outputMax().value());
    SqlEngine.Child child =
        new SqlEngine.Child(
            launcher("sql-program"),
            dataDir.defaultDatabase(),
            sqlEnvironment(dataDir),
            config.sql().memory().value(),
            sources::connection);
    var staging = new StagingEngine.Factory(directory, stores.blobs());
    worker =
        new Worker(context(stores, ticker), new NodeReports(node, copies))
            .with(
                List.of("command", "script"),
                staging.around("process", listener -> new ProcessEngine(places, keepers, listener)))
            .with(List.of(WaitFor.KIND), ProbeEngine::new)
            .with(
                List.of("sql"),
                staging.around(
                    "sql", listener -> new SqlEngine(sqlPlaces, child, keepers, listener)));
    suspensions =
        new Containers(config, dataDir, staging)
            .addTo(worker, keepers, new WorkflowRuns(node, service, sources));
    if (config.fake()) {
      FakeProcesses place = new FakeProcesses(FakeEngine::appendToFile, System.currentTimeMillis());
      worker.with(List.of("fake"), listener -> new FakeEngine(place, listener));
      ticker.every(FAKE_TICK_MS, () -> place.advance(System.currentTimeMillis()));
    }
  }

  private WorkerContext context(Stores stores, Ticker ticker) {
    return new WorkerContext(
        (key, task) -> stores.output().file(key.run(), task, key.number()),
        orders,
        ticker::later,
        () -> ThreadLocalRandom.current().nextDouble(),
        (key, bytes) -> copies.thenCompose(to -> to.copied(key, bytes)),
        stores.secrets()::open,
        LocalWorker::compile);
  }

  /** On a thread of its own: the first template takes a second. */
  static CompletionStage<TaskFiles> compile(Run run, int task) {
    return CompletableFuture.supplyAsync(
        () -> RunAssets.of(run, task),
        work -> Thread.ofVirtual().name("assets-" + run.id()).start(work));
  }

  /** After {@code systemctl restart}, tasks are expected to get the unit's new settings. */
  static Supervisors supervisors(Path directory) {
    Supervisors supervisors = Supervisors.of(directory, launcher("keeper"));
    return SystemdService.isActive() ? supervisors.replaceInherited() : supervisors;
  }

  /** The program's own launcher with a word that only it and the server know. */
  static List<String> launcher(String program) {
    String launcher = System.getProperty("signalbox.launcher", "bin/signalbox");
    return List.of(Path.of(launcher).toAbsolutePath().toString(), program);
  }

  private static Map<String, String> sqlEnvironment(DataDir dataDir) throws IOException {
    return Map.of(
        "SIGNALBOX_SQL_DRIVERS",
        dataDir.dir("drivers").toString(),
        // The history has unpacked SQLite's library; children load it from there.
        "SIGNALBOX_SQL_SQLITE",
        System.getProperty("org.sqlite.lib.path", ""));
  }

  public WorkerPort port() {
    return worker;
  }

  /** The process id of the task supervisor; 0 while none is connected. */
  public long supervisorPid() {
    return keepers.pid();
  }

  public Suspensions suspensions() {
    return suspensions;
  }

  public void reportTo(Node to, WorkerContext.Copies outputs, SubmitService runs) {
    service.complete(runs);
    copies.complete(outputs);
    node.complete(to);
  }

  /** Finds or starts what runs processes: until then orders wait. */
  public void begin() {
    if (ownsKeepers) {
      keepers.begin();
    }
  }

  /** Reports wait for the node, which is wired after the worker. */
  private record NodeReports(
      CompletableFuture<Node> node, CompletableFuture<WorkerContext.Copies> copies)
      implements Reports {
    @Override
    public CompletionStage<Decision> report(Command command) {
      return node.thenCompose(to -> to.report(command));
    }

    @Override
    public void grown(AttemptKey key, long bytes) {
      var _ = node.thenAccept(to -> to.wakeups().wake(key.run()));
      var _ = copies.thenAccept(to -> to.grown(key, bytes));
    }
  }

  /** Whoever waits for the keeper when the room is closed is interrupted. */
  private void failed(Thread thread, Throwable e) {
    if (e instanceof Error) {
      thread.getThreadGroup().uncaughtException(thread, e);
    } else if (!orders.isShutdown()) {
      LOG.error("event=order_failed", e);
    }
  }

  @Override
  public void close() {
    orders.shutdownNow();
    worker.close();
    if (ownsKeepers) {
      keepers.close();
    }
  }
}
