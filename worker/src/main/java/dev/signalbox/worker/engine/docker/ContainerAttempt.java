package dev.signalbox.worker.engine.docker;

import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.retry.Backoff;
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
import dev.signalbox.worker.engine.container.CannotRunException;
import dev.signalbox.worker.engine.container.SqlContainers;
import dev.signalbox.worker.engine.container.SqlLog;
import dev.signalbox.worker.engine.docker.DockerApi.RefusedException;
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
 * One attempt and its container, on a thread of its own: made, started, read to its end, judged.
 * Whatever becomes of the daemon or of this program meanwhile, it goes on from what the daemon has.
 */
final class ContainerAttempt {
  private static final Logger LOG = LoggerFactory.getLogger(ContainerAttempt.class);
  private static final long RETRY_MS_MAX = 2_000;
  private static final String LEASE_EXPIRED =
      "the worker's lease expired because it could not reach the cluster";

  /**
   * What all attempts share.
   *
   * @param secrets what their output must not show, of those that have any
   * @param workspaces of those that receive or pass on files
   */
  record Tools(
      DockerApi docker,
      AttemptNotes notes,
      AttemptListener listener,
      long outputBytesMax,
      SqlContainers sql,
      LeaseDeadline lease,
      Map<AttemptKey, List<String>> secrets,
      Map<AttemptKey, Workspace> workspaces) {}

  /** How it ended, and what there is of its output. */
  private record End(Outcome outcome, long outputBytes, long endedMs) {
    static End now(Outcome outcome) {
      return new End(outcome, 0, System.currentTimeMillis());
    }
  }

  private final Tools tools;
  private final AttemptKey key;
  private final String container;
  private final Note noted;
  private final Thread thread;
  private final LeasePeriod lease;
  private final LeasePeriod orderedUnder;

  /** What each stop came to: whether it found the container running. */
  private final List<CompletableFuture<Boolean>> stops = new ArrayList<>();

  private Optional<AttemptState> stop = Optional.empty();
  private long graceMs = Long.MAX_VALUE;

  /** Nothing has started yet: to stop it, its thread need only be told. */
  private boolean preparing = true;

  /** Empty when the container is known to be made. */
  private Optional<ContainerMaker> maker;

  private boolean startTold;
  private boolean resultsWhole;
  private boolean outputWhole;

  /** And the container was not seen running since. */
  private boolean daemonWasAway;

  private volatile boolean ended;
  private volatile boolean closed;

  /** One that begins. */
  ContainerAttempt(Tools tools, ContainerMaker maker) {
    this(tools, maker.order().key(), maker.container(), Note.of(maker.order()), Optional.of(maker));
  }

  /** One whose container an earlier life of this program has made. */
  ContainerAttempt(Tools tools, AttemptKey key, String container, Note note) {
    this(tools, key, container, note, Optional.empty());
    stop = note.stop();
    if (stop.isPresent()) {
      graceMs = TaskSpec.GRACE_MS_DEFAULT;
      stops.add(CompletableFuture.completedFuture(true));
    }
  }

  private ContainerAttempt(
      Tools tools, AttemptKey key, String container, Note noted, Optional<ContainerMaker> maker) {
    this.tools = tools;
    this.key = key;
    this.container = container;
    this.noted = noted;
    this.maker = maker;
    lease = tools.lease().period();
    orderedUnder = maker.map(each -> each.order().lease()).orElse(lease);
    // Not a virtual one: it writes to the disk in calls that would hold up others.
    thread = Thread.ofPlatform().daemon().name("container-" + key).unstarted(this::run);
  }

  ContainerAttempt begin() {
    thread.start();
    return this;
  }

  /** Leaves the container alone. */
  void close() {
    closed = true;
    thread.interrupt();
  }

  // ---- its end, if somebody wants it -----------------------------------------------------------

  /** As {@link dev.signalbox.worker.engine.Engine#stop}. */
  synchronized void stop(AttemptState state, long afterMs) {
    if (!ended && afterMs < graceMs) {
      stop = stop.or(() -> Optional.of(state));
      graceMs = afterMs;
      if (preparing) {
        thread.interrupt();
      } else {
        endContainer();
      }
    }
  }

