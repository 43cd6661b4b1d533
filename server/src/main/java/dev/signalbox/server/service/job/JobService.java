package dev.signalbox.server.service.job;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.ApplyJobsResponse;
import dev.signalbox.api.v1.DeleteJobRequest;
import dev.signalbox.api.v1.GetJobRequest;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.api.v1.JobServiceGrpc;
import dev.signalbox.api.v1.ListJobsRequest;
import dev.signalbox.api.v1.ListJobsResponse;
import dev.signalbox.api.v1.Parameter;
import dev.signalbox.api.v1.PauseJobRequest;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.dataset.TriggerWindows;
import dev.signalbox.core.dataset.query.TriggerReasons;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.expression.JobParameters;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskDisplay;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.registry.GitSource;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.registry.JobResult;
import dev.signalbox.core.registry.JobVersion;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.schedule.Delay;
import dev.signalbox.core.schedule.ScheduleDecisions;
import dev.signalbox.core.state.Entry;
import dev.signalbox.core.text.Nearest;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.jobfile.schedule.ScheduleTimes;
import dev.signalbox.jobfile.schedule.ScheduleWords;
import dev.signalbox.server.raft.replica.Proposals;
import dev.signalbox.server.raft.replica.ReplicatedState;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.service.common.JobPools;
import dev.signalbox.server.service.common.Roles;
import dev.signalbox.server.service.common.RunMessages;
import dev.signalbox.server.service.file.BlobPermits;
import dev.signalbox.wire.SpecMessages;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.zip.GZIPInputStream;

