package dev.signalbox.server.service.job;

import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.ApplyJobsResponse;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.core.access.SharedValues;
import dev.signalbox.core.auth.AuthState;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.expression.JobParameters;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.DbtState;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.registry.DatasetEdge;
import dev.signalbox.core.registry.GitSource;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.JobCodec;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.StoredTexts;
import dev.signalbox.core.state.State;
import dev.signalbox.core.validation.DefaultEngines;
import dev.signalbox.jobfile.FileWatcher;
import dev.signalbox.jobfile.schedule.ScheduleTimes;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.service.common.JobPools;
import dev.signalbox.server.service.common.Roles;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The changes that make the registered jobs match a set of documents. */
final class JobPlan {
  /** The largest size that the log's decoder accepts, less room for the count of changes. */
  private static final int CHANGES_BYTES_MAX = JobCodec.CHANGES_BYTES_MAX - 16;

  private static final int PROBLEMS_SHOWN = 10;

  /** How many documents are parsed in parallel, and held in memory before their size is checked. */
  private static final int PARSE_BATCH_SIZE = 16;

  private final Caller caller;
  private final JobRegistry now;
  private final GitSource source;
  private final Map<String, JobDefinition> wanted = new TreeMap<>();
  private final Set<String> names = new HashSet<>();
  private final Set<String> deleted = new HashSet<>();
  private final List<JobChange> changes = new ArrayList<>();
  private final ApplyJobsResponse.Builder answer = ApplyJobsResponse.newBuilder();
  private final JobDifferences differences = new JobDifferences();
  private long changesBytes;

  private JobPlan(Caller caller, JobRegistry now, GitSource source) {
    this.source = source;
    this.caller = caller;
    this.now = now;
  }

  /** Throws if a document is invalid, or the caller lacks the role in its namespace. */
  static JobPlan of(
      List<JobDocument> documents,
      ApplyJobsRequest request,
      JobRegistry now,
      Submitter from,
      Role role) {
    JobPlan plan = new JobPlan(from.caller(), now, GitSource.NONE);
    plan.add(
        documents,
        from,
        role,
        job -> request.getPrune() || request.containsExpectedVersions(job.name()));
    if (request.getPrune() && !plan.names.isEmpty()) {
      String filter = plan.onlyNamespace() + "/";
      now.all().stream()
          .filter(job -> FullName.matches(filter, job.name()) && plan.lacks(job))
          .forEach(plan::delete);
      plan.rejectTooMuch();
    }
    return plan;
  }

  /** Plans the changes for a git commit. Only jobs that the same git sync applied are deleted. */
  static JobPlan ofCommit(
      List<JobDocument> documents,
      GitSource source,
      boolean isWhole,
      JobRegistry now,
      Submitter from) {
    JobPlan plan = new JobPlan(from.caller(), now, source);
    Predicate<RegisteredJob> covered = job -> isWhole && plan.isOwn(job);
    plan.add(documents, from, Role.EDITOR, covered);
    now.all().stream().filter(covered).filter(plan::lacks).forEach(plan::delete);
    plan.answer.addAllWarnings(SyncRules.leftBehind(now, source, plan.names, plan.deleted));
    plan.rejectTooMuch();
    return plan;
  }

  private boolean lacks(RegisteredJob job) {
    return !names.contains(job.name()) && !FileWatchers.isWatcher(job);
  }

  private boolean isOwn(RegisteredJob job) {
    return source.isNone() || source.sync().equals(job.latest().source().sync());
  }

  /** {@code covered} tests whether the request may delete a job that no document defines. */
  private void add(
      List<JobDocument> documents, Submitter from, Role role, Predicate<RegisteredJob> covered) {
    read(documents, from);
    List<RegisteredJob> obsolete = new FileWatchers(now).complete(wanted, names, from);
    var renames = new JobReplacements(now, names);
    wanted.replaceAll((_, job) -> renames.withRevert(job, covered));
    authorize(role);
    wanted.values().forEach(job -> rejectWrongParams(job.spec()));
    wanted.forEach(this::change);
    obsolete.forEach(this::delete);
    wanted.values().forEach(job -> renames.replaced(job, this::isOwn).ifPresent(this::delete));
    wanted.values().stream()
        .flatMap(job -> from.rules().pinning().warning(job.spec()).stream())
        .limit(PROBLEMS_SHOWN)
        .forEach(answer::addWarnings);
  }