  private void endContainer() {
    long seconds = Math.ceilDiv(graceMs, 1_000);
    stops.add(
        CompletableFuture.supplyAsync(
            () -> endContainer(seconds),
            task -> Thread.ofVirtual().name("stop-" + key).start(task)));
  }

  /** Whether it ran; it has ended when this comes back. */
  private boolean endContainer(long seconds) {
    Backoff backoff = new Backoff(50, RETRY_MS_MAX, Math::random);
    while (!closed && !ended) {
      try {
        // Noted before, so that an end that comes while this program is away is known for what it
        // is.
        note(stop);
        boolean ran = tools.docker().stop(container, seconds);
        if (!ran) {
          note(Optional.empty());
        }
        return ran;
      } catch (RefusedException e) {
        LOG.info("attempt={} action=stop refused=\"{}\"", key, e.getMessage());
        return false;
      } catch (IOException e) {
        LOG.debug("attempt={} action=stop cause=\"{}\"", key, e.toString());
        pause(backoff.nextMs());
      }
    }
    return false;
  }

  private void note(Optional<AttemptState> asked) throws IOException {
    tools.notes().write(container, noted.withStop(asked));
  }

  // ---- its life --------------------------------------------------------------------------------

  private void run() {
    Backoff backoff = new Backoff(50, RETRY_MS_MAX, Math::random);
    while (!closed) {
      try {
        end(live());
        return;
      } catch (CannotRunException e) {
        end(End.now(e.outcome()));
        return;
      } catch (InterruptedException e) {
        LOG.debug("attempt={} event=interrupted", key);
      } catch (RuntimeException e) {
        if (!closed) {
          LOG.error("attempt={} event=failed", key, e);
          endContainer(0);
          end(End.now(Outcome.lost("SB-EXEC-500: internal error: " + e)));
        }
        return;
      } catch (IOException e) {
        // Interrupted by a stop, or the end of this program: both are seen at the next turn.
        if (!Thread.interrupted()) {
          LOG.warn("SB-CONTAINER-503: attempt={} is waiting for Docker: {}", key, e.toString());
          tools.listener().waiting(key, "SB-CONTAINER-503: Docker is not responding");
          daemonWasAway |= startTold && !outputWhole;
          pause(backoff.nextMs());
        }
      }
    }
  }

  private void end(End end) {
    synchronized (this) {
      ended = true;
    }
    if (!closed) {
      tools.listener().ended(key, end.outcome(), end.outputBytes(), end.endedMs());
    }
  }

  private End live() throws IOException, InterruptedException, CannotRunException {
    synchronized (this) {
      if (stop.isPresent() && maker.isPresent()) {
        return End.now(new Outcome(stop.get(), -1, 0, "stopped before it started"));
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
        throw ContainerMaker.refused(state.error());
      }
      return start();
    }
    synchronized (this) {
      preparing = false;
      if (stop.isPresent()) {
        endContainer();
      }
    }
    started(state.startedMs());
    daemonWasAway &= !state.running();
    return state.running() ? follow() : read(found);
  }

  /** Reads what a container writes that was started before. */
  private End follow() throws IOException, InterruptedException {
    try (HttpExchange log = tools.docker().logs(container, true);
        OutputWriter writer = writer()) {
      copy(log, writer);
    }
    Optional<ContainerState> state = tools.docker().inspect(container);
    return state.isPresent() && state.get().running() ? follow() : read(state);
  }

  /** Reads the whole log of a container that has ended: who follows it may miss the last lines. */
  private End read(Optional<ContainerState> state) throws IOException, InterruptedException {
    if (state.isEmpty()) {
      return gone();
    }
    try (HttpExchange log = tools.docker().logs(container, false);
        OutputWriter writer = writer()) {
      copy(log, writer);
      return judge(state, writer);
    }
  }

