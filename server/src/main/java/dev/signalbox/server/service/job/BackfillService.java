package dev.signalbox.server.service.job;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.signalbox.api.v1.BackfillRequest;
import dev.signalbox.api.v1.BackfillRun;
import dev.signalbox.api.v1.BackfillServiceGrpc;
import dev.signalbox.api.v1.ControlBackfillRequest;
import dev.signalbox.api.v1.GetBackfillRequest;
import dev.signalbox.api.v1.ListBackfillsRequest;
import dev.signalbox.api.v1.ListBackfillsResponse;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.dataset.FrozenFacts;
import dev.signalbox.core.dataset.TriggerWindows;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.expression.JobParameters;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.reason.Reasons;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.SubmissionCheck;
import dev.signalbox.core.schedule.Backfill;
import dev.signalbox.core.schedule.BackfillDecisions;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.BackfillRange;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.state.Entry;
import dev.signalbox.core.text.Nearest;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.text.Times;
import dev.signalbox.core.validation.TaskSize;
import dev.signalbox.jobfile.schedule.ScheduleTimes;
import dev.signalbox.server.raft.replica.ReplicatedState;
import dev.signalbox.server.raft.replica.RunHistory;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.service.common.ListQueries;
import dev.signalbox.server.service.common.OwnWrites;
import dev.signalbox.server.service.common.Roles;
import dev.signalbox.server.service.common.RunMessages;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Serves backfills, which run a job for past times. Calls may block on other servers. */
public record BackfillService(
    ReplicatedState replica, JobService jobs, RunHistory history, Duration retention) {
  private static final List<String> ACTIONS =
      Arrays.stream(Backfill.Action.values()).map(Enum::name).toList();

  public void register(OperationTable table) {
    table.blocking(BackfillServiceGrpc.getBeginMethod(), this::begin);
    table.blocking(BackfillServiceGrpc.getGetMethod(), this::get);
    table.blocking(BackfillServiceGrpc.getListMethod(), this::list);
    table.blocking(BackfillServiceGrpc.getControlMethod(), this::control);
  }

  public dev.signalbox.api.v1.Backfill begin(Caller caller, BackfillRequest request) {
    RegisteredJob job = jobs.registered(caller, Role.RUNNER, request.getJob());
    List<Tick> ticks = ticks(job, request);
    BackfillTimes times =
        times(job, request.getNewestFirst() ? ticks.reversed() : ticks, request.getOnlyList());
    var keys = new BackfillKeys(replica.state(), request);
    BackfillOrder order = keys.addTo(job, order(caller, request, times.chosen()));
    checkParams(job, order, ticks.getFirst());
    List<BackfillOrder> more =
        request.getDownstream()
            ? downstream(caller, order, request.getBeforeStart(), keys)
            : List.of();
    authorize(caller, order);
    more.forEach(each -> authorize(caller, each));
    String warning =
        new ScheduleTimes(job.schedule())
            .calendarWarning(ticks.getFirst().timeMs(), ticks.getLast().timeMs())
            .orElse("");
    var outlook =
        new BackfillOutlook(caller, replica, history)
            .of(job, order, more).toBuilder()
                .addAllStatefulTasks(statefulTasks(job))
                .setCalendarWarning(warning)
                .setRetentionWarning(
                    times.retentionWarning(System.currentTimeMillis() - retention.toMillis()))
                .build();
    if (request.getDryRun()) {
      return BackfillKeys.addTo(times.preview(), order)
          .mergeFrom(outlook)
          .addAllDownstream(more.stream().map(each -> preview(caller, each)).toList())
          .build();
    }
    if (order.ticks().isEmpty()) {
      return withoutTimes(caller, job, order, outlook.getRetentionWarning());
    }
    requireAllCanStart(order, more);
    // Upstream jobs start first. A failure midway is safe: downstream backfills wait for them.
    dev.signalbox.api.v1.Backfill.Builder begun = begin(caller, order, request).toBuilder();
    more.forEach(each -> begun.addDownstream(begin(caller, each, request)));
    return begun.mergeFrom(outlook).build();
  }

  /** This may be a resent request whose first call already started all the times. */
  private dev.signalbox.api.v1.Backfill withoutTimes(
      Caller caller, RegisteredJob job, BackfillOrder order, String warning) {
    var none = dev.signalbox.api.v1.Backfill.newBuilder().setJob(job.name());
    return replica
        .backfills()
        .ofRequest(order.requestId())
        .map(earlier -> whole(caller, earlier))
        .orElseGet(() -> none.setRetentionWarning(warning).build());
  }

  private BackfillTimes times(RegisteredJob job, List<Tick> ticks, List<String> only) {
    return new BackfillTimes(
        job, ticks, only, history, replica.read(state -> FrozenFacts.of(state, () -> {})));
  }

  private void requireAllCanStart(BackfillOrder first, List<BackfillOrder> downstream) {
    if (downstream.isEmpty()) {
      return;
    }
    if (!replica.barrier().await()) {
      throw ApiErrors.noLeader();
    }
    List<BackfillOrder> all = Stream.concat(Stream.of(first), downstream.stream()).toList();
    Optional<Decision.Rejected> rejection = BackfillDecisions.rejection(replica.state(), all);
    if (rejection.isPresent()) {
      throw ApiErrors.rejected(rejection.get());
    }
  }

  private List<String> statefulTasks(RegisteredJob job) {
    return job.spec().allTasks().stream()
        .filter(_ -> job.rules().limit(replica.levels().active()).has(Feature.RECOVERY))
        .filter(_ -> !replica.state().scheduleRules().sharesState(job.spec()))
        .filter(task -> !task.get(TaskOption.STATE).isEmpty())
        .map(TaskSpec::name)
        .toList();
  }

  private void authorize(Caller caller, BackfillOrder order) {
    JobSpec job = jobs.registered(caller, Role.RUNNER, order.job()).spec();
    if (!order.queue().isEmpty() && !order.queue().equals(job.queue())) {
      Roles.requireQueue(caller, Role.RUNNER, order.queue());
    }
    Roles.requireNestedJobs(caller, Role.RUNNER, job, replica.jobs()::nestedJobs);
  }

  private dev.signalbox.api.v1.Backfill preview(Caller caller, BackfillOrder order) {
    RegisteredJob job = jobs.registered(caller, Role.RUNNER, order.job());
    List<Tick> ticks = order.ticks().stream().distinct().toList();
    return BackfillKeys.addTo(times(job, ticks, List.of()).preview(), order).build();
  }

  private static void checkParams(RegisteredJob job, BackfillOrder order, Tick any) {
    if (order.params().isEmpty()) {
      return;
    }
    if (ValueNames.OF_SCHEDULE.stream().anyMatch(order.params()::containsKey)) {
      reject("the backfill sets tick and the window of each run, so they cannot be parameters");
    }
    Submission run =
        Submission.of(job.spec())
            .withParams(
                job.keys().addTo(order.paramsFor(any), order.keys().isEmpty() ? "" : order.key(0)));
    JobParameters.problem(run.spec(), run.params()).ifPresent(BackfillService::reject);
    ApiErrors.rejectIfAny(SubmissionCheck.check(run));
    if (TaskSize.ofTexts(order.params().values()) > Bounds.VALUE_BYTES_MAX) {
      reject("the parameters of a backfill can have at most 64 KiB together");
    }
  }

  private dev.signalbox.api.v1.Backfill begin(
      Caller caller, BackfillOrder order, BackfillRequest request) {
    boolean triggers = request.getDownstream() && replica.levels().active().has(Feature.DATASETS);
    return done(
        caller,
        new ScheduleCommand.BeginBackfill(triggers ? order.withTriggers() : order),
        () ->
            replica.backfills().ofRequest(order.requestId()).orElseThrow(ApiErrors::notAppliedYet));
  }

  private List<BackfillOrder> downstream(
      Caller caller, BackfillOrder first, boolean beforeStart, BackfillKeys keys) {
    List<BackfillOrder> orders = new ArrayList<>();
    Downstream.of(
            first.with(first.ticks().stream().distinct().toList(), List.of()),
            replica,
            System.currentTimeMillis(),
            beforeStart,
            job -> Roles.has(caller, Role.RUNNER, job))
        .forEach(
            (job, ticks) -> {
              if (ticks.size() > BackfillOrder.TICKS_MAX) {
                reject(
                    job
                        + " would need too many downstream runs; split the backfill into smaller ranges");
              }
              // Each job gets its own request id, which is the same if the call is repeated.
              String id =
                  UUID.nameUUIDFromBytes((first.requestId() + " " + job).getBytes(UTF_8))
                      .toString();
              RegisteredJob registered = jobs.registered(caller, Role.RUNNER, job);
              JobSpec spec = registered.spec();
              Map<String, String> params = new TreeMap<>(first.params());
              params.keySet().retainAll(spec.params().keySet());
              orders.add(
                  keys.addToDownstream(
                      registered,
                      new BackfillOrder(
                          id,
                          job,
                          first.queue(),
                          first.atMost(),
                          first.continuesOnFailure(),
                          ticks,
                          first.startedBy(),
                          params)));
              checkParams(registered, orders.getLast(), ticks.getFirst());
            });
    return orders;
  }

  private static BackfillOrder order(Caller caller, BackfillRequest request, List<Tick> ticks) {
    int atMost = ListQueries.count("atMost:", request.getAtMost(), 1, BackfillOrder.AT_MOST_MAX);
    if (!request.getQueue().isEmpty() && !FullName.is(request.getQueue())) {
      throw ApiErrors.badRequest(
          "queue " + Quoting.quote(request.getQueue()) + " is not a valid name");
    }
    if (request.getRequestId().length() > Bounds.NAME_CHARS_MAX) {
      throw ApiErrors.badRequest(
          "requestId has more than " + Bounds.NAME_CHARS_MAX + " characters");
    }
    String startedBy = Roles.author(caller, "");
    var order =
        new BackfillOrder(
            requestId(request, startedBy),
            request.getJob(),
            request.getQueue(),
            atMost,
            request.getGoOn(),
            ticks,
            startedBy,
            request.getParamsMap());
    return request.getIgnoreInputs() ? order.ignoringInputs() : order;
  }

  /** Scopes an authenticated caller's request id to the job's namespace. */
  private static String requestId(BackfillRequest request, String startedBy) {
    if (request.getRequestId().isEmpty()) {
      return UUID.randomUUID().toString();
    }
    String scoped = FullName.namespace(request.getJob()) + "\0" + request.getRequestId();
    return startedBy.isEmpty()
        ? request.getRequestId()
        : HexFormat.of().formatHex(Hashes.sha256().digest(scoped.getBytes(UTF_8)));
  }

  private List<Tick> ticks(RegisteredJob job, BackfillRequest request) {
    Schedule past = job.schedule().withPast();
    Schedule schedule = request.getBeforeStart() ? past.withoutStart() : past;
    boolean triggered = TriggerWindows.applyTo(schedule);
    if (triggered && !replica.levels().active().has(Feature.READINESS)) {
      throw ApiErrors.rejected(Entry.rejection(replica.levels().active(), Feature.READINESS));
    }
    var trigger = new TriggerTimes(replica.state(), job);
    long nowMs = System.currentTimeMillis();
    BackfillRange range =
        range(triggered ? trigger.zone() : ZoneId.of(schedule.timezone()), request, nowMs);
    range.problem(schedule, nowMs).ifPresent(BackfillService::reject);
    List<Tick> ticks =
        triggered
            ? trigger.between(range)
            : new ScheduleTimes(schedule)
                .between(range.fromMs(), range.toMs(), BackfillOrder.TICKS_MAX + 1);
    if (ticks.size() > BackfillOrder.TICKS_MAX) {
      reject(
          "the schedule has more than "
              + BackfillOrder.TICKS_MAX
              + " scheduled times in that range; split it into smaller ranges");
    }
    if (ticks.isEmpty()) {
      reject(
          triggered
              ? "the job's datasets have no window in that range"
              : "the schedule, " + schedule + ", has no scheduled time in that range");
    }
    return ticks;
  }

  private static BackfillRange range(ZoneId zone, BackfillRequest request, long nowMs) {
    OptionalLong from = Times.parse(request.getFrom(), zone);
    OptionalLong to =
        request.getTo().isEmpty() ? OptionalLong.of(nowMs) : Times.parseLast(request.getTo(), zone);
    if (from.isEmpty() || to.isEmpty()) {
      String wrong = from.isEmpty() ? request.getFrom() : request.getTo();
      reject(
          Quoting.quote(wrong)
              + " is not a time; write a day such as 2026-01-31, or 2026-01-31T12:00:00Z");
    }
    // A range that ends today is cut off at the current time.
    boolean today =
        Times.isDay(request.getTo())
            && Times.parse(request.getTo(), zone).orElse(Long.MAX_VALUE) <= nowMs;
    long toMs = today ? Math.min(to.getAsLong(), nowMs) : to.getAsLong();
    return new BackfillRange(from.getAsLong(), toMs);
  }

  private static void reject(String why) {
    throw new ServiceException(ErrorCode.BACKFILL_INVALID, why);
  }

  public dev.signalbox.api.v1.Backfill control(Caller caller, ControlBackfillRequest request) {
    Backfill backfill = find(caller, request.getBackfill());
    Roles.require(caller, Role.RUNNER, backfill.job());
    if (!ACTIONS.contains(request.getAction())) {
      throw ApiErrors.badRequest(
          "action "
              + Quoting.quote(request.getAction())
              + " is not one of "
              + String.join(", ", ACTIONS)
              + "."
              + Nearest.hint(request.getAction(), ACTIONS));
    }
    var action = Backfill.Action.valueOf(request.getAction());
    return done(
        caller,
        new ScheduleCommand.ControlBackfill(backfill.number(), action),
        () -> replica.backfills().get(backfill.number()).orElse(backfill));
  }

  private dev.signalbox.api.v1.Backfill done(
      Caller caller, Command command, Supplier<Backfill> then) {
    OwnWrites.propose(jobs.proposals(), command);
    OwnWrites.await(replica);
    return whole(caller, then.get());
  }

  public dev.signalbox.api.v1.Backfill get(Caller caller, GetBackfillRequest request) {
    return whole(caller, find(caller, request.getBackfill()));
  }

  private Backfill find(Caller caller, String id) {
    Backfill found =
        Backfill.parse(id)
            .flatMap(number -> replica.backfills().get(number))
            .orElseThrow(() -> ApiErrors.noSuchBackfill(id));
    if (!Roles.sees(caller, found.job())) {
      throw ApiErrors.noSuchBackfill(id).asDenial();
    }
    return found;
  }

  public ListBackfillsResponse list(Caller caller, ListBackfillsRequest request) {
    Predicate<String> listed =
        Roles.listed(caller, ListQueries.namespace(request.getNamespace()))
            .and(Roles.listed(caller, request.getJob()));
    ListBackfillsResponse.Builder answer = ListBackfillsResponse.newBuilder();
    replica.backfills().all().stream()
        .filter(b -> listed.test(b.job()))
        .forEach(backfill -> answer.addBackfills(0, brief(backfill)));
    return answer.build();
  }

  private dev.signalbox.api.v1.Backfill whole(Caller caller, Backfill backfill) {
    return brief(backfill)
        .setWaitsFor(
            replica
                .read(
                    state ->
                        state
                            .backfills()
                            .get(backfill.number())
                            .flatMap(now -> Reasons.of(state, now, job -> Roles.sees(caller, job))))
                .orElse(""))
        .addAllWaiting(
            IntStream.range(backfill.begun(), backfill.order().ticks().size())
                .mapToObj(i -> message(backfill.order().ticks().get(i), backfill.order().key(i)))
                .toList())
        .build();
  }

  private static dev.signalbox.api.v1.Backfill.Builder brief(Backfill backfill) {
    dev.signalbox.api.v1.Backfill.Builder message =
        dev.signalbox.api.v1.Backfill.newBuilder()
            .setId(backfill.id())
            .setJob(backfill.job())
            .setStartedBy(backfill.order().startedBy())
            .setState(backfill.phase().name())
            .setMessage(backfill.message())
            .setRuns(backfill.count())
            .setBegun(backfill.begun())
            .setFailures(backfill.failures())
            .setCreateTime(RunMessages.time(backfill.beganMs()));
    backfill.live().forEach(ran -> message.addRunning(message(ran)));
    backfill.failed().forEach(ran -> message.addFailed(message(ran)));
    if (backfill.endedMs() > 0) {
      message.setEndTime(RunMessages.time(backfill.endedMs()));
    }
    return message;
  }

  private static BackfillRun message(Backfill.Ran ran) {
    return BackfillRun.newBuilder()
        .setRun(new RunId(ran.run()).toString())
        .setTick(message(ran.tick(), ran.key()))
        .build();
  }

  static dev.signalbox.api.v1.Tick message(Tick tick) {
    return message(tick, "");
  }

  static dev.signalbox.api.v1.Tick message(Tick tick, String key) {
    return dev.signalbox.api.v1.Tick.newBuilder()
        .setKey(key)
        .setTime(RunMessages.time(tick.timeMs()))
        .setWindowStart(RunMessages.time(tick.fromMs()))
        .setWindowEnd(RunMessages.time(tick.toMs()))
        .build();
  }
}
