package dev.signalbox.worker.engine.kubernetes;

import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.retry.Backoff;
import dev.signalbox.core.run.Adoption;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.worker.engine.AttemptListener;
import dev.signalbox.worker.engine.Workspace;
import dev.signalbox.worker.engine.container.AttemptNotes;
import dev.signalbox.worker.engine.container.AttemptNotes.Note;
import dev.signalbox.worker.engine.container.AttemptNotes.Progress;
import dev.signalbox.worker.engine.container.CannotRunException;
import dev.signalbox.worker.engine.kubernetes.PodState.Phase;
import dev.signalbox.worker.engine.kubernetes.Workload.Step;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt and its pods, on a thread of its own: made, read to their end, judged. Whatever
 * becomes of the API server or of this program meanwhile, it goes on from what the cluster has.
 */
final class PodAttempt {
  private static final Logger LOG = LoggerFactory.getLogger(PodAttempt.class);
  private static final long RETRY_MS_MAX = 2_000;

  /** Tries of a call that is forbidden: half a minute. */
  private static final int REFUSALS_MAX = 25;

  /** Between two looks for the pod of a step; far less than a pod takes to start. */
  private static final long STEP_POLL_MS = 200;

  /** How long a step is waited for that may have been given up unnoticed. */
  private static final Duration UNKNOWN_STEP_MAX = Duration.ofMinutes(30);

  /** A pod that takes longer to start says so, though Kubernetes gives no reason. */
  private static final long WAITS_MS = 5_000;

  /**
   * What all attempts share.
   *
   * @param secrets what their output must not show, of those that have any
   * @param workspaces of those that receive or pass on files
   */
  record Tools(
      Pods pods,
      AttemptNotes notes,
      AttemptListener listener,
      KubernetesEngine.Config config,
      Map<AttemptKey, List<String>> secrets,
      Map<AttemptKey, Workspace> workspaces,
      BooleanSupplier leaseIsOver) {
    Optional<Workspace> workspace(AttemptKey key) {
      return Optional.ofNullable(workspaces.get(key));
    }

    List<String> secrets(AttemptKey key) {
      return secrets.getOrDefault(key, List.of());
    }
  }

  private final Tools tools;
  private final AttemptKey key;
  private final String name;
  private final Workload workload;
  private final PodNote note;
  private final Thread thread;

  /** Empty when the workload is known to be made. */
  private Optional<PodSpecs> specs = Optional.empty();

  private Optional<Adoption> adoption = Optional.empty();
  private String reasonTold = "";
  private boolean startTold;
  private long endedMs;
  private volatile Optional<AttemptState> stop = Optional.empty();
  private long graceMs = Long.MAX_VALUE;
  private volatile boolean closed;

  PodAttempt(Tools tools, AttemptKey key, String name, Workload workload, Note note) {
    this.tools = tools;
    this.key = key;
    this.name = name;
    this.workload = workload;
    this.note = new PodNote(tools.notes(), noteName(key, name), note);
    // Not a virtual one: it writes to the disk in calls that would hold up others.
    thread = Thread.ofPlatform().daemon().name("pod-" + key).unstarted(this::run);
  }

  /** That of the pod with the attempt's own number: two that share a pod do not share a note. */
  static String noteName(AttemptKey key, String pod) {
    return pod.substring(0, pod.lastIndexOf('-') + 1) + key.number();
  }

  String name() {
    return name;
  }

  Workload workload() {
    return workload;
  }

  PodAttempt begin(PodSpecs wanted, Optional<Adoption> adopted) {
    specs = Optional.of(wanted);
    adoption = adopted;
    thread.start();
    return this;
  }

  /** Goes on with what an earlier life of this program has made. */
  PodAttempt resume() {
    note.get().stop().ifPresent(as -> stop(as, TaskSpec.GRACE_MS_DEFAULT));
    thread.start();
    return this;
  }

  /** Leaves the pods alone. */
  void close() {
    closed = true;
    thread.interrupt();
  }

  /** As {@link dev.signalbox.worker.engine.Engine#stop}. */
  synchronized void stop(AttemptState as, long afterMs) {
    if (afterMs < graceMs) {
      stop = stop.or(() -> Optional.of(as));
      graceMs = afterMs;
      stopIfAsked();
    }
  }

  private synchronized void stopIfAsked() {
    if (stop.isPresent()) {
      long seconds = Math.ceilDiv(graceMs, 1_000);
      Thread.ofVirtual().name("stop-" + key).start(() -> stopWorkload(seconds));
    }
  }

