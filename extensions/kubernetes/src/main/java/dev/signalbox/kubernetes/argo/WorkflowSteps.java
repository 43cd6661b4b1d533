package dev.signalbox.kubernetes.argo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.SqlSteps;
import dev.signalbox.core.run.Adoption;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.kubernetes.pod.PodSpecs;
import dev.signalbox.kubernetes.pod.Pods;
import dev.signalbox.kubernetes.pod.Workload;
import dev.signalbox.worker.engine.container.CannotRunException;
import dev.signalbox.worker.engine.container.SqlContainers;
import dev.signalbox.worker.output.LogSink;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** An attempt as steps in the workflow of its run. */
record WorkflowSteps(Workflows workflows, Pods pods, Runs runs, AttemptKey key, String name)
    implements Workload {
  /** Leaves room for the workflow's status below 1 MiB, where Argo starts to compress it. */
  private static final int SPEC_CHARS_MAX = 640 * 1024;

  private static final Duration CONTROLLER_TIMEOUT = Duration.ofSeconds(30);

  @Override
  public void create(PodSpecs asked, Optional<Adoption> adoption)
      throws IOException, CannotRunException {
    if (adoption.filter(Adoption::hasStarted).isPresent()
        || (runs.hasWorkflow(key.run()) && workflows.get(key.run()).isEmpty())) {
      // Do not recreate a deleted workflow that has run. The attempt will end as lost.
      return;
    }
    PodSpecs specs = asked.withDefaultImage(workflows.config().image());
    Secret secret = specs.secret().orElseThrow();

    List<StepTemplate> steps = StepTemplate.of(specs, runs.steps(key), security(specs));
    if (key.number() > 1) {
      withdrawEarlier();
      pods.endEarlier(specs);
    }
    List<String> before = new ArrayList<>(runs.before(key));
    before.add(key.task());
    RunWorkflow workflow =
        workflows.createOrChange(key.run(), specs.order().job(), to -> add(steps, before, to));
    if (workflow.steps(name).isEmpty() && !mayGrow(workflow)) {
      throw new NotYetException(why(workflow, MissingNode.getInstance()));
    }
    if (workflow.steps(name).isEmpty()) {
      throw new CannotRunException(
          ErrorCode.ARGO_TOO_MANY_STEPS,
          "with this task's steps the workflow would exceed "
              + SPEC_CHARS_MAX
              + " bytes: split the job, or use runs-on: kubernetes");
    }
    pods.create(secret, workflow.resource());
  }

  private UnaryOperator<Pod> security(PodSpecs specs) throws CannotRunException {
    boolean anyUser =
        SqlContainers.isSql(specs.order())
            || specs.order().task().container().image().equals(workflows.config().image());
    return pods.needsRestriction(specs.pod())
        ? pod -> StepTemplate.restricted(pod, anyUser)
        : UnaryOperator.identity();
  }

  /** Disables the steps of earlier attempts, which remain if a worker was lost during a stop. */
  private void withdrawEarlier() {
    workflows.change(
        key.run(),
        workflow ->
            workflow.steps().stream()
                .filter(step -> step.isOfTask(key.task()) && !step.workload().equals(name))
                .forEach(workflow::withdraw));
  }

  private static boolean mayGrow(RunWorkflow workflow) {
    return workflow.steps().isEmpty() || workflow.isAccepted();
  }

  private void add(List<StepTemplate> steps, List<String> before, RunWorkflow workflow) {
    int chars = steps.stream().mapToInt(step -> step.json().toString().length()).sum();
    if (!workflow.steps(name).isEmpty()
        || !mayGrow(workflow)
        || workflow.spec().toString().length() + chars > SPEC_CHARS_MAX) {
      return;
    }
    // Signalbox has already decided that these steps may start. Their dependencies on upstream
    // steps only draw the graph in Argo's UI, so they accept any upstream result.
    List<String> edges = new ArrayList<>();
    List<StepTemplate> newestFirst = workflow.steps().reversed();
    for (String task : before) {
      newestFirst.stream()
          .filter(step -> step.isOfTask(task))
          .findFirst()
          .ifPresent(
              step ->
                  edges.add(
                      "(%1$s || %1$s.Failed || %1$s.Errored || %1$s.Omitted)"
                          .formatted(step.name())));
    }
    String depends = String.join(" && ", edges);
    for (StepTemplate step : steps) {
      workflow.add(step, depends);
      depends = step.name() + ".Succeeded";
    }
  }

  @Override
  public Step step(int index) {
    Step watched =
        workflows
            .watched(key.run())
            .map(workflow -> step(index, workflow, pods.watched()))
            .orElse(gone());
    // Watches may lag, so confirm with the API server that the step will never have a pod.
    return watched instanceof Step.Never
        ? workflows
            .get(key.run())
            .map(workflow -> step(index, workflow, pods.ofTask(key)))
            .orElse(gone())
        : watched;
  }

  private Step step(int index, RunWorkflow workflow, Collection<Pod> known) {
    List<StepTemplate> steps = workflow.steps(name);
    if (index >= steps.size()) {
      return gone();
    }
    StepTemplate step = steps.get(index);
    for (Pod pod : known) {
      if (step.hasMade(pod, workflow)) {
        return new Step.InPod(pod.getMetadata().getName(), index == steps.size() - 1);
      }
    }
    JsonNode node = workflow.node(step);
    if (hasSucceeded(node)) {
      return new Step.Never(
          Outcome.lost(
              ErrorCode.CONTAINER_OUTPUT_LOST,
              "step %s has succeeded, but its pod was removed before its output was read"
                  .formatted(step.name())));
    }
    if (node.has("hostNodeName") || step.isWithdrawn() || workflow.isShutDown()) {
      return new Step.Never(
          Outcome.lost(
              ErrorCode.CONTAINER_REMOVED, "the pod of step " + step.name() + " no longer exists"));
    }
    if (RunWorkflow.isFinished(node)) {
      boolean omitted = index > 0 && node.path("phase").asText().equals("Omitted");
      return givenUp(omitted ? workflow.node(steps.get(index - 1)) : node);
    }
    if (RunWorkflow.isFinished(workflow.status())) {
      return givenUp(workflow.status());
    }
    return workflow.hidesNodes() && !workflow.isSuspended()
        ? new Step.Unknown("Argo has offloaded the workflow's status, so the reason is unknown")
        : new Step.Waits(why(workflow, node));
  }

  private static Step gone() {
    return new Step.Never(Outcome.lost(Runs.DELETED));
  }

  private static Step givenUp(JsonNode status) {
    return new Step.Never(
        Outcome.failed(
            ErrorCode.ARGO_FAILED,
            "Argo did not run the step: " + status.path("message").asText()));
  }

  private static String why(RunWorkflow workflow, JsonNode node) {
    if (workflow.isSuspended()) {
      return "the workflow is suspended";
    }
    Instant created = Instant.parse(workflow.resource().getMetadata().getCreationTimestamp());
    if (!workflow.status().has("phase")
        && created.plus(CONTROLLER_TIMEOUT).isBefore(Instant.now())) {
      return "no Argo controller has picked up the workflow: check that one is running and watches"
          + " this namespace";
    }
    return node.path("message").asText(workflow.status().path("message").asText());
  }

  @Override
  public void stop(long graceSeconds) {
    withdraw(graceSeconds);
  }

  private Optional<RunWorkflow> withdraw(long graceSeconds) {
    Optional<RunWorkflow> after =
        workflows.change(key.run(), workflow -> workflow.steps(name).forEach(workflow::withdraw));
    for (Pod pod : pods.ofTask(key)) {
      if (PodSpecs.workload(pod).equals(name)) {
        pods.end(pod, graceSeconds);
      }
    }
    deleteSecret();
    return after;
  }

  /** Withdraws the steps, because Argo recreates a pod deleted before Argo has seen it run. */
  @Override
  public Outcome failed(int index, Outcome outcome) {
    deleteSecret();
    Optional<RunWorkflow> workflow =
        withdraw(0)
            .filter(
                found ->
                    !found.resource().isMarkedForDeletion() && index < found.steps(name).size());
    Outcome end = outcome;
    int next = index;
    if (workflow.isEmpty()) {
      end = outcome.state() == AttemptState.LOST ? Outcome.lost(Runs.DELETED) : outcome;
    } else {
      next = outcome.state() == AttemptState.FAILED ? index : firstUndone(index, workflow.get());
      if (workflow.get().isShutDown()) {
        // Cancel the run before reporting the end, so that no retry follows.
        workflows.stoppedInArgo(key.run());
        end = new Outcome(AttemptState.CANCELLED, outcome.exitCode(), 0, Workflows.STOPPED);
      }
    }
    List<Integer> statements = runs.steps(key);
    if (next == 0 || statements.isEmpty()) {
      return end;
    }
    int statement = next < statements.size() ? statements.get(next) : Integer.MAX_VALUE;
    return end.with(Map.of(SqlSteps.RESUME_VALUE, Integer.toString(statement)));
  }

  /** The first step that has not succeeded. Argo keeps running steps while servers are down. */
  private int firstUndone(int from, RunWorkflow workflow) {
    List<Pod> succeeded = pods.ofTask(key).stream().filter(Pods::hasSucceeded).toList();
    Predicate<StepTemplate> done =
        step ->
            hasSucceeded(workflow.node(step))
                || succeeded.stream().anyMatch(pod -> step.hasMade(pod, workflow));
    return from + (int) workflow.steps(name).stream().skip(from).takeWhile(done).count();
  }

  private static boolean hasSucceeded(JsonNode node) {
    return node.path("phase").asText().equals("Succeeded");
  }

  /** Deletes only the Secret. The steps remain visible in the workflow. */
  @Override
  public void remove() {
    deleteSecret();
  }

  private void deleteSecret() {
    pods.client().secrets().inNamespace(pods.namespace()).withName(name).delete();
  }

  /** The URL in Argo's UI. To avoid repeats, only first attempts without upstream steps get it. */
  @Override
  public Optional<String> link() {
    return workflows
        .config()
        .url()
        .filter(url -> key.number() == 1 && runs.before(key).isEmpty())
        .map(url -> url + "/workflows/" + pods.namespace() + "/" + workflows.name(key.run()));
  }

  @Override
  public LogSink filter(LogSink to) {
    return new ExecutorLines(to);
  }
}
