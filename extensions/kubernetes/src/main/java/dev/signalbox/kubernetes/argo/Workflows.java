package dev.signalbox.kubernetes.argo;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.kubernetes.pod.PodSpecs;
import dev.signalbox.kubernetes.pod.Pods;
import dev.signalbox.kubernetes.pod.Workload;
import dev.signalbox.server.platform.config.ArgoConfig;
import dev.signalbox.worker.background.Scheduler;
import dev.signalbox.worker.engine.container.CannotRunException;
import io.fabric8.kubernetes.api.model.KubernetesResourceList;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.NonNamespaceOperation;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.fabric8.kubernetes.client.informers.cache.Store;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages a Signalbox cluster's Argo workflows. Every server watches a workflow until both it and
 * its run have ended, and periodically reconciles the two, so a crash loses no change.
 */
public final class Workflows implements Workload.Kind {
  static final String STOPPED = "the workflow was stopped in Argo";

  private static final Logger LOG = LoggerFactory.getLogger(Workflows.class);
  private static final long ROUND_MS = 250;
  private static final long FAILED_ROUND_MS = 2_000;
  private static final String COMPLETED = "workflows.argoproj.io/completed";
  private static final int LOCKS = 64;
  private static final int INVALID = 422;

  /** Argo 4's default CRDs allow 200 templates, and the DAG and its end-of-run task take two. */
  private static final int ALWAYS_ALLOWED_STEPS = 198;

  private final ArgoConfig config;
  private final Pods pods;
  private final Runs runs;
  private final ScheduledExecutorService thread = new Scheduler("argo-workflows");

  /** Striped locks that avoid update conflicts when parallel tasks change the same workflow. */
  private final List<Object> locks = Stream.generate(Object::new).limit(LOCKS).toList();

  private volatile List<Store<Workflow>> watches = List.of();
  private @Nullable KubernetesClient watchedClient;

  public Workflows(ArgoConfig config, Pods pods, Runs runs) {
    this.config = config;
    this.pods = pods;
    this.runs = runs;
    thread.execute(this::round);
  }

  @Override
  public Workload of(AttemptKey key, String name) {
    return new WorkflowSteps(this, pods, runs, key, name);
  }

  /** Suspends or resumes the start of further steps. Returns false if there is no workflow. */
  public boolean suspend(RunId run, boolean suspended) throws IOException {
    try {
      return change(run, workflow -> workflow.suspend(suspended)).isPresent();
    } catch (KubernetesClientException e) {
      throw new IOException(Pods.errorMessage(e), e);
    }
  }

  /** Reads the watch cache, without an API call. */
  public boolean isSuspended(RunId run) {
    return watched(run).filter(RunWorkflow::isSuspended).isPresent();
  }

  ArgoConfig config() {
    return config;
  }

  /** Kubernetes rejects duplicate names, so a run has only one workflow. */
  String name(RunId run) {
    return "signalbox-" + pods.cluster() + "-" + run;
  }

  private NonNamespaceOperation<Workflow, KubernetesResourceList<Workflow>, Resource<Workflow>>
      api() {
    return pods.client().resources(Workflow.class).inNamespace(pods.namespace());
  }

  /** Returns the workflow from the watch cache. Callers must not modify it. */
  Optional<RunWorkflow> watched(RunId run) {
    return watches.stream()
        .map(all -> all.getByKey(pods.namespace() + "/" + name(run)))
        .filter(Objects::nonNull)
        .findFirst()
        .map(RunWorkflow::new);
  }

  Optional<RunWorkflow> get(RunId run) {
    return Optional.ofNullable(api().withName(name(run)).get()).map(RunWorkflow::new);
  }

  RunWorkflow createOrChange(RunId run, String job, Consumer<RunWorkflow> change)
      throws CannotRunException {
    synchronized (lock(name(run))) {
      try {
        Optional<RunWorkflow> changed = change(run, change);
        if (changed.isPresent()) {
          return changed.get();
        }
        requireRoom(run);
        Map<String, String> labels =
            Map.of(PodSpecs.CLUSTER_LABEL, pods.cluster(), PodSpecs.RUN_LABEL, run.toString());
        RunWorkflow created = RunWorkflow.empty(name(run), labels, job + " " + run);
        change.accept(created);
        return new RunWorkflow(api().resource(created.resource()).create());
      } catch (KubernetesClientException e) {
        if (e.getCode() == Pods.NOT_FOUND) {
          throw new CannotRunException(
              ErrorCode.ARGO_NOT_INSTALLED,
              "the Kubernetes cluster has no Argo Workflows, or no namespace %s: see docs/guides/argo.md"
                  .formatted(pods.namespace()));
        }
        if (e.getCode() == INVALID && Pods.errorMessage(e).contains("Too many")) {
          throw new CannotRunException(
              ErrorCode.ARGO_TOO_MANY_STEPS,
              "the run has more steps than this Argo allows in a workflow, which is "
                  + ALWAYS_ALLOWED_STEPS
                  + " with the default CRDs of Argo 4: split the job, or use runs-on: kubernetes");
        }
        throw e;
      }
    }
  }