  /** Checks roles. Referenced queues and jobs need VIEWER for a dry run, and RUNNER to apply. */
  private void authorize(Role role) {
    if (caller.grants().allowsEverywhere(role)) {
      return;
    }
    names.forEach(name -> Roles.require(caller, role, name));
    Role use = role == Role.VIEWER ? Role.VIEWER : Role.RUNNER;
    wanted.forEach(
        (name, job) -> {
          Optional<RegisteredJob> before = now.get(name);
          if (before.filter(old -> old.is(job)).isPresent()) {
            return;
          }
          if (before.filter(old -> old.spec().queue().equals(job.spec().queue())).isEmpty()) {
            Roles.requireQueue(caller, use, job.spec().queue());
          }
          List<String> approved = before.map(old -> old.spec().pools()).orElse(List.of());
          job.spec().pools().stream()
              .filter(pool -> !approved.contains(pool))
              .forEach(pool -> JobPools.requireRole(caller, use, pool));
          Roles.requireDatasets(caller, DatasetEdge.of(job.spec()));
          Roles.requireDatasets(caller, DatasetEdge.of(name, job.schedule().datasets()));
          Roles.requireNestedJobs(caller, use, job.spec(), this::nestedJobsAfterwards);
          job.spec().allTasks().stream()
              .flatMap(task -> DbtState.jobOf(job.spec(), task).stream())
              .forEach(other -> Roles.require(caller, Role.VIEWER, other));
          for (String other : job.schedule().after().jobs()) {
            Roles.require(caller, Role.VIEWER, other, name + " comes after " + other);
          }
        });
  }

  List<String> pools() {
    return wanted.values().stream().flatMap(job -> job.spec().pools().stream()).toList();
  }

  private List<String> nestedJobsAfterwards(String job) {
    JobDefinition changed = wanted.get(job);
    return changed == null ? now.nestedJobs(job) : changed.spec().nestedJobs();
  }

  /** Limits pruning to one namespace, so that a stray file cannot delete another team's jobs. */
  private String onlyNamespace() {
    Set<String> all = new TreeSet<>();
    names.forEach(name -> all.add(FullName.namespace(name)));
    if (all.size() > 1) {
      throw ApiErrors.badRequest(
          "prune deletes jobs of one namespace, and these documents belong to "
              + String.join(", ", all)
              + "; apply each namespace separately, or without prune");
    }
    return all.iterator().next();
  }

  /** Warns of referenced secrets and variables that do not exist. They may be set later. */
  JobPlan warn(SharedValues values) {
    MissingValues missing = new MissingValues(values);
    for (String job : names) {
      afterwards(job).ifPresent(spec -> missing.addTasks(job, spec));
      missing.addVariables(job, eventVariables(job));
    }
    answer.addAllWarnings(missing.warnings(PROBLEMS_SHOWN));
    wanted.values().forEach(this::warnOfMove);
    wanted.keySet().stream()
        .filter(name -> RunId.parse(FullName.name(name)).isPresent())
        .limit(PROBLEMS_SHOWN)
        .forEach(
            name ->
                answer.addWarnings(
                    "the job name "
                        + name
                        + " looks like a run id, so commands such as status and logs will read it as one; rename the job"));
    return this;
  }

  JobPlan warnOfState(State state) {
    answer.addAllWarnings(new StateWarnings(now, state.taskStates(), this::afterwards).of(changes));
    answer.addAllWarnings(new DatasetWarnings(caller, state).of(changes));
    answer.addAllWarnings(RequestWarnings.of(state, wanted.values()));
    answer.addAllWarnings(RepeatWarnings.of(state, wanted.values()));
    answer.addAllWarnings(PythonValueWarnings.of(state, wanted.values()));
    return this;
  }

  /** Warns of gaps, and of expiring holiday calendars, including those of unchanged jobs. */
  JobPlan warnOfSchedules(ScheduleGaps gaps, long nowMs) {
    answer.addAllWarnings(gaps.of(changes, nowMs));
    names.stream()
        .sorted()
        .flatMap(name -> calendarWarning(name, nowMs).stream())
        .limit(PROBLEMS_SHOWN)
        .forEach(answer::addWarnings);
    return this;
  }

  private Optional<String> calendarWarning(String job, long nowMs) {
    return scheduleAfterwards(job)
        .filter(schedule -> !schedule.calendar().isNone())
        .flatMap(schedule -> new ScheduleTimes(schedule).calendarWarning(nowMs))
        .map(warning -> job + ": " + warning);
  }

  /** Throws if a namespace's policy forbids a task of the given jobs. */
  JobPlan allowedBy(AuthState auth, DefaultEngines engines) {
    wanted.values().forEach(job -> PolicyRules.require(auth, engines, job.spec()));
    return this;
  }

