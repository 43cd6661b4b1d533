package dev.signalbox.worker.engine.kubernetes;

import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.output.StreamKind;
import dev.signalbox.core.run.Adoption;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.worker.engine.AttemptListener;
import dev.signalbox.worker.engine.container.AttemptNotes;
import dev.signalbox.worker.engine.container.AttemptNotes.Note;
import dev.signalbox.worker.engine.container.CannotRunException;
import dev.signalbox.worker.engine.kubernetes.PodState.Phase;
import dev.signalbox.worker.keeper.OutputWriter;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt and its pod, on a thread of its own: made, read to its end, judged. Whatever becomes
 * of the API server or of this program meanwhile, it goes on from what the cluster has.
 */
final class PodAttempt {
  private static final Logger LOG = LoggerFactory.getLogger(PodAttempt.class);
  private static final long RETRY_MS_MAX = 2_000;

  /** For so long a pod may wait for what will not come by itself, most likely. */
  private static final long HOPELESS_MS_MAX = 60_000;

  /** A pod that takes longer to start says so, though Kubernetes gives no reason. */
  private static final long WAITS_MS = 5_000;

  private static final String GAP =
      "SB-CONTAINER-206: Kubernetes has rotated the log before all of it was read:"
          + " lines may be missing";

  /** So often a log that should be there is asked for. */
  private static final int LOG_TRIES = 5;

  /**
   * What all attempts share.
   *
   * @param secrets what their output must not show, of those that have any
   */
  record Tools(
      Pods pods,
      AttemptNotes notes,
      AttemptListener listener,
      long outputBytesMax,
      Map<AttemptKey, List<String>> secrets,
      BooleanSupplier leaseIsOver) {}

  private final Tools tools;
  private final AttemptKey key;
  private final String name;
  private final Path output;
  private final Thread thread;

  /** Empty when the pod is known to be made. */
  private Optional<PodSpecs> specs = Optional.empty();

  private Optional<Adoption> adoption = Optional.empty();
  private String reasonTold = "";
  private PodLog log;
  private boolean startTold;

  private PodState state = PodState.NEW;

  /** Whether the watch has told of it. */
  private boolean watched;

  private Optional<AttemptState> stop = Optional.empty();
  private long graceMs = Long.MAX_VALUE;
  private volatile boolean leaseLapsed;
  private boolean ended;
  private volatile boolean closed;
  private volatile String logBegins = "";

  /** One that begins. */
  PodAttempt(Tools tools, PodSpecs specs, Optional<Adoption> adoption) {
    this(tools, specs.order().key(), specs.name(), specs.order().output(), "");
    this.specs = Optional.of(specs);
    this.adoption = adoption;
  }

  /** One whose pod an earlier life of this program has made. */
  PodAttempt(Tools tools, AttemptKey key, String name, Note note) {
    this(tools, key, name, tools.notes().output(note), note.logBegins());
    note.stop().ifPresent(as -> stop(as, TaskSpec.GRACE_MS_DEFAULT));
  }

  private PodAttempt(Tools tools, AttemptKey key, String name, Path output, String logBegins) {
    this.tools = tools;
    this.key = key;
    this.name = name;
    this.output = output;
    this.logBegins = logBegins;
    log = new PodLog(logBegins, this::logBegins);
    // Not a virtual one: it writes to the disk in calls that would hold up others.
    thread = Thread.ofPlatform().daemon().name("pod-" + key).unstarted(this::run);
  }

  /** That of the pod with the attempt's own number: two that share a pod do not share a note. */
  static String noteName(AttemptKey key, String pod) {
    return pod.substring(0, pod.lastIndexOf('-') + 1) + key.number();
  }

  /** Of its pod. */
  String name() {
    return name;
  }

  PodAttempt begin() {
    tools.pods().tell(name, this::changed);
    thread.start();
    return this;
  }

  /** Leaves the pod alone. */
  void close() {
    closed = true;
    tools.pods().forget(name);
    thread.interrupt();
  }

  // ---- what others say of it
  // ---------------------------------------------------------------------

  private synchronized void changed(PodState next) {
    watched = true;
    know(next);
  }

  /** An end is known for good, also when the pod is gone; an answer may be older than the watch. */
  private synchronized void know(PodState next) {
    if (state.phase() != Phase.ENDED && next.phase().compareTo(state.phase()) >= 0) {
      state = next;
      notifyAll();
    }
  }

  /** As {@link dev.signalbox.worker.engine.Engine#stop}. */
  synchronized void stop(AttemptState as, long afterMs) {
    if (!ended && state.phase() != Phase.ENDED && afterMs < graceMs) {
      stop = stop.or(() -> Optional.of(as));
      graceMs = afterMs;
      notifyAll();
      remove(afterMs);
    }
  }

  /** Another worker may have been given its task meanwhile. */
  void leaseLapsed() {
    leaseLapsed = true;
  }

