package dev.signalbox.worker.engine.docker;

import dev.signalbox.core.backoff.Backoff;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.worker.engine.AttemptListener;
import dev.signalbox.worker.engine.Collected;
import dev.signalbox.worker.engine.LeaseDeadline;
import dev.signalbox.worker.engine.LeasePeriod;
import dev.signalbox.worker.engine.Workspace;
import dev.signalbox.worker.engine.container.AttemptNotes;
import dev.signalbox.worker.engine.container.AttemptNotes.Note;
import dev.signalbox.worker.engine.container.AttemptThread;
import dev.signalbox.worker.engine.container.CannotRunException;
import dev.signalbox.worker.engine.container.SqlContainers;
import dev.signalbox.worker.engine.container.SqlLog;
import dev.signalbox.worker.engine.docker.DockerApi.RejectedException;
import dev.signalbox.worker.engine.process.ValuesReader;
import dev.signalbox.worker.output.OutputWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates, starts and reads the container of one attempt. After a restart of the daemon or the
 * worker, it continues from the state that the daemon has.
 */
final class ContainerAttempt {
  private static final Logger LOG = LoggerFactory.getLogger(ContainerAttempt.class);

  /** What all attempts share. The maps have only the attempts with secrets or files. */
  record Tools(
      DockerApi docker,
      AttemptNotes notes,
      AttemptListener listener,
      long outputBytesMax,
      SqlContainers sql,
      LeaseDeadline lease,
      Map<AttemptKey, List<String>> secrets,
      Map<AttemptKey, Workspace> workspaces) {}

  private record End(Outcome outcome, long outputBytes, long endedMs) {
    static End now(Outcome outcome) {
      return new End(outcome, 0, System.currentTimeMillis());
    }
  }

  private final Tools tools;
  private final AttemptKey key;
  private final String container;
  private final ContainerMeter meter;
  private final Note noted;
  private final AttemptThread thread;
  private final LeasePeriod lease;
  private final LeasePeriod orderedUnder;

  /** For each stop, whether it found the container running. */
  private final List<CompletableFuture<Boolean>> stops = new ArrayList<>();

  /** The container has not started, so a stop only interrupts the thread. */
  private boolean preparing = true;

  /** Creates the container; empty once the container exists. */
  private Optional<ContainerMaker> maker;

  private boolean resultsWhole;
  private boolean outputWhole;

  /** Whether Docker was unavailable since the container was last seen running. */
  private boolean daemonWasDown;

  private volatile boolean ended;

  ContainerAttempt(Tools tools, ContainerMaker maker) {
    this(tools, maker.order().key(), maker.container(), Note.of(maker.order()), Optional.of(maker));
  }

  /** An attempt whose container was created before the worker restarted. */
  ContainerAttempt(Tools tools, AttemptKey key, String container, Note note) {
    this(tools, key, container, note, Optional.empty());
    if (note.stop().isPresent()) {
      thread.requestStop(note.stop().get(), TaskSpec.GRACE_MS_DEFAULT);
      stops.add(CompletableFuture.completedFuture(true));
    }
  }

  private ContainerAttempt(
      Tools tools, AttemptKey key, String container, Note noted, Optional<ContainerMaker> maker) {
    this.tools = tools;
    this.key = key;
    this.container = container;
    this.meter = new ContainerMeter(tools.docker(), container);
    this.noted = noted;
    this.maker = maker;
    lease = tools.lease().period();
    orderedUnder = maker.map(each -> each.order().lease()).orElse(lease);
    thread = new AttemptThread("container", key, tools.listener(), this::run);
  }

  ContainerAttempt begin() {
    thread.start();
    return this;
  }

  void close() {
    thread.close();
  }

  /** Stops the attempt so that it ends in {@code state}, killing it after {@code afterMs}. */
  synchronized void stop(AttemptState state, long afterMs) {
    if (!ended && thread.requestStop(state, afterMs)) {
      if (preparing) {
        thread.interrupt();
      } else {
        endContainer();
      }
    }
  }

  private void endContainer() {
    stops.add(thread.stopInBackground(this::stopOnce));
  }

  /** Stops the container and waits for its end. Returns whether it was running. */
  private boolean stopOnce(long graceSeconds) throws IOException {
    if (ended) {
      return false;
    }
    try {
      // Persist the stop first, so that a restarted worker knows why the container ended.
      note(thread.requestedStop());
      boolean ran = tools.docker().stop(container, graceSeconds);
      if (!ran) {
        note(Optional.empty());
      }
      return ran;
    } catch (RejectedException e) {
      LOG.info("attempt={} action=stop refused=\"{}\"", key, e.getMessage());
      return false;
    }
  }

