package dev.signalbox.server.service.run;

import dev.signalbox.api.v1.Error;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.RunManyRequest;
import dev.signalbox.api.v1.RunManyResponse;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.DbtState;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.registry.DatasetEdge;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.request.Requests;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TraceContext;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.core.token.Token;
import dev.signalbox.core.token.TokenCodec;
import dev.signalbox.server.raft.replica.ReadBarrier;
import dev.signalbox.server.raft.replica.ReplicatedState;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.OptimisticWrite.Guard;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.rpc.ServiceLimits;
import dev.signalbox.server.service.common.ExecutionObserver;
import dev.signalbox.server.service.common.JobPools;
import dev.signalbox.server.service.common.OwnWrites;
import dev.signalbox.server.service.common.Roles;
import dev.signalbox.server.service.common.RunFinder;
import dev.signalbox.server.service.job.JobService;
import dev.signalbox.server.service.job.PolicyRules;
import dev.signalbox.server.service.job.SubmissionRules;
import dev.signalbox.server.service.job.Submitter;
import dev.signalbox.server.service.job.TriggerTimes;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Submits runs. A response is sent when the submission is durable. */
public final class SubmitService {
  private final ReplicatedState replica;
  private final TokenCodec tokens;
  private final RunFinder runs;
  private final RunService reads;
  private final JobService jobs;
  private final SubmissionRules rules;
  private final ServiceLimits limits;
  private final RunWindows windows;
  private final Executor blocking;
  private volatile ExecutionObserver observer = ExecutionObserver.NONE;

  public SubmitService(
      RunService reads, JobService jobs, SubmissionRules rules, Executor blocking) {
    this.reads = reads;
    this.runs = reads.runs();
    this.replica = runs.replica();
    this.tokens = runs.tokens();
    this.jobs = jobs;
    this.rules = rules;
    this.limits = rules.limits();
    this.windows =
        new RunWindows(
            InstantSource.system(), () -> replica.levels().active(), this::triggerWindow);
    this.blocking = blocking;
  }

  private Optional<Tick> triggerWindow(Submission run) {
    return run.origin().version() == 0 || run.values().isEmpty()
        ? Optional.empty()
        : replica
            .jobs()
            .get(run.spec().name())
            .flatMap(job -> new TriggerTimes(replica.state(), job).named(run.params()));
  }

  public void observe(ExecutionObserver executions) {
    observer = executions;
  }

  public void register(OperationTable table) {
    table.optimistic(
        SignalboxGrpc.getRunMethod(),
        (call, request, guard) ->
            request.hasSpec() && !readsState(request)
                ? run(call.caller(), request, guard)
                : call.offload(() -> run(call.caller(), request, guard)).thenCompose(job -> job));
    table.deferred(SignalboxGrpc.getRunManyMethod(), this::runMany);
  }

  /** May block, unless the request only defines the job in its {@code spec} field. */
  public CompletionStage<Job> run(Caller caller, RunRequest request) {
    return run(caller, request, Guard.NONE);
  }

  private CompletionStage<Job> run(Caller caller, RunRequest request, Guard guard) {
    Submission submission = submission(caller, request, new Barrier(List.of(request)));
    rejectIfRejecting();
    CompletionStage<Decision> decided =
        guard.propose(jobs.proposals(), new RunCommand.SubmitRun(submission));
    return observer
        .submitted(caller, submission, decided)
        .thenCompose(decision -> job(submission, decision));
  }

  /** Items succeed or fail individually. The call fails only if the whole batch does. */
  public CompletionStage<RunManyResponse> runMany(Caller caller, RunManyRequest request) {
    return runAll(caller, request, run -> run);
  }

  CompletionStage<RunManyResponse> runForEvent(Caller caller, RunManyRequest request) {
    return runAll(
        caller,
        request,
        run ->
            RunMetadata.mayBeRead(run.spec(), replica.levels().active())
                ? RunMetadata.startedByEvent(run)
                : run);
  }

  /** Submits a webhook's runs as the system. Roles were checked when the job was registered. */
  public CompletionStage<RunManyResponse> runForWebhook(RunManyRequest request) {
    return runAll(Caller.SYSTEM, request, RunMetadata::startedByWebhook);
  }

