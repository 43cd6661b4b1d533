package dev.signalbox.kubernetes.pod;

import dev.signalbox.core.backoff.Backoff;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Adoption;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.kubernetes.pod.PodState.Phase;
import dev.signalbox.kubernetes.pod.Workload.Step;
import dev.signalbox.worker.background.Uncaught;
import dev.signalbox.worker.engine.AttemptListener;
import dev.signalbox.worker.engine.Workspace;
import dev.signalbox.worker.engine.container.AttemptNotes;
import dev.signalbox.worker.engine.container.AttemptNotes.Note;
import dev.signalbox.worker.engine.container.AttemptNotes.Progress;
import dev.signalbox.worker.engine.container.AttemptThread;
import dev.signalbox.worker.engine.container.CannotRunException;
import dev.signalbox.worker.engine.process.ValuesReader;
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
 * Creates and reads the pods of one attempt. After an outage of the API server or a restart of the
 * worker, it continues from the state that Kubernetes has.
 */
final class PodAttempt {
  private static final Logger LOG = LoggerFactory.getLogger(PodAttempt.class);

  /** The most tries of a call that Kubernetes denies. Together they take half a minute. */
  private static final int REJECTIONS_MAX = 25;

  /** The interval between polls for a step's pod, which is far less than a pod's start-up. */
  private static final long STEP_POLL_MS = 200;

  /** How long to wait for a step whose status is unknown, and which Argo may have abandoned. */
  private static final Duration UNKNOWN_STEP_MAX = Duration.ofMinutes(30);

  /** After this time a pod is reported as waiting, even if Kubernetes gives no reason. */
  private static final long WAITS_MS = 5_000;

  /** What all attempts share. Only attempts with secrets to mask, or files, are in the maps. */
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
  private final AttemptThread thread;

  /** The Kubernetes objects to create; empty once they exist. */
  private Optional<PodSpecs> specs = Optional.empty();

  private Optional<Adoption> adoption = Optional.empty();
  private String reportedReason = "";

  private long endedMs;

  PodAttempt(Tools tools, AttemptKey key, String name, Workload workload, Note note) {
    this.tools = tools;
    this.key = key;
    this.name = name;
    this.workload = workload;
    this.note = new PodNote(tools.notes(), noteName(key, name), note);
    thread = new AttemptThread("pod", key, tools.listener(), this::run);
  }

  /**
   * Names the file from which a restarted worker resumes the attempt. It is the pod's name with
   * this attempt's number, because a later attempt can take over an earlier one's pod.
   */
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

  /** Resumes watching pods that were created before the worker restarted. */
  PodAttempt resume() {
    note.get().stop().ifPresent(as -> stop(as, TaskSpec.GRACE_MS_DEFAULT));
    thread.start();
    return this;
  }

  /** Stops watching. The pods keep running. */
  void close() {
    thread.close();
  }

  void stop(AttemptState as, long afterMs) {
    if (thread.requestStop(as, afterMs)) {
      stopIfAsked();
    }
  }

  private void stopIfAsked() {
    if (thread.requestedStop().isPresent()) {
      Uncaught.watch(thread.stopInBackground(this::stopOnce));
    }
  }

  private boolean stopOnce(long graceSeconds) throws IOException {
    try {
      // Persist the stop first, so that a restarted worker knows why the pod ended.
      note.change(now -> now.withStop(thread.requestedStop()));
      workload.stop(graceSeconds);
      return true;
    } catch (KubernetesClientException | IllegalStateException e) {
      throw new IOException(e);
    }
  }

  private void run() {
    try (PodOutput output = new PodOutput(tools, key, workload, note)) {
      Outcome own = withRetries(output, () -> live(output));
      Outcome outcome =
          own.state() == AttemptState.SUCCEEDED || specs.isPresent()
              ? own
              : withRetries(output, () -> workload.failed(note.get().progress().step(), own));
      long bytes = output.finish();
      thread.reportEnded(outcome, bytes, endedMs > 0 ? endedMs : System.currentTimeMillis());
    } catch (InterruptedException e) {
      LOG.debug("attempt={} event=interrupted", key);
    } catch (IOException e) {
      LOG.error("attempt={} event=no-output-file", key, e);
    }
  }

  private interface Work {
    Outcome run() throws IOException, InterruptedException, CannotRunException;
  }