  private void note(Optional<AttemptState> stopState) throws IOException {
    tools.notes().write(container, noted.withStop(stopState));
  }

  private void run() {
    Backoff backoff = AttemptThread.newBackoff();
    while (!thread.isClosed()) {
      try {
        end(runToEnd());
        return;
      } catch (CannotRunException e) {
        end(End.now(e.outcome()));
        return;
      } catch (InterruptedException e) {
        LOG.debug("attempt={} event=interrupted", key);
      } catch (RuntimeException e) {
        if (!thread.isClosed()) {
          LOG.error("attempt={} event=failed", key, e);
          thread.stop(this::stopOnce, 0);
          end(End.now(Outcome.lost(ErrorCode.EXEC_INTERNAL, "internal error: " + e)));
        }
        return;
      } catch (IOException e) {
        // An interrupt means that the attempt was stopped or the engine closed, which the next loop
        // iteration handles. Any other I/O error means that Docker is unreachable, so wait for it.
        if (!Thread.interrupted()) {
          daemonWasDown |= thread.hasStarted() && !outputWhole;
          thread.awaitEngine("Docker", "Docker is not responding", e, backoff);
        }
      }
    }
  }

  private void end(End end) {
    synchronized (this) {
      ended = true;
    }
    thread.reportEnded(end.outcome(), end.outputBytes(), end.endedMs());
  }

  private End runToEnd() throws IOException, InterruptedException, CannotRunException {
    synchronized (this) {
      if (thread.requestedStop().isPresent() && maker.isPresent()) {
        return stoppedEarly();
      }
    }
    if (make()) {
      return start();
    }
    Optional<ContainerState> found = tools.docker().inspect(container);
    if (found.isEmpty()) {
      return gone();
    }
    ContainerState state = found.get();
    if (!state.started()) {
      if (!state.error().isEmpty()) {
        throw ContainerMaker.rejected(state.error());
      }
      return start();
    }
    synchronized (this) {
      preparing = false;
      if (thread.requestedStop().isPresent()) {
        endContainer();
      }
    }
    thread.reportStarted(state.startedMs());
    daemonWasDown &= !state.running();
    return state.running() ? follow() : read(found);
  }

  /** Follows the log of a container that is already running. */
  private End follow() throws IOException, InterruptedException {
    try (HttpExchange log = tools.docker().logs(container, true);
        OutputWriter writer = writer()) {
      copy(log, writer);
    }
    Optional<ContainerState> state = tools.docker().inspect(container);
    return state.isPresent() && state.get().running() ? follow() : read(state);
  }

  /** Reads the whole log of a container that has ended: following it can miss the last lines. */
  private End read(Optional<ContainerState> state) throws IOException, InterruptedException {
    if (state.isEmpty()) {
      return gone();
    }
    try (HttpExchange log = tools.docker().logs(container, false);
        OutputWriter writer = writer()) {
      copy(log, writer);
      return finish(state, writer);
    }
  }

  /** Creates the container if needed. Returns whether it is new, and so cannot have run. */
  private boolean make() throws IOException, CannotRunException {
    if (maker.isEmpty()) {
      return false;
    }
    boolean fresh = maker.get().make();
    Optional<ContainerFiles> files = files();
    if (files.isPresent()) {
      files.get().copyIn();
    }
    note(Optional.empty());
    maker = Optional.empty();
    return fresh;
  }

  private Optional<ContainerFiles> files() {
    return Optional.ofNullable(tools.workspaces().get(key))
        .map(workspace -> new ContainerFiles(tools.docker(), container, workspace));
  }

  private End start() throws IOException, InterruptedException, CannotRunException {
    if (orderedUnder.isOver() || lease.isOver()) {
      return End.now(Outcome.lost(AttemptThread.LEASE_EXPIRED));
    }
    synchronized (this) {
      if (thread.requestedStop().isPresent()) {
        return stoppedEarly();
      }
      preparing = false;
    }
    try (HttpExchange output = tools.docker().attach(container)) {
      boolean first;
      try {
        first = tools.docker().start(container);
      } catch (RejectedException e) {
        throw ContainerMaker.rejected(e.errorMessage());
      }
      synchronized (this) {
        if (thread.requestedStop().isPresent()) {
          // A stop that was sent while the container was still starting had no effect.
          endContainer();
        }
      }
      thread.reportStarted(System.currentTimeMillis());
      return first ? readAttached(output) : follow();
    }
  }