  /** Warns if moving a job file into a namespace leaves the job registered under both names. */
  private void warnOfMove(JobDefinition job) {
    String name = job.spec().name();
    String before = FullName.name(name);
    if (before.equals(name) || !Roles.sees(caller, before) || now.get(name).isPresent()) {
      return;
    }
    now.get(before)
        .filter(old -> old.latest().directory().equals(job.directory()))
        .ifPresent(
            old ->
                answer.addWarnings(
                    "%1$s is new, and %2$s from the same directory is still registered; if it has moved: signalbox job delete default/%2$s"
                        .formatted(name, before)));
  }

  static JobPlan without(Caller caller, RegisteredJob job, JobRegistry now) {
    if (FileWatchers.isWatcher(job)) {
      throw FileWatchers.generated(job.name());
    }
    JobPlan plan = new JobPlan(caller, now, GitSource.NONE);
    plan.delete(job);
    return plan;
  }

  List<JobChange> changes() {
    return changes;
  }

  /** The job that the only document defines, if it is new or has changed. */
  Optional<JobSpec> onlyChangedJob() {
    return wanted.values().stream()
        .map(JobDefinition::spec)
        .filter(job -> FileWatcher.ownerOf(job.name(), () -> job).isEmpty())
        .findFirst();
  }

  ApplyJobsResponse answer() {
    return answer.build();
  }

  /** Rejects missing or cyclic dependencies between jobs, as the state machine would. */
  void rejectInvalidDependencies() {
    List<RegisteredJob> changed = new ArrayList<>();
    List<String> gone = new ArrayList<>();
    for (JobChange change : changes) {
      JobDefinition definition = change.definition();
      if (definition == null) {
        gone.add(change.job());
      } else {
        changed.add(now.changed(definition, "", 0));
      }
    }
    now.with(changed, gone)
        .problem(new StoredTexts(), job -> Roles.shown(caller, job))
        .ifPresent(JobPlan::reject);
  }

  /** Rejects a job that passes invalid parameters to other jobs, because its runs would fail. */
  private void rejectWrongParams(JobSpec job) {
    int tasks = 0;
    for (TaskSpec task : job.allTasks()) {
      if (task.action() instanceof Action.JobCall call && !task.callsInlineJob()) {
        Optional<JobSpec> other = afterwards(call.name());
        tasks += other.map(spec -> spec.tasks().size()).orElse(0);
        if (tasks > Bounds.TASKS_MAX) {
          // The job already exceeds a run's task limit, so skip the remaining slow checks.
          return;
        }
        other
            .flatMap(
                spec ->
                    JobParameters.problem(
                        spec, call, isScheduled(job.name()) && isScheduled(call.name())))
            .map(why -> task.name() + " of " + job.name() + " runs " + call.name() + ": " + why)
            .ifPresent(JobPlan::reject);
      }
    }
  }

  private Optional<JobSpec> afterwards(String job) {
    JobDefinition changed = wanted.get(job);
    return changed == null ? now.get(job).map(RegisteredJob::spec) : Optional.of(changed.spec());
  }

  private Optional<Schedule> scheduleAfterwards(String job) {
    return Optional.ofNullable(wanted.get(job))
        .map(JobDefinition::schedule)
        .or(() -> now.get(job).map(RegisteredJob::schedule));
  }

  private boolean isScheduled(String job) {
    return scheduleAfterwards(job).filter(schedule -> !schedule.isNone()).isPresent();
  }

  private List<String> eventVariables(String job) {
    JobDefinition changed = wanted.get(job);
    return changed == null ? List.of() : changed.schedule().on().variables();
  }

  private static void reject(String problem) {
    throw ApiErrors.rejected(new Decision.Rejected(Decision.Reason.JOB_ORDER, problem));
  }

  /** Whether an identical document is already registered, so that parsing can be skipped. */
  private boolean isUnchanged(JobDocument document, Submitter from) {
    return now.get(name(document))
        .filter(job -> Roles.sees(caller, job.name()) && isOwn(job))
        // Parse again if the job's calendar file was not sent, so that the error is reported.
        .filter(job -> job.schedule().calendar().isNone() || document.getAssetsCount() > 0)
        .filter(job -> job.latest().text().equals(document.getText()))
        .filter(job -> job.latest().directory().equals(document.getDirectory()))
        .filter(job -> Documents.hasAssets(job.latest(), document))
        .filter(job -> !Documents.lacksTables(job.spec(), from))
        .isPresent();
  }

  /** A parsed document. {@code changed} is null if it is unchanged or invalid. */
  private record Reading(
      String job, @Nullable JobDefinition changed, @Nullable ServiceException problem) {}