/** The API calls for registered jobs. Each may block on other servers. */
public record JobService(
    ReplicatedState replica, Proposals proposals, SubmissionRules rules, BlobPermits permits) {
  /** The maximum size of a request's documents after decompression. */
  static final int DOCUMENTS_BYTES_MAX = 32 * 1024 * 1024;

  public void register(OperationTable table) {
    table.deferred(JobServiceGrpc.getApplyMethod(), this::apply);
    table.blocking(JobServiceGrpc.getPlanMethod(), this::plan);
    table.blocking(JobServiceGrpc.getGetMethod(), this::get);
    table.pooled(JobServiceGrpc.getListMethod(), this::list);
    table.deferred(JobServiceGrpc.getPauseMethod(), this::pause);
    table.deferred(JobServiceGrpc.getDeleteMethod(), this::delete);
  }

  public ApplyJobsResponse plan(Caller caller, ApplyJobsRequest request) {
    JobPlan plan = planned(caller, Role.VIEWER, request);
    plan.rejectInvalidDependencies();
    ApplyJobsResponse.Builder answer = webhooks().answer(plan).toBuilder();
    if (request.getIncludeGraph()) {
      plan.onlyChangedJob().map(TaskGraphs::of).ifPresent(answer::setGraph);
    }
    return answer.build();
  }

  public CompletionStage<ApplyJobsResponse> apply(Caller caller, ApplyJobsRequest request) {
    return applyPlan(caller, planned(caller, Role.EDITOR, request), request.getAuthor());
  }

  CompletionStage<ApplyJobsResponse> applyCommit(
      Caller caller, List<JobDocument> documents, GitSource source, boolean isWhole) {
    return applyPlan(
        caller,
        checked(JobPlan.ofCommit(documents, source, isWhole, replica.jobs(), submitter(caller))),
        "");
  }

  private CompletionStage<ApplyJobsResponse> applyPlan(Caller caller, JobPlan plan, String author) {
    Optional<String> missing = JobPools.missing(replica.state(), plan.pools());
    if (missing.isPresent()) {
      throw JobPools.notFound(missing.get());
    }
    return carryOut(caller, plan, author);
  }

  public CompletionStage<ApplyJobsResponse> delete(Caller caller, DeleteJobRequest request) {
    RegisteredJob job = registered(caller, Role.EDITOR, request.getJob());
    return carryOut(
        caller, JobPlan.without(caller, job, replica.jobs()).warnOfState(replica.state()), "");
  }

  private JobPlan planned(Caller caller, Role role, ApplyJobsRequest request) {
    List<JobDocument> documents = new ArrayList<>(request.getDocumentsList());
    if (!request.getGzip().isEmpty()) {
      documents.addAll(unpacked(request.getGzip()).getDocumentsList());
    }
    if (documents.isEmpty()) {
      throw ApiErrors.badRequest(
          "the request has no documents; to delete a job, delete it by name");
    }
    JobPlan plan = JobPlan.of(documents, request, replica.jobs(), submitter(caller), role);
    // The state machine checks the versions again, which catches concurrent changes.
    for (JobChange change : plan.changes()) {
      if (request.getExpectedVersionsOrDefault(change.job(), change.version())
          != change.version()) {
        throw ApiErrors.rejected(new Decision.Rejected(Decision.Reason.JOB_CHANGED, change.job()));
      }
    }
    return checked(plan);
  }

  private JobPlan checked(JobPlan plan) {
    return plan.allowedBy(replica.state().auth(), rules.pinning().engines())
        .warn(replica.values())
        .warnOfState(replica.state())
        .warnOfSchedules(new ScheduleGaps(replica), System.currentTimeMillis());
  }

  private WebhookNotes webhooks() {
    return new WebhookNotes(rules, replica.values());
  }

  public Submitter submitter(Caller caller) {
    return new Submitter(caller, rules, permits, replica.state());
  }

  private static ApplyJobsRequest unpacked(ByteString gzip) {
    try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(gzip.toByteArray()))) {
      byte[] bytes = in.readNBytes(DOCUMENTS_BYTES_MAX + 1);
      if (bytes.length > DOCUMENTS_BYTES_MAX) {
        throw tooLarge("the documents have more than 32 MiB");
      }
      return ApplyJobsRequest.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw ApiErrors.badRequest("gzip does not contain an ApplyJobsRequest");
    } catch (IOException e) {
      throw ApiErrors.badRequest("gzip cannot be unpacked: " + e.getMessage());
    }
  }

  private CompletionStage<ApplyJobsResponse> carryOut(Caller caller, JobPlan plan, String author) {
    if (plan.changes().isEmpty()) {
      return CompletableFuture.completedStage(plan.answer());
    }
    if (!Roles.seesAll(caller)) {
      // Check here, because the state machine's error could name jobs hidden from the caller.
      plan.rejectInvalidDependencies();
    }
    Command command =
        new RegistryCommand.ChangeJobs(
            plan.changes().stream().map(this::storable).toList(), Roles.author(caller, author));
    int bytes = Entry.encode(command).length;
    if (bytes > Proposals.COMMAND_BYTES_MAX) {
      throw tooLarge(
          "these changes take " + bytes + " bytes when compressed, and the limit is 3 MiB");
    }
    return proposals
        .propose(command)
        .thenCompose(decision -> withFirstChecks(plan, decision))
        .thenCompose(
            decision -> done(withoutNames(caller, decision), () -> webhooks().answer(plan)));
  }

  /** If such a run is rejected or lost, the watcher's first scheduled run takes its place. */
  private CompletionStage<Decision> withFirstChecks(JobPlan plan, Decision applied) {
    CompletionStage<Decision> stage = CompletableFuture.completedStage(applied);
    if (!(applied instanceof Decision.Rejected)) {
      for (Command check : FileWatchers.firstChecks(plan.changes())) {
        stage = stage.thenCompose(_ -> proposals.propose(check)).handle((_, _) -> applied);
      }
    }
    return stage;
  }

  private static Decision withoutNames(Caller caller, Decision decision) {
    return !Roles.seesAll(caller)
            && decision instanceof Decision.Rejected rejected
            && rejected.reason() == Decision.Reason.JOB_ORDER
        ? new Decision.Rejected(rejected.reason(), "a related job was changed concurrently")
        : decision;
  }

  /** Old feature levels cannot store the worker's name. Labels still pin the tasks to it. */
  private JobChange storable(JobChange change) {
    JobDefinition job = change.definition();
    return job == null || replica.levels().active().has(Feature.FILES)
        ? change
        : new JobChange(change.job(), change.version(), job.withWorker(""), change.source());
  }

  static ServiceException tooLarge(String what) {
    return new ServiceException(
        ErrorCode.JOB_APPLY_TOO_LARGE, what + "; apply them in several parts, without prune");
  }

  public CompletionStage<dev.signalbox.api.v1.KeptJob> pause(
      Caller caller, PauseJobRequest request) {
    RegisteredJob job = registered(caller, Role.EDITOR, request.getJob());
    if (request.getSkipMissed() && !request.getResume()) {
      throw ApiErrors.badRequest("skip_missed applies only when a job is resumed");
    }
    long afterSeconds = request.getContinueAfter().getSeconds();
    if (request.hasContinueAfter()
        && (request.getSkipMissed()
            || !job.paused()
            || afterSeconds < 0
            || afterSeconds > Integer.MAX_VALUE * 4L)) {
      throw ApiErrors.badRequest(
          "continue_after needs a paused job and a valid time, and no skip_missed");
    }
    return proposals
        .propose(
            request.hasContinueAfter()
                ? new RegistryCommand.ContinueSchedule(
                    job.name(),
                    request.getContinueAfter().getSeconds() * 1_000 + 999,
                    request.getResume())
                : new RegistryCommand.PauseJob(
                    job.name(), !request.getResume(), request.getSkipMissed()))
        // Otherwise, files that arrive during the pause would be queued with the job's old version.
        .thenCompose(
            decision ->
                new FileWatchers(replica.jobs())
                    .of(job.name())
                    .filter(_ -> !(decision instanceof Decision.Rejected))
                    .map(
                        watcher ->
                            proposals.propose(
                                new RegistryCommand.PauseJob(watcher.name(), !request.getResume())))
                    .orElseGet(() -> CompletableFuture.completedStage(decision)))
        .thenCompose(
            decision -> done(decision, () -> brief(job).setPaused(!request.getResume()).build()));
  }

  private static <T> CompletionStage<T> done(Decision decision, Supplier<T> answer) {
    return decision instanceof Decision.Rejected rejected
        ? CompletableFuture.failedStage(ApiErrors.rejected(rejected))
        : CompletableFuture.completedStage(answer.get());
  }

  public dev.signalbox.api.v1.KeptJob get(Caller caller, GetJobRequest request) {
    RegisteredJob job = registered(caller, Role.VIEWER, request.getJob());
    JobVersion version = version(job, request.getVersion());
    dev.signalbox.api.v1.KeptJob.Builder message = brief(job);
    for (JobVersion each : job.versions().reversed()) {
      message.addVersions(
          dev.signalbox.api.v1.JobVersion.newBuilder()
              .setNumber(each.number())
              .setCommit(each.source().commit())
              .setCommitAuthor(each.source().author())
              .setCommitSubject(each.source().subject())
              .setAuthor(each.author())
              .setTime(RunMessages.time(each.timeMs())));
    }
    version
        .assets()
        .archive()
        .map(archive -> permits.issue(caller, archive))
        .ifPresent(message.getDocumentBuilder()::setAssetArchive);
    if (!request.getAsset().isEmpty()) {
      Documents.asset(version, request.getAsset(), rules.blobs()).ifPresent(message::setAsset);
    }
    return message
        .addAllParameters(parameters(job.spec(), !job.schedule().isNone()))
        .setVersion(version.number())
        .setCommit(version.source().commit())
        .setSyncedBy(version.source().sync())
        .setAuthor(version.author())
        .setTime(RunMessages.time(version.timeMs()))
        .mergeDocument(
            JobDocument.newBuilder()
                .setText(version.text())
                .putAllAssets(Documents.assetsBeside(version))
                .setName(job.name())
                .setDirectory(version.directory())
                .setWorker(version.worker())
                .build())
        .build();
  }

  /** Declared parameters come first. Those that a schedule supplies are not required. */
  private static List<Parameter> parameters(JobSpec job, boolean scheduled) {
    Map<String, Parameter.Builder> all = new LinkedHashMap<>();
    for (var each : job.parameters()) {
      all.put(each.name(), SpecMessages.parameter(each));
    }
    job.params()
        .forEach(
            (name, value) ->
                all.computeIfAbsent(name, any -> Parameter.newBuilder().setType("text"))
                    .setDefault(value));
    JobParameters.required(job)
        .forEach(name -> all.computeIfAbsent(name, any -> Parameter.newBuilder().setType("text")));
    if (scheduled) {
      all.keySet()
          .removeIf(
              name -> ValueNames.OF_SCHEDULE.contains(name) && !job.params().containsKey(name));
    }
    return all.entrySet().stream().map(e -> e.getValue().setName(e.getKey()).build()).toList();
  }

  /** The version with this number, or the latest for 0. */
  static JobVersion version(RegisteredJob job, int number) {
    return number == 0
        ? job.latest()
        : job.version(number).orElseThrow(() -> noVersion(job, number));
  }

  private static ServiceException noVersion(RegisteredJob job, int number) {
    return new ServiceException(
        ErrorCode.JOB_NOT_FOUND,
        "job "
            + Quoting.quote(job.name())
            + " has no version "
            + number
            + "; it has "
            + job.versions().getFirst().number()
            + " to "
            + job.latest().number());
  }

  public ListJobsResponse list(Caller caller, ListJobsRequest request, Runnable checkpoint) {
    JobList.Found found = new JobList(replica, this::waits).find(caller, request, checkpoint);
    var answer = ListJobsResponse.newBuilder().setTotal(found.total());
    for (RegisteredJob job : found.page().items()) {
      checkpoint.run();
      answer.addJobs(listed(job));
    }
    return answer.setNextPageToken(found.page().nextToken()).build();
  }

  /** A page of jobs with long descriptions would exceed gRPC's default limit of 4 MiB. */
  private dev.signalbox.api.v1.KeptJob.Builder listed(RegisteredJob job) {
    return job.metadata().hasLongDescription()
        ? brief(job).setDescription(TaskDisplay.summary(job.metadata().description()))
        : brief(job);
  }

  private JobResult result(RegisteredJob job) {
    return replica.state().results().of(job.name());
  }

  private boolean waits(RegisteredJob job, boolean isBehind) {
    return (isBehind && !delay(job).waitsFor().isEmpty()) || triggerWaitsFor(job).isPresent();
  }

  private Optional<String> triggerWaitsFor(RegisteredJob job) {
    return !replica.state().datasets().hasPending(job.name())
        ? Optional.empty()
        : replica.read(
            state -> new TriggerReasons(state, job, FullName.sameNamespace(job.name())).first());
  }

  /** Also uses the wall clock, because the state's clock advances only with log entries. */
  private Delay delay(RegisteredJob job) {
    long nowMs = System.currentTimeMillis();
    return replica.read(
        state ->
            ScheduleDecisions.delay(
                state,
                job.name(),
                Math.max(nowMs, state.clockMs()),
                FullName.sameNamespace(job.name())));
  }

  private dev.signalbox.api.v1.KeptJob.Builder brief(RegisteredJob job) {
    dev.signalbox.api.v1.KeptJob.Builder message = facts(job);
    message.setSchedule(job.schedule().toString());
    message.setTriggeredByWindow(TriggerWindows.applyTo(job.schedule()));
    message.setScheduleDescription(ScheduleWords.of(job.schedule()));
    JobResult result = result(job);
    message.setFailures(result.failures());
    message.setBehind(
        replica
            .jobs()
            .get(message.getSyncedBy())
            .filter(sync -> result(sync).failures() > 0)
            .isPresent());
    if (result.succeededMs() > 0) {
      message.setSuccessTime(RunMessages.time(result.succeededMs()));
    }
    message.setWebhookUrl(webhooks().url(job.name(), job.schedule()));
    if (!job.schedule().isNone()) {
      Delay delay = delay(job);
      message.setWaitsFor(delay.waitsFor());
      if (delay.skippedMs() > 0) {
        message.setSkippedTime(RunMessages.time(delay.skippedMs()));
      }
      ScheduleTimes times = new ScheduleTimes(job.schedule());
      times.calendarWarning(System.currentTimeMillis()).ifPresent(message::setCalendarWarning);
      times.after(System.currentTimeMillis(), 1).ticks().stream()
          .findFirst()
          .filter(tick -> !job.paused())
          .ifPresent(tick -> message.setNextTime(RunMessages.time(tick.timeMs())));
    }
    if (message.getWaitsFor().isEmpty()) {
      triggerWaitsFor(job).ifPresent(message::setWaitsFor);
    }
    return message;
  }

  private static dev.signalbox.api.v1.KeptJob.Builder facts(RegisteredJob job) {
    return dev.signalbox.api.v1.KeptJob.newBuilder()
        .setName(job.name())
        .setVersion(job.latest().number())
        .setCommit(job.latest().source().commit())
        .setSyncedBy(job.latest().source().sync())
        .setPaused(job.paused())
        .setDescription(job.metadata().description())
        .setOwner(job.metadata().owner())
        .setRules(
            (job.keepsRelease05() && job.rules() == JobRules.UNSET ? JobRules.V0_5 : job.rules())
                .toString())
        .addAllTags(job.metadata().tags())
        .setQueue(job.spec().queue())
        .setAuthor(job.latest().author())
        .setTime(RunMessages.time(job.latest().timeMs()))
        .setTasks(job.spec().tasks().size());
  }

  /** The job of this name as it is now, if the caller has the role in its namespace. */
  public RegisteredJob registered(Caller caller, Role role, String name) {
    Roles.require(caller, role, name);
    JobRegistry jobs = replica.jobs();
    return jobs.get(name).orElseThrow(() -> noSuchJob(caller, name, jobs));
  }

  private static ServiceException noSuchJob(Caller caller, String name, JobRegistry jobs) {
    return ApiErrors.noSuchJob(
        name,
        Nearest.hint(
            name,
            jobs.all().stream()
                .map(RegisteredJob::name)
                .filter(each -> Roles.sees(caller, each))
                .toList()));
  }
}