  private void remove(long afterMs) {
    Thread.ofVirtual()
        .name("stop-" + key)
        .start(
            () -> {
              for (long waitMs = 50;
                  !tryRemove(afterMs);
                  waitMs = Math.min(RETRY_MS_MAX, waitMs * 2)) {
                pause(waitMs);
              }
            });
  }

  private boolean tryRemove(long afterMs) {
    try {
      PodState now = tools.pods().state(name);
      if (now.phase() == Phase.ENDED && now.outcome().orElseThrow().state() != AttemptState.LOST) {
        // It was faster.
        synchronized (this) {
          stop = Optional.empty();
        }
        know(now);
      } else if (now.phase() != Phase.GONE) {
        // Noted before, so that an end that comes while this program is away is known for what it
        // is.
        note();
        tools.pods().delete(name, Math.ceilDiv(afterMs, 1_000));
      }
      return true;
    } catch (KubernetesClientException | IOException e) {
      LOG.debug("attempt={} action=stop cause=\"{}\"", key, e.toString());
      return closed;
    }
  }

  private void logBegins(String time) {
    logBegins = time;
    try {
      note();
    } catch (IOException e) {
      LOG.warn("attempt={} action=note cause=\"{}\"", key, e.toString());
    }
  }

  private synchronized void note() throws IOException {
    tools.notes().write(noteName(key, name), output, stop, logBegins);
  }

  // ---- its life
  // ----------------------------------------------------------------------------------

  private void run() {
    try (OutputWriter writer = new OutputWriter(output, tools.outputBytesMax(), secrets())) {
      long waitMs = 50;
      while (!closed) {
        try {
          end(live(writer), writer);
          return;
        } catch (CannotRunException e) {
          remove(0);
          end(Outcome.failed(String.valueOf(e.getMessage())), writer);
          return;
        } catch (PodMaker.NotYetException e) {
          waits(String.valueOf(e.getMessage()), writer);
          pause(RETRY_MS_MAX);
        } catch (KubernetesClientException | IllegalStateException | IOException e) {
          // Whose client is closed throws, too.
          if (!closed) {
            LOG.warn("SB-CONTAINER-503: attempt={} waits for Kubernetes: {}", key, e.toString());
            reasonTold = "";
            tools
                .listener()
                .waiting(
                    key, "SB-CONTAINER-503: Kubernetes does not answer, or refuses this worker");
            pause(waitMs);
            waitMs = Math.min(RETRY_MS_MAX, waitMs * 2);
          }
        }
      }
    } catch (InterruptedException e) {
      LOG.debug("attempt={} event=interrupted", key);
    } catch (IOException e) {
      LOG.error("attempt={} event=no-output-file", key, e);
    }
  }

  private void end(Outcome outcome, OutputWriter writer) throws InterruptedException {
    long bytes = writer.finish();
    long endedMs;
    synchronized (this) {
      ended = true;
      endedMs = state.endedMs() > 0 ? state.endedMs() : System.currentTimeMillis();
    }
    if (!closed) {
      tools.listener().ended(key, outcome, bytes, endedMs);
    }
  }

  private Outcome live(OutputWriter writer)
      throws IOException, InterruptedException, CannotRunException {
    if (specs.isPresent() && (leaseLapsed || tools.leaseIsOver().getAsBoolean())) {
      return Outcome.lost("its server did not reach the cluster for as long as its lease");
    }
    if (!make()) {
      return judge();
    }
    PodState now = awaitStart(writer);
    if (now.startedMs() > 0 && !startTold) {
      startTold = true;
      tools.listener().started(key, now.startedMs());
      if (adoption.isPresent()) {
        say("the pod is adopted; its log follows, as far back as Kubernetes has kept it", writer);
      }
    }
    if (now.startedMs() > 0) {
      read(writer);
      if (log.hasGap()) {
        say(GAP, writer);
      }
    }
    await(Long.MAX_VALUE, Phase.ENDED, Phase.GONE);
    return judge();
  }

  /** Makes the pod, unless it is there; false if it should not run any more. */
  private boolean make() throws IOException, CannotRunException {
    if (specs.isEmpty()) {
      know(tools.pods().state(name));
      return true;
    }
    synchronized (this) {
      if (stop.isPresent() && adoption.isEmpty()) {
        return false;
      }
    }
    PodMaker.make(tools.pods(), specs.get(), adoption);
    note();
    specs = Optional.empty();
    synchronized (this) {
      if (stop.isPresent()) {
        // What was asked meanwhile may have found nothing to end.
        remove(graceMs);
      }
    }
    return true;
  }