  /** Retries while Kubernetes is unavailable, or a quota is exhausted. */
  private Outcome withRetries(PodOutput output, Work work) throws InterruptedException {
    int rejections = 0;
    Backoff backoff = AttemptThread.newBackoff();
    while (!thread.isClosed()) {
      try {
        return work.run();
      } catch (CannotRunException e) {
        return e.outcome();
      } catch (Workload.NotYetException e) {
        waits(String.valueOf(e.getMessage()), output);
        thread.pause(AttemptThread.RETRY_MS_MAX);
      } catch (KubernetesClientException | IllegalStateException | IOException e) {
        Optional<Outcome> rejected = rejection(e);
        if (rejected.isPresent() && ++rejections == REJECTIONS_MAX) {
          return rejected.get();
        }
        // Closing the client during shutdown also throws, and is not an outage.
        if (!thread.isClosed()) {
          reportedReason = "";
          thread.awaitEngine("Kubernetes", cause(e), e, backoff);
        }
      } catch (RuntimeException e) {
        LOG.error("attempt={} event=failed", key, e);
        return Outcome.lost(ErrorCode.CONTAINER_FAILED, "cannot create or watch the pod: " + e);
      }
    }
    throw new InterruptedException();
  }

  /** The attempt's outcome if this permission or credential error persists; empty otherwise. */
  private Optional<Outcome> rejection(Exception error) {
    if (!(error instanceof KubernetesClientException e)) {
      return Optional.empty();
    }
    if (Pods.lacksRight(e)) {
      return Optional.of(
          Outcome.lost(
              ErrorCode.CONTAINER_FORBIDDEN,
              "the account lacks a permission listed in docs/kubernetes-role.yaml: %s"
                  .formatted(Pods.errorMessage(e))));
    }
    // Give up only if no pod exists yet. An existing pod keeps running without our credentials.
    return Pods.lacksCredentials(e) && specs.isPresent() && adoption.isEmpty()
        ? Optional.of(Outcome.lost(ErrorCode.CONTAINER_FORBIDDEN, cause(e)))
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
        return Outcome.lost(AttemptThread.LEASE_EXPIRED);
      }
      if (thread.requestedStop().isPresent() && adoption.isEmpty()) {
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
                ErrorCode.ARGO_FAILED,
                "the step got no pod within %d minutes. %s"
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
      String message = Pods.errorMessage(e);
      if (message.contains("exceeded quota") || message.contains("status unknown for quota")) {
        throw new Workload.NotYetException("a quota is exhausted: " + message);
      }
      if (Pods.isRetryable(e)) {
        throw e;
      }
      throw new CannotRunException(
          ErrorCode.CONTAINER_REJECTED, "Kubernetes rejected the pod: " + message);
    }
    specs = Optional.empty();
    // Repeat a stop request that arrived before the pods existed.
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
      outcome = ValuesReader.orFailure(outcome, end.message().addTo(outcome, tools.secrets(key)));
      outcome = files.isPresent() ? files.get().addTo(outcome) : outcome;
      // A cancellation or timeout overrides the outcome only if deleting the pod ended it.
      return end.deleted() ? unlessStopped(outcome) : outcome;
    } finally {
      files.ifPresent(PodFiles::close);
    }
  }

  private Outcome unlessStopped(Outcome own) {
    return thread
        .requestedStop()
        .map(
            as ->
                new Outcome(
                    as,
                    own.exitCode(),
                    0,
                    as == AttemptState.TIMED_OUT ? "timed out" : "cancelled"))
        .orElse(own);
  }

  private void started(long startedMs, PodOutput output) throws InterruptedException {
    if (thread.reportStarted(startedMs) && adoption.isPresent()) {
      output.say("the pod is adopted; rereading the part of its log that Kubernetes still has");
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
      // Repeat any stop request, because the pod may have been created just after it was handled.
      stopIfAsked();
      long nowNs = System.nanoTime();
      deadline.check(now, Duration.ofNanos(nowNs - sinceNs));
      if (!now.waits().isEmpty()) {
        waits(now.waits(), output);
      } else if ((nowNs - sinceNs) / 1_000_000 > WAITS_MS) {
        // Report the slow start only as the attempt's status. It is not written to the task's
        // output, which must not depend on the Kubernetes node's speed.
        tools
            .listener()
            .waiting(
                key,
                "the pod is being prepared (images, volumes, init containers): kubectl describe pod "
                    + pod.name());
      }
    }
  }

  /** Reports each reason once. Text after the colon has changing numbers, so is not compared. */
  private void waits(String why, PodOutput output) throws InterruptedException {
    String reason = why.split(":", 2)[0];
    if (!reason.equals(reportedReason) && thread.requestedStop().isEmpty()) {
      reportedReason = reason;
      String text = why.isEmpty() ? "" : "the pod is waiting: " + why;
      tools.listener().waiting(key, text);
      if (!text.isEmpty()) {
        output.say(text);
      }
    }
  }
}