  private void read(List<JobDocument> documents, Submitter from) {
    List<ServiceException> problems = new ArrayList<>();
    for (int i = 0;
        i < documents.size() && problems.size() < PROBLEMS_SHOWN;
        i += PARSE_BATCH_SIZE) {
      // Parse in parallel, because YAML parsing takes most of a large plan's time.
      List<JobDocument> some =
          documents.subList(i, Math.min(documents.size(), i + PARSE_BATCH_SIZE));
      some.parallelStream().map(document -> reading(document, from)).toList().stream()
          .flatMap(reading -> take(reading).stream())
          .forEach(problems::add);
    }
    if (!problems.isEmpty()) {
      throw ApiErrors.badDocuments(problems.subList(0, Math.min(problems.size(), PROBLEMS_SHOWN)));
    }
  }

  private static String name(JobDocument document) {
    return FullName.in(FullName.DEFAULT, document.getName());
  }

  private Reading reading(JobDocument document, Submitter from) {
    if (document.getWorker().isEmpty() && isUnchanged(document, from)) {
      return new Reading(name(document), null, null);
    }
    try {
      JobDefinition definition = Documents.definition(document, from);
      return new Reading(definition.spec().name(), definition, null);
    } catch (ServiceException e) {
      if (e.status() == ErrorCode.Status.FORBIDDEN) {
        throw e;
      }
      return new Reading(name(document), null, e);
    }
  }

  /** Adds a parsed document to the plan, or returns its problem. */
  private Optional<ServiceException> take(Reading reading) {
    if (reading.problem() != null) {
      return Optional.of(reading.problem());
    }
    String name = reading.job();
    JobDefinition changed = reading.changed();
    if (changed == null) {
      unchanged();
    } else {
      wanted.put(name, changed);
      count(new JobChange(name, version(name), changed, source));
      rejectTooMuch();
    }
    return names.add(name) ? Optional.empty() : Optional.of(ApiErrors.sameJob(name));
  }

  /** Counts the encoded size, because shared task settings can make it exceed the document's. */
  private void count(JobChange change) {
    changesBytes += JobCodec.bytes(change);
  }

  private void rejectTooMuch() {
    if (changesBytes > CHANGES_BYTES_MAX) {
      throw JobService.tooLarge(
          "these changes take more than "
              + CHANGES_BYTES_MAX
              + " bytes before they are compressed");
    }
  }

  private int version(String name) {
    return now.get(name).map(job -> job.latest().number()).orElse(0);
  }

  private void unchanged() {
    answer.setUnchanged(answer.getUnchanged() + 1);
  }

  private void change(String name, JobDefinition definition) {
    Optional<RegisteredJob> before = now.get(name);
    if (before.filter(job -> job.is(definition, source)).isPresent()) {
      unchanged();
      return;
    }
    int version = version(name);
    SyncRules.check(definition.spec(), source, now)
        .filter(_ -> answer.getWarningsCount() < PROBLEMS_SHOWN)
        .ifPresent(answer::addWarnings);
    before.ifPresent(job -> warnOfPausedKey(job, definition));
    changes.add(new JobChange(name, version, definition, source));
    Optional<RegisteredJob> continued =
        before.or(() -> now.replacedBy(definition).flatMap(now::get));
    answer.addChanges(
        dev.signalbox.api.v1.JobChange.newBuilder()
            .setJob(name)
            .setAction(before.isPresent() ? "UPDATE" : "CREATE")
            .setVersion(continued.map(job -> job.latest().number()).orElse(0) + 1)
            .setPaused(
                before.isEmpty()
                    && continued
                        .map(RegisteredJob::paused)
                        .orElse(definition.metadata().startsPaused()))
            .setRenamedFrom(now.replacedBy(definition).orElse(""))
            .setDifference(continued.map(job -> differences.of(job, definition)).orElse("")));
  }

  /** Warns that changing a file's "paused" key does not affect an already registered job. */
  private void warnOfPausedKey(RegisteredJob job, JobDefinition next) {
    boolean paused = next.metadata().startsPaused();
    if (paused != job.metadata().startsPaused()
        && paused != job.paused()
        && answer.getWarningsCount() < PROBLEMS_SHOWN) {
      answer.addWarnings(
          "%1$s stays %2$s, because \"paused\" applies only to new jobs; run: signalbox job %3$s %1$s"
              .formatted(job.name(), paused ? "active" : "paused", paused ? "pause" : "resume"));
    }
  }

  private void delete(RegisteredJob job) {
    if (!deleted.add(job.name())) {
      return;
    }
    JobChange gone = new JobChange(job.name(), job.latest().number(), null, source);
    changes.add(gone);
    count(gone);
    new FileWatchers(now).of(job.name()).ifPresent(this::delete);
    answer.addChanges(
        dev.signalbox.api.v1.JobChange.newBuilder()
            .setJob(job.name())
            .setAction("DELETE")
            .setVersion(job.latest().number()));
  }
}