  private PodState awaitStart(OutputWriter writer) throws InterruptedException, CannotRunException {
    long sinceNs = System.nanoTime();
    long hopefulNs = sinceNs;
    while (true) {
      PodState now = await(1_000, Phase.RUNS, Phase.ENDED, Phase.GONE);
      if (now.phase() != Phase.WAITS) {
        return now;
      }
      long nowNs = System.nanoTime();
      hopefulNs = now.hopeless() ? hopefulNs : nowNs;
      String reason = now.waits().split(":", 2)[0];
      if (now.hopeless()
          && ((nowNs - hopefulNs) / 1_000_000 > HOPELESS_MS_MAX
              || reason.equals("ErrImageNeverPull")
              || reason.equals("InvalidImageName"))) {
        throw new CannotRunException(
            (reason.contains("Image") ? "SB-CONTAINER-404" : "SB-CONTAINER-400")
                + ": Kubernetes cannot start the pod: "
                + now.waits());
      }
      if (!reason.isEmpty()) {
        waits(now.waits(), writer);
      } else if ((nowNs - sinceNs) / 1_000_000 > WAITS_MS) {
        // Not in its output, which must not depend on how fast a node is.
        tools
            .listener()
            .waiting(
                key,
                "the pod is being prepared: images are pulled, volumes mounted, init containers run");
      }
    }
  }

  /** Tells a new reason. What follows its colon has numbers that change all the time. */
  private void waits(String why, OutputWriter writer) throws InterruptedException {
    String reason = why.split(":", 2)[0];
    if (!reason.equals(reasonTold)) {
      reasonTold = reason;
      say("the pod waits: " + why, writer);
      tools.listener().waiting(key, "the pod waits: " + why);
    }
  }

  private List<String> secrets() {
    return tools.secrets().getOrDefault(key, List.of());
  }

  /** A line of ours in its output, where whoever waits for it looks. */
  private void say(String what, OutputWriter writer) throws InterruptedException {
    byte[] line = ("signalbox: " + what + "\n").getBytes(StandardCharsets.UTF_8);
    writer.goOn(StreamKind.STDERR);
    writer.write(StreamKind.STDERR, line, 0, line.length);
    writer.flush();
    tools.listener().output(key, writer.length());
  }

  /** Waits for one of the phases, or for so long; answers what is then. */
  private PodState await(long ms, Phase... phases) throws InterruptedException {
    long endMs = ms == Long.MAX_VALUE ? ms : System.nanoTime() / 1_000_000 + ms;
    while (true) {
      synchronized (this) {
        long leftMs = endMs == Long.MAX_VALUE ? 10_000 : endMs - System.nanoTime() / 1_000_000;
        if (List.of(phases).contains(state.phase()) || leftMs <= 0) {
          return state;
        }
        wait(Math.min(leftMs, 10_000));
        if (watched || List.of(phases).contains(state.phase())) {
          continue;
        }
      }
      // The watch may not have begun when it changed.
      try {
        know(tools.pods().state(name));
      } catch (KubernetesClientException e) {
        LOG.debug("attempt={} action=look cause=\"{}\"", key, e.toString());
      }
    }
  }

  /** Reads all that it writes. */
  private void read(OutputWriter writer) throws IOException, InterruptedException {
    boolean followed = false;
    for (int tries = 0; !closed; ) {
      PodState now = await(0);
      if (now.phase() == Phase.GONE) {
        return;
      }
      boolean over = now.phase() == Phase.ENDED;
      try (InputStream lines = tools.pods().log(name, log.since(), !over)) {
        log.copy(lines, writer, bytes -> tools.listener().output(key, bytes));
        if (over) {
          return;
        }
        followed = true;
      } catch (PodLog.ShortenedException e) {
        shortened(writer);
      } catch (IOException e) {
        if (followed && now.outcome().filter(end -> end.state() == AttemptState.LOST).isPresent()) {
          // The log of a pod that is removed goes with it, and was followed to its end.
          return;
        }
        if (over && ++tries == LOG_TRIES) {
          say("SB-CONTAINER-206: the end of its log cannot be read: " + e.getMessage(), writer);
          return;
        }
        LOG.debug("attempt={} action=read cause=\"{}\"", key, e.toString());
        pause(tries * 100L);
      }
      // The log ends with the container, and word of that is on its way.
      await(1_000, Phase.ENDED, Phase.GONE);
    }
  }

  private void shortened(OutputWriter writer) throws IOException, InterruptedException {
    writer.goOn(StreamKind.STDOUT);
    log = PodLog.after(Files.getLastModifiedTime(output).toInstant());
    say(
        "SB-CONTAINER-206: Kubernetes has dropped the oldest part of the log while nobody read it:"
            + " lines may be missing here",
        writer);
  }

  private synchronized Outcome judge() {
    Optional<Outcome> own = state.outcome();
    if (stop.isPresent()) {
      int code = own.map(Outcome::exitCode).orElse(-1);
      String why = stop.get() == AttemptState.TIMED_OUT ? "timed out" : "cancelled";
      return new Outcome(stop.get(), code, 0, why);
    }
    Outcome outcome = own.orElseGet(() -> Outcome.lost(PodState.REMOVED));
    if (log.hasGap() && outcome.message().isEmpty()) {
      // The line in its output may be beyond the limit.
      outcome = new Outcome(outcome.state(), outcome.exitCode(), outcome.signal(), GAP);
    }
    return outcome.state() == AttemptState.SUCCEEDED
        ? state.message().addTo(outcome, secrets())
        : outcome;
  }

  private static void pause(long ms) {
    try {
      Thread.sleep(ms);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