  private void stopWorkload(long graceSeconds) {
    Backoff backoff = new Backoff(50, RETRY_MS_MAX, Math::random);
    while (!closed) {
      try {
        // Noted before, so that an end that comes while this program is away is understood.
        note.change(now -> now.withStop(stop));
        workload.stop(graceSeconds);
        return;
      } catch (KubernetesClientException | IllegalStateException | IOException e) {
        LOG.debug("attempt={} action=stop cause=\"{}\"", key, e.toString());
        pause(backoff.nextMs());
      }
    }
  }

  private void run() {
    try (PodOutput output = new PodOutput(tools, key, workload, note)) {
      Outcome own = patiently(output, () -> live(output));
      Outcome outcome =
          own.state() == AttemptState.SUCCEEDED || specs.isPresent()
              ? own
              : patiently(output, () -> workload.failed(note.get().progress().step(), own));
      long bytes = output.finish();
      if (!closed) {
        tools
            .listener()
            .ended(key, outcome, bytes, endedMs > 0 ? endedMs : System.currentTimeMillis());
      }
    } catch (InterruptedException e) {
      LOG.debug("attempt={} event=interrupted", key);
    } catch (IOException e) {
      LOG.error("attempt={} event=no-output-file", key, e);
    }
  }

  private interface Work {
    Outcome run() throws IOException, InterruptedException, CannotRunException;
  }

  /** Tries again for as long as the cluster is away, or has no room. */
  private Outcome patiently(PodOutput output, Work work) throws InterruptedException {
    int refusals = 0;
    Backoff backoff = new Backoff(50, RETRY_MS_MAX, Math::random);
    while (!closed) {
      try {
        return work.run();
      } catch (CannotRunException e) {
        return e.outcome();
      } catch (Workload.NotYetException e) {
        waits(String.valueOf(e.getMessage()), output);
        pause(RETRY_MS_MAX);
      } catch (KubernetesClientException | IllegalStateException | IOException e) {
        Optional<Outcome> refused = refusal(e);
        if (refused.isPresent() && ++refusals == REFUSALS_MAX) {
          return refused.get();
        }
        // A client that is closed throws, too.
        if (!closed) {
          LOG.warn("SB-CONTAINER-503: attempt={} is waiting for Kubernetes: {}", key, e.toString());
          reasonTold = "";
          tools.listener().waiting(key, "SB-CONTAINER-503: " + cause(e));
          pause(backoff.nextMs());
        }
      } catch (RuntimeException e) {
        LOG.error("attempt={} event=failed", key, e);
        return Outcome.lost("SB-CONTAINER-500: cannot create or watch the pod: " + e);
      }
    }
    throw new InterruptedException();
  }

  /** The end of the attempt if this error persists. */
  private Optional<Outcome> refusal(Exception error) {
    if (!(error instanceof KubernetesClientException e)) {
      return Optional.empty();
    }
    if (Pods.lacksRight(e)) {
      return Optional.of(
          Outcome.lost(
              "SB-CONTAINER-403: the account lacks a permission listed in"
                  + " docs/kubernetes-role.yaml: "
                  + Pods.words(e)));
    }
    // A pod that exists keeps running, and is worth waiting for.
    return Pods.lacksCredentials(e) && specs.isPresent() && adoption.isEmpty()
        ? Optional.of(Outcome.lost("SB-CONTAINER-403: " + cause(e)))
        : Optional.empty();
  }

  private static String cause(Exception error) {
    if (error instanceof ClusterConnection.UnusableException) {
      return String.valueOf(error.getMessage());
    }
    return error instanceof KubernetesClientException e && Pods.lacksCredentials(e)
        ? "Kubernetes rejects the credentials of this worker"
        : "Kubernetes is not responding, or rejects this worker";
  }

  private Outcome live(PodOutput output)
      throws IOException, InterruptedException, CannotRunException {
    if (specs.isPresent()) {
      if (specs.get().order().lease().isOver() || tools.leaseIsOver().getAsBoolean()) {
        return Outcome.lost("the worker's lease expired because it could not reach the cluster");
      }
      if (stop.isPresent() && adoption.isEmpty()) {
        return unlessStopped(Outcome.lost(""));
      }
      create(specs.get());
    }
    note.made();
    Optional<String> link = output.isEmpty() ? workload.link() : Optional.empty();
    if (link.isPresent()) {
      output.say(link.get());
    }
    int unknownPolls = 0;
    while (true) {
      int index = note.get().progress().step();
      Step step = workload.step(index);
      unknownPolls = step instanceof Step.Unknown ? unknownPolls + 1 : 0;
      switch (step) {
        case Step.Unknown(String why) -> {
          if (unknownPolls * STEP_POLL_MS > UNKNOWN_STEP_MAX.toMillis()) {
            return Outcome.lost(
                "SB-ARGO-500: the step got no pod within %d minutes. %s"
                    .formatted(UNKNOWN_STEP_MAX.toMinutes(), why));
          }
          Thread.sleep(STEP_POLL_MS);
        }
        case Step.Never(Outcome outcome) -> {
          return unlessStopped(outcome);
        }
        case Step.Waits(String why) -> {
          waits(why, output);
          Thread.sleep(STEP_POLL_MS);
        }
        case Step.InPod(String pod, boolean last) -> {
          Outcome outcome = follow(pod, output);
          if (last || outcome.state() != AttemptState.SUCCEEDED) {
            return outcome;
          }
          note.change(now -> now.with(Progress.before(index + 1)));
        }
      }
    }
  }