  private CompletionStage<RunManyResponse> runAll(
      Caller caller, RunManyRequest request, UnaryOperator<Submission> label) {
    int count = request.getRequestsCount();
    if (count == 0 || count > limits.batchMax()) {
      throw ApiErrors.badRequest(
          "a batch must have 1 to %s submissions, but this one has %s"
              .formatted(limits.batchMax(), count));
    }
    rejectIfRejecting();
    Barrier barrier = new Barrier(request.getRequestsList());
    List<Submission> valid = new ArrayList<>(count);
    List<CompletableFuture<RunManyResponse.Item>> items = new ArrayList<>(count);
    List<Integer> indexes = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      try {
        valid.add(label.apply(submission(caller, request.getRequests(i), barrier)));
        indexes.add(i);
        items.add(new CompletableFuture<>());
      } catch (ServiceException e) {
        items.add(CompletableFuture.completedFuture(item(e)));
      }
    }
    List<CompletionStage<Decision>> decisions = jobs.proposals().submitAll(valid);
    for (int i = 0; i < decisions.size(); i++) {
      CompletableFuture<RunManyResponse.Item> item = items.get(indexes.get(i));
      Submission submission = valid.get(i);
      observer
          .submitted(caller, submission, decisions.get(i))
          .thenCompose(decision -> job(submission, decision))
          .whenComplete((job, e) -> complete(item, job, e));
    }
    return CompletableFuture.allOf(items.toArray(CompletableFuture[]::new))
        .thenApply(
            done ->
                RunManyResponse.newBuilder()
                    .addAllItems(items.stream().map(CompletableFuture::join).toList())
                    .build());
  }

  /** The dispatcher skips the read barrier for submissions, as most contain their whole job. */
  private final class Barrier {
    private @Nullable CompletableFuture<Boolean> passed;

    Barrier(List<RunRequest> requests) {
      passIf(requests.stream().anyMatch(SubmitService.this::readsState));
    }

    /** One call passes it at most once. */
    void passIf(boolean needed) {
      if (needed) {
        passed = passed == null ? replica.barrier().pass(ReadBarrier.WRITE_TIMEOUT) : passed;
        if (!passed.join()) {
          throw ApiErrors.noLeader();
        }
      }
    }
  }

  private boolean readsState(JobSpec job) {
    return job.allTasks().stream()
        .anyMatch(
            task ->
                DbtState.jobOf(job, task).isPresent()
                    || !Datasource.all(task).allMatch(rules.dataSources()::isKnown));
  }

  private boolean readsState(RunRequest request) {
    return !request.getJob().isEmpty()
        || !request.getRetry().isEmpty()
        || request.getTasksCount() > 0
        || !request.getFromRun().isEmpty()
        || request.getSpec().getTasksList().stream()
            .map(task -> task.getSql().getDatasource())
            .anyMatch(source -> !source.isEmpty() && !rules.dataSources().isKnown(source));
  }

  private Submission submission(Caller caller, RunRequest request, Barrier barrier) {
    Submission run = new DbtStates(runs, caller).addTo(requested(caller, request, barrier));
    return request.getTraceparent().isEmpty()
            || !replica.levels().active().has(Feature.TRACE_CONTEXT)
        ? run
        : TraceContext.parse(request.getTraceparent())
            .map(parent -> RunMetadata.traced(run, parent))
            .orElse(run);
  }

  private Submission requested(Caller caller, RunRequest request, Barrier barrier) {
    if (!request.getRetry().isEmpty()) {
      Retries retry = new Retries(request, reads, caller, Role.RUNNER);
      return authorized(caller, retry.submission(rules), retry.queue());
    }
    if (!request.getFromRun().isEmpty()) {
      RunFromEarlier from = new RunFromEarlier(request, runs, caller);
      return from.submission(each -> ofJob(caller, each, barrier));
    }
    Submission whole = ofJob(caller, request, barrier);
    return request.getTasksCount() == 0
        ? whole
        : new TaskSelections(replica, caller, Role.RUNNER)
            .only(whole, request.getTasksList())
            .withStartedBy(whole.origin().startedBy());
  }

  private Submission ofJob(Caller caller, RunRequest request, Barrier barrier) {
    if (request.getJob().isEmpty()) {
      Function<JobSpec, Submitter> afterParsing =
          parsed -> {
            barrier.passIf(readsState(parsed));
            return jobs.submitter(caller);
          };
      return authorized(
          caller,
          SpecConversion.submission(request, jobs.submitter(caller), windows, afterParsing),
          "");
    }
    RegisteredJob job = jobs.registered(caller, Role.RUNNER, request.getJob());
    return authorized(
        caller, SpecConversion.submission(request, job, rules, windows), job.spec().queue());
  }

  /**
   * Checks that the caller may run the submission, with the request's overrides applied, and
   * records the caller in it.
   *
   * @param approvedQueue a queue that the job's author was already authorized to use. If it is not
   *     empty, the role check on the job's pools is skipped too.
   */
  private Submission authorized(Caller caller, Submission submission, String approvedQueue) {
    JobSpec job = submission.spec();
    Roles.require(caller, Role.RUNNER, job.name());
    if (!job.queue().equals(approvedQueue)) {
      Roles.requireQueue(caller, Role.RUNNER, job.queue());
    }
    Roles.requireNestedJobs(caller, Role.RUNNER, job, replica.jobs()::nestedJobs);
    if (submission.origin().version() == 0 && !Roles.seesAll(caller)) {
      Roles.requireDatasets(caller, DatasetEdge.of(job));
    }
    if (submission.origin().version() == 0
        && job.allTasks().stream().anyMatch(task -> !task.get(TaskOption.SETS_VARS).isEmpty())) {
      // Only for an ad hoc job (version 0). A registered job was checked at registration.
      Roles.require(caller, Role.EDITOR, job.name());
    }
    PolicyRules.requireSources(replica.state(), rules.pinning().engines(), job);
    Submission started = submission.withStartedBy(Roles.author(caller, ""));
    List<String> pools = job.pools();
    if (approvedQueue.isEmpty()) {
      pools.forEach(pool -> JobPools.requireRole(caller, Role.RUNNER, pool));
    }
    requirePools(started, pools);
    return started;
  }

  /** Blocks if a pool seems to be missing. A job in the {@code spec} field never has pools. */
  private void requirePools(Submission submission, List<String> pools) {
    if (pools.isEmpty() || JobPools.missing(replica.state(), pools).isEmpty()) {
      return;
    }
    if (!replica.barrier().pass(ReadBarrier.WRITE_TIMEOUT).join()) {
      throw ApiErrors.noLeader();
    }
    Optional<String> missing = JobPools.missing(replica.state(), pools);
    // Do not fail a resent request whose run already exists, even if the pool was deleted since.
    if (missing.isPresent()
        && replica.read(state -> Requests.earlierRun(state, submission)).isEmpty()) {
      throw JobPools.notFound(missing.get());
    }
  }

  private static void complete(
      CompletableFuture<RunManyResponse.Item> item,
      @Nullable Job job,
      @Nullable Throwable failure) {
    if (job != null) {
      item.complete(RunManyResponse.Item.newBuilder().setJob(job).build());
    } else {
      item.complete(
          item(ApiErrors.from(failure == null ? new CompletionException(null) : failure)));
    }
  }

  private static RunManyResponse.Item item(ServiceException e) {
    return RunManyResponse.Item.newBuilder()
        .setError(Error.newBuilder().setCode(e.code().id()).setMessage(e.text()))
        .build();
  }

  private void rejectIfRejecting() {
    Optional<String> rejection = jobs.proposals().rejection();
    if (rejection.isPresent()) {
      throw ServiceException.of(rejection.get());
    }
  }

  private CompletionStage<Job> job(Submission submission, Decision decision) {
    return switch (decision) {
      case Decision.Accepted accepted when accepted.run() != null ->
          CompletableFuture.completedStage(withWarnings(accepted.run(), submission));
      case Decision.Accepted accepted ->
          CompletableFuture.failedStage(new IllegalStateException("accepted without a run"));
      case Decision.Existing existing ->
          existing(existing.run(), !submission.requestId().isEmpty());
      case Decision.Rejected rejected when rejected.reason() == Decision.Reason.REQUEST_CONFLICT ->
          CompletableFuture.supplyAsync(
              () -> {
                throw conflict(submission, rejected);
              },
              blocking);
      case Decision.Rejected rejected ->
          CompletableFuture.failedStage(ApiErrors.rejected(rejected));
    };
  }

  /** The stored run also has the warnings about its inputs. */
  private Job withWarnings(Run run, Submission submission) {
    Job job = job(run, false);
    List<String> warnings = RunMetadata.of(run).carryover().warnings();
    int newer =
        submission.cause() == Cause.RETRY ? Retries.newerVersion(submission, replica.jobs()) : 0;
    return newer == 0 && warnings.isEmpty()
        ? job
        : job.toBuilder().setNewerVersion(newer).addAllWarnings(warnings).build();
  }

  /** Names the run that has the request id, so that a client that lost the response can find it. */
  private ServiceException conflict(Submission submission, Decision.Rejected rejected) {
    boolean current = replica.barrier().await();
    ServiceException rejection = ApiErrors.rejected(rejected);
    return replica
        .read(state -> Requests.earlierRun(state, submission))
        .map(run -> rejection.text() + " (it started run " + run + ")")
        .map(text -> new ServiceException(rejection.code(), rejection.status(), text))
        .orElseGet(() -> current ? rejection : ApiErrors.notAppliedYet());
  }

  /** {@code repeated} is true if the client resent the request, false if this server did. */
  private CompletionStage<Job> existing(RunId id, boolean repeated) {
    Optional<Run> live = replica.live(id);
    if (live.isPresent()) {
      return CompletableFuture.completedStage(job(live.get(), repeated));
    }
    return CompletableFuture.supplyAsync(
        () -> {
          // The leader found the run, but this server may not have applied it yet.
          if (!repeated) {
            OwnWrites.await(replica);
          } else if (!replica.barrier().await() && runs.history().find(id).isEmpty()) {
            throw ApiErrors.notAppliedYet();
          }
          // The token needs the run's log index. If retention has deleted the run, use 0.
          return runs.history()
              .find(id)
              .map(run -> job(run, repeated))
              .orElseGet(() -> job(Token.start(id, 0), repeated));
        },
        blocking);
  }

  private Job job(Run run, boolean existing) {
    return job(runs.start(run), existing);
  }

  private Job job(Token start, boolean existing) {
    return Job.newBuilder()
        .setToken(tokens.encode(start))
        .setId(start.run().toString())
        .setExisting(existing)
        .build();
  }
}