  /** Whether the container was made just now, and so cannot have run. */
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
      return End.now(Outcome.lost(LEASE_EXPIRED));
    }
    synchronized (this) {
      if (stop.isPresent()) {
        return End.now(new Outcome(stop.get(), -1, 0, "stopped before it started"));
      }
      preparing = false;
    }
    try (HttpExchange output = tools.docker().attach(container)) {
      boolean first;
      try {
        first = tools.docker().start(container);
      } catch (RefusedException e) {
        throw ContainerMaker.refused(e.words());
      }
      synchronized (this) {
        if (stop.isPresent()) {
          // What was asked meanwhile may have found nothing to end.
          endContainer();
        }
      }
      started(System.currentTimeMillis());
      return first ? attend(output) : follow();
    }
  }

  /** Reads what a container writes from its beginning on. */
  private End attend(HttpExchange output) throws IOException, InterruptedException {
    try (OutputWriter writer = writer()) {
      copy(output, writer);
      Optional<ContainerState> state = tools.docker().inspect(container);
      if (state.isEmpty() || !state.get().running()) {
        return judge(state, writer);
      }
    }
    // Podman ends the output before it records the exit. The daemon has answered, so it is there.
    return follow();
  }

  private void started(long startedMs) {
    if (!startTold) {
      startTold = true;
      tools.listener().started(key, startedMs);
    }
  }

  private OutputWriter writer() throws IOException {
    long bytesMax = noted.sql() ? tools.sql().outputBytesMax() : tools.outputBytesMax();
    return new OutputWriter(noted.output(), bytesMax, secrets());
  }

  private void copy(HttpExchange from, OutputWriter to) throws IOException, InterruptedException {
    SqlLog sql = new SqlLog(to);
    LogReader.copy(
        from.body(), noted.sql() ? sql : to, bytes -> tools.listener().output(key, bytes));
    to.flush();
    resultsWhole = !noted.sql() || sql.isWhole();
  }

  private End gone() throws IOException, InterruptedException {
    try (OutputWriter writer = writer()) {
      return judge(Optional.empty(), writer);
    }
  }

  /**
   * Its end, now that all of its output is there.
   *
   * @param state empty if the container is gone
   */
  private End judge(Optional<ContainerState> state, OutputWriter writer)
      throws IOException, InterruptedException {
    long bytes = writer.finish();
    outputWhole = true;
    long endedMs = state.map(ContainerState::endedMs).orElseGet(System::currentTimeMillis);
    int code = state.map(ContainerState::exitCode).orElse(-1);
    Optional<AttemptState> asked = asked();
    Outcome outcome;
    if (asked.isPresent() && asked.get() != AttemptState.LOST) {
      String why = asked.get() == AttemptState.TIMED_OUT ? "timed out" : "cancelled";
      outcome = new Outcome(asked.get(), code, 0, why + ", ended with exit code " + code);
    } else if (asked.isPresent() || lease.isOver()) {
      outcome = Outcome.lost(LEASE_EXPIRED);
    } else if (state.isPresent()) {
      outcome = withValues(SqlLog.checked(state.get().outcome(writer.lastError()), resultsWhole));
    } else {
      outcome =
          Outcome.lost(
              "SB-CONTAINER-410: the container "
                  + container
                  + " no longer exists: it was removed, or its worker's lease expired");
    }
    Optional<ContainerFiles> files = files();
    if (files.isPresent() && Collected.appliesTo(outcome)) {
      outcome = files.get().collect().addTo(outcome);
    }
    if (daemonWasAway && !noted.sql() && outcome.message().isEmpty()) {
      outcome =
          outcome.because(
              "SB-CONTAINER-206: the container exited while Docker was unavailable, so the end of"
                  + " its log may be missing");
    }
    return new End(outcome, bytes, endedMs);
  }

  private Outcome withValues(Outcome outcome) throws IOException {
    if (outcome.state() != AttemptState.SUCCEEDED) {
      return outcome;
    }
    try {
      return tools
          .docker()
          .file(container, ContainerConfig.valuesFile(key), Outcome.VALUES_BYTES_MAX + 1)
          .map(file -> ValuesReader.withValues(outcome, file, secrets()))
          .orElse(outcome);
    } catch (RefusedException e) {
      return ValuesReader.refused(e.words());
    }
  }

  private List<String> secrets() {
    return tools.secrets().getOrDefault(key, List.of());
  }

  /** As what it was ended, if it did not end by itself. */
  private Optional<AttemptState> asked() {
    List<CompletableFuture<Boolean>> all;
    synchronized (this) {
      all = List.copyOf(stops);
    }
    boolean ran = all.stream().map(CompletableFuture::join).toList().contains(true);
    synchronized (this) {
      return ran ? stop : Optional.empty();
    }
  }

  private static void pause(long ms) {
    try {
      Thread.sleep(ms);
    } catch (InterruptedException e) {
      LOG.debug("event=interrupted");
    }
  }
}