  /** Reads the output of a container that was attached before its start. */
  private End readAttached(HttpExchange output) throws IOException, InterruptedException {
    try (OutputWriter writer = writer()) {
      copy(output, writer);
      Optional<ContainerState> state = tools.docker().inspect(container);
      if (state.isEmpty() || !state.get().running()) {
        return finish(state, writer);
      }
    }
    // Not an outage: Podman closes the stream before it records the container's exit.
    return follow();
  }

  private End stoppedEarly() {
    return End.now(
        new Outcome(thread.requestedStop().orElseThrow(), -1, 0, "stopped before it started"));
  }

  private OutputWriter writer() throws IOException {
    long bytesMax = noted.sql() ? tools.sql().outputBytesMax() : tools.outputBytesMax();
    return new OutputWriter(noted.output(), bytesMax, secrets()).withTimes(noted.logTimes());
  }

  private void copy(HttpExchange from, OutputWriter to) throws IOException, InterruptedException {
    SqlLog sql = new SqlLog(to);
    Thread sampling = meter.start();
    try {
      LogReader.copy(
          from.body(), noted.sql() ? sql : to, bytes -> tools.listener().output(key, bytes));
    } finally {
      sampling.interrupt();
    }
    to.flush();
    resultsWhole = !noted.sql() || sql.isWhole();
  }

  private End gone() throws IOException, InterruptedException {
    try (OutputWriter writer = writer()) {
      return finish(Optional.empty(), writer);
    }
  }

  /** Decides the outcome once the output is complete. A removed container has no state. */
  private End finish(Optional<ContainerState> state, OutputWriter writer)
      throws IOException, InterruptedException {
    long bytes = writer.finish();
    outputWhole = true;
    long endedMs = state.map(ContainerState::endedMs).orElseGet(System::currentTimeMillis);
    int code = state.map(ContainerState::exitCode).orElse(-1);
    Optional<AttemptState> stopState = stopState();
    Outcome outcome;
    if (stopState.isPresent() && stopState.get() != AttemptState.LOST) {
      String why = stopState.get() == AttemptState.TIMED_OUT ? "timed out" : "cancelled";
      outcome = new Outcome(stopState.get(), code, 0, why + ", ended with exit code " + code);
    } else if (stopState.isPresent() || lease.isOver()) {
      outcome = Outcome.lost(AttemptThread.LEASE_EXPIRED);
    } else if (state.isPresent()) {
      outcome = withValues(SqlLog.checked(state.get().outcome(writer.lastError()), resultsWhole));
    } else {
      outcome =
          Outcome.lost(
              ErrorCode.CONTAINER_REMOVED,
              "the container %s no longer exists: it was removed, or its worker's lease expired"
                  .formatted(container));
    }
    Optional<ContainerFiles> files = files();
    if (files.isPresent() && Collected.appliesTo(outcome)) {
      outcome = files.get().collect().addTo(outcome);
    }
    if (daemonWasDown && !noted.sql() && outcome.message().isEmpty()) {
      outcome =
          outcome.because(
              ErrorCode.CONTAINER_OUTPUT_LOST.message(
                  "the container exited while Docker was unavailable, so the end of"
                      + " its log may be missing"));
    }
    return new End(outcome.withUsage(outcome.usage().and(meter.usage())), bytes, endedMs);
  }

  private Outcome withValues(Outcome outcome) throws IOException {
    return Collected.appliesTo(outcome)
        ? ValuesReader.orFailure(outcome, readValues(outcome))
        : outcome;
  }

  private Outcome readValues(Outcome outcome) throws IOException {
    try {
      return tools
          .docker()
          .file(container, ContainerConfig.valuesFile(key), Outcome.VALUES_BYTES_MAX + 1)
          .map(file -> ValuesReader.withValues(outcome, file, secrets()))
          .orElse(outcome);
    } catch (RejectedException e) {
      return ValuesReader.rejected(e.errorMessage());
    }
  }

  private List<String> secrets() {
    return tools.secrets().getOrDefault(key, List.of());
  }

  /** The requested state, if a stop has ended the container. */
  private Optional<AttemptState> stopState() {
    List<CompletableFuture<Boolean>> all;
    synchronized (this) {
      all = List.copyOf(stops);
    }
    boolean ran = all.stream().map(CompletableFuture::join).toList().contains(true);
    synchronized (this) {
      return ran ? thread.requestedStop() : Optional.empty();
    }
  }
}