  private void create(PodSpecs wanted) throws IOException, CannotRunException {
    try {
      workload.create(wanted, adoption);
    } catch (KubernetesClientException e) {
      String said = Pods.words(e);
      if (said.contains("exceeded quota") || said.contains("status unknown for quota")) {
        throw new Workload.NotYetException("a quota is exhausted: " + said);
      }
      if (Pods.mayPass(e)) {
        throw e;
      }
      throw new CannotRunException("SB-CONTAINER-400: Kubernetes rejected the pod: " + said);
    }
    specs = Optional.empty();
    // What was asked meanwhile may have found nothing to end.
    stopIfAsked();
  }

  private Outcome follow(String podName, PodOutput output)
      throws IOException, InterruptedException, CannotRunException {
    BooleanSupplier mayWork = () -> !tools.leaseIsOver().getAsBoolean();
    Optional<PodFiles> files =
        tools.workspace(key).map(each -> new PodFiles(tools.pods(), podName, each, mayWork));
    try (WatchedPod pod = new WatchedPod(tools.pods(), podName)) {
      long startedMs = awaitStart(pod, output).startedMs();
      if (startedMs > 0) {
        started(startedMs, output);
        files.ifPresent(PodFiles::begin);
        output.read(pod);
      }
      PodState end = pod.state();
      endedMs = end.endedMs();
      Outcome outcome =
          output.explain(end.outcome().orElseGet(() -> Outcome.lost(PodState.REMOVED)));
      if (outcome.state() == AttemptState.SUCCEEDED) {
        outcome = end.message().addTo(outcome, tools.secrets(key));
      }
      outcome = files.isPresent() ? files.get().addTo(outcome) : outcome;
      // One that has ended before it was deleted was faster than the stop.
      return end.deleted() ? unlessStopped(outcome) : outcome;
    } finally {
      files.ifPresent(PodFiles::close);
    }
  }

  private Outcome unlessStopped(Outcome own) {
    return stop.map(
            as ->
                new Outcome(
                    as,
                    own.exitCode(),
                    0,
                    as == AttemptState.TIMED_OUT ? "timed out" : "cancelled"))
        .orElse(own);
  }

  private void started(long startedMs, PodOutput output) throws InterruptedException {
    if (!startTold) {
      startTold = true;
      tools.listener().started(key, startedMs);
      if (adoption.isPresent()) {
        output.say("the pod is adopted; rereading the part of its log that Kubernetes still has");
      }
    }
  }

  private PodState awaitStart(WatchedPod pod, PodOutput output)
      throws InterruptedException, CannotRunException {
    long sinceNs = System.nanoTime();
    StartDeadline deadline = new StartDeadline();
    while (true) {
      PodState now = pod.await(Phase.RUNS);
      if (now.phase() != Phase.WAITS) {
        return now;
      }
      // It may have been made just after the stop.
      stopIfAsked();
      long nowNs = System.nanoTime();
      deadline.check(now, Duration.ofNanos(nowNs - sinceNs));
      if (!now.waits().isEmpty()) {
        waits(now.waits(), output);
      } else if ((nowNs - sinceNs) / 1_000_000 > WAITS_MS) {
        // Not in its output, which must not depend on how fast a node is.
        tools
            .listener()
            .waiting(
                key,
                "the pod is being prepared (images, volumes, init containers): kubectl describe pod "
                    + pod.name());
      }
    }
  }

  /** Tells a new reason. What follows its colon has numbers that change all the time. */
  private void waits(String why, PodOutput output) throws InterruptedException {
    String reason = why.split(":", 2)[0];
    if (!reason.equals(reasonTold) && stop.isEmpty()) {
      reasonTold = reason;
      String text = why.isEmpty() ? "" : "the pod is waiting: " + why;
      tools.listener().waiting(key, text);
      if (!text.isEmpty()) {
        output.say(text);
      }
    }
  }

  private static void pause(long ms) {
    try {
      Thread.sleep(ms);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