  /** Checks with a dry run that all planned steps fit. The limit depends on the installed CRD. */
  private void requireRoom(RunId run) {
    int steps = runs.plannedSteps(run);
    if (steps > ALWAYS_ALLOWED_STEPS) {
      RunWorkflow probe = RunWorkflow.empty(name(run), Map.of(), "");
      probe.addPlaceholders(steps);
      api().resource(probe.resource()).dryRun().create();
    }
  }

  /** Updates the run's workflow and returns the result; empty if there is no workflow. */
  Optional<RunWorkflow> change(RunId run, Consumer<RunWorkflow> change) {
    return change(name(run), change);
  }

  private Optional<RunWorkflow> change(String name, Consumer<RunWorkflow> change) {
    synchronized (lock(name)) {
      while (true) {
        Workflow found = api().withName(name).get();
        if (found == null) {
          return Optional.empty();
        }
        List<Object> before = specAndAnnotations(found);
        change.accept(new RunWorkflow(found));
        try {
          return Optional.of(
              new RunWorkflow(
                  before.equals(specAndAnnotations(found))
                      ? found
                      : api().resource(found).update()));
        } catch (KubernetesClientException e) {
          // Retry on a conflict: Argo or another server has updated the workflow.
          if (e.getCode() != Pods.CONFLICT) {
            throw e;
          }
        }
      }
    }
  }

  /** Copies the workflow's spec and annotations, to detect whether an update changed them. */
  private static List<Object> specAndAnnotations(Workflow workflow) {
    return List.of(
        workflow.getSpec().deepCopy(), Map.copyOf(workflow.getMetadata().getAnnotations()));
  }

  private Object lock(String name) {
    return locks.get(Math.floorMod(name.hashCode(), LOCKS));
  }

  private void round() {
    boolean done = succeeds(this::beginWatch);
    for (Workflow each : watches.stream().flatMap(all -> all.list().stream()).toList()) {
      done &=
          succeeds(
              () -> PodSpecs.run(each).ifPresent(run -> reconcile(run, new RunWorkflow(each))));
    }
    if (!thread.isShutdown()) {
      var _ =
          thread.schedule(this::round, done ? ROUND_MS : FAILED_ROUND_MS, TimeUnit.MILLISECONDS);
    }
  }

  private static boolean succeeds(Runnable work) {
    try {
      work.run();
      return true;
    } catch (RuntimeException e) {
      LOG.warn("event=workflow-not-reconciled cause=\"{}\"", e.toString());
      return false;
    }
  }

  private void beginWatch() {
    KubernetesClient client = pods.client();
    if (!client.equals(watchedClient)) {
      // The second watch covers the rare workflows that Argo completed before their runs ended.
      watches =
          List.of(
              watch(COMPLETED + "!=true"), watch(COMPLETED + "=true,!" + RunWorkflow.END_LABEL));
      watchedClient = client;
    }
  }

  private Store<Workflow> watch(String selector) {
    HttpClient http = pods.client().getHttpClient();
    SharedIndexInformer<Workflow> informer =
        api()
            .withLabelSelector(PodSpecs.CLUSTER_LABEL + "=" + pods.cluster() + "," + selector)
            .runnableInformer(0)
            .exceptionHandler((begun, problem) -> !thread.isShutdown() && !http.isClosed());
    var _ = informer.start();
    return informer.getStore();
  }

  private void reconcile(RunId run, RunWorkflow workflow) {
    boolean isCopy = !workflow.name().equals(name(run));
    if (isCopy ? !workflow.isShutDown() : workflow.isRetried()) {
      // A finished run never changes, so `argo retry` and `argo resubmit` start a new run.
      String answer = runs.retry(run, isCopy, workflow.name());
      change(workflow.name(), found -> found.close(RunState.FAILED, answer));
    } else if (isCopy || workflow.isClosed()) {
      return;
    } else if (workflow.isShutDown()) {
      stoppedInArgo(run);
    } else if (workflow.hasHarmfulDefaults()) {
      change(run, RunWorkflow::overrideDefaults);
    } else if (workflow.isSuspended() && runs.isStopping(run)) {
      // Resume the workflow, or the run's cleanup tasks would never start.
      change(run, found -> found.suspend(false));
    } else {
      runs.end(run).ifPresent(end -> change(run, found -> found.close(end, run + " " + end)));
    }
  }

  void stoppedInArgo(RunId run) {
    runs.cancel(run, STOPPED);
    change(run, workflow -> workflow.close(RunState.CANCELLED, run + " was stopped in Argo"));
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
