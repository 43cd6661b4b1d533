package dev.signalbox.server.service.dataset;

import dev.signalbox.api.v1.DatasetServiceGrpc;
import dev.signalbox.api.v1.DismissRequest;
import dev.signalbox.api.v1.DismissResponse;
import dev.signalbox.api.v1.RepairRequest;
import dev.signalbox.api.v1.RepairResponse;
import dev.signalbox.api.v1.RepairRun;
import dev.signalbox.api.v1.RepairStep;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.dataset.ChangeDatasets;
import dev.signalbox.core.dataset.DatasetRequest;
import dev.signalbox.core.dataset.Hold;
import dev.signalbox.core.dataset.Lineage;
import dev.signalbox.core.dataset.query.RepairPlan;
import dev.signalbox.core.dataset.query.UnseenChanges;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.note.ChangeNote;
import dev.signalbox.core.note.RunNote;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.schedule.Backfill;
import dev.signalbox.core.schedule.BackfillDecisions;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.state.Entry;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.text.Times;
import dev.signalbox.jobfile.schedule.ScheduleTimes;
import dev.signalbox.server.raft.replica.Proposals;
import dev.signalbox.server.raft.replica.ReplicatedState;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.Presence;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.service.common.ListQueries;
import dev.signalbox.server.service.common.OwnWrites;
import dev.signalbox.server.service.common.Roles;
import dev.signalbox.server.service.common.RunFinder;
import dev.signalbox.server.service.common.RunReference;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/** Repairs failed, missing and outdated data with backfills, or accepts a run as it is. */
public record RepairService(RunFinder runs, Proposals proposals, QueryPool queries) {
  private static final int LISTED_RUNS_MAX = 100;
  private static final int NOTES_MAX = 10;

  public void register(OperationTable table) {
    table.nonBlocking(
        DatasetServiceGrpc.getRepairMethod(),
        (call, request) -> call.offload(() -> repair(call.caller(), call.client(), request)));
    table.blocking(DatasetServiceGrpc.getDismissMethod(), this::dismiss);
  }

  private void requireLevel() {
    FeatureLevel level = runs.replica().levels().active();
    if (!level.has(Feature.DATASET_FACTS)) {
      throw ApiErrors.rejected(Entry.rejection(level, Feature.DATASET_FACTS));
    }
  }

  private RepairResponse repair(Caller caller, Presence client, RepairRequest request) {
    RepairPlan.Scope scope = queries.run(caller, client, messages -> scope(messages, request));
    requireLevel();
    int atMost = ListQueries.count("atMost:", request.getAtMost(), 1, BackfillOrder.AT_MOST_MAX);
    ReplicatedState replica = runs.replica();
    if (!replica.barrier().await()) {
      throw ApiErrors.noLeader();
    }
    RepairPlan plan =
        queries.run(
            caller,
            client,
            messages -> new RepairPlan(messages.facts(), scope, ScheduleTimes::past));
    List<String> unseen = queries.run(caller, client, messages -> unseen(messages, scope));
    String id =
        request.getRequestId().isEmpty() ? UUID.randomUUID().toString() : request.getRequestId();
    String author = Roles.author(caller, "");
    List<BackfillOrder> orders =
        plan
            .orders(
                job ->
                    new BackfillOrder(
                        requestId(author, id, job),
                        job,
                        "",
                        atMost,
                        true,
                        List.of(),
                        author,
                        Map.of()))
            .stream()
            .filter(order -> mayRun(caller, order.job()))
            .toList();
    if (!request.getDryRun()) {
      begin(orders);
    }
    return response(caller, plan, author, id).addAllUnseen(unseen).build();
  }

  private static List<String> unseen(DatasetMessages messages, RepairPlan.Scope scope) {
    return new UnseenChanges(messages.facts(), scope)
        .sentences(name -> Roles.sees(messages.caller(), name));
  }

  private RepairResponse.Builder response(
      Caller caller, RepairPlan plan, String author, String id) {
    ReplicatedState replica = runs.replica();
    RepairResponse.Builder response = RepairResponse.newBuilder();
    // A repeated request finds nothing left to start, but returns the first one's backfills.
    Stream<String> begun =
        replica.backfills().live().stream()
            .filter(each -> each.order().requestId().equals(requestId(author, id, each.job())))
            .map(Backfill::job);
    Stream.of(
            plan.runs().keySet().stream(),
            plan.ownFailures().keySet().stream(),
            plan.notes().keySet().stream(),
            begun)
        .flatMap(jobs -> jobs)
        .distinct()
        .filter(job -> Roles.sees(caller, job))
        .forEach(
            job ->
                response.addSteps(
                    step(caller, plan, job)
                        .setBackfill(
                            replica
                                .backfills()
                                .ofRequest(requestId(author, id, job))
                                .map(Backfill::id)
                                .orElse(""))));
    return response;
  }

  private void begin(List<BackfillOrder> orders) {
    ReplicatedState replica = runs.replica();
    Optional<Decision.Rejected> rejection = BackfillDecisions.rejection(replica.state(), orders);
    if (rejection.isPresent()) {
      throw ApiErrors.rejected(rejection.get());
    }
    // Upstream jobs begin first, so that the others wait for them.
    orders.forEach(order -> OwnWrites.propose(proposals, new ScheduleCommand.BeginBackfill(order)));
    OwnWrites.await(replica);
  }

  private static String requestId(String author, String id, String job) {
    return UUID.nameUUIDFromBytes(
            String.join("\0", author, id, job).getBytes(StandardCharsets.UTF_8))
        .toString();
  }

  private boolean mayRun(Caller caller, String job) {
    Set<String> all = new TreeSet<>(List.of(job));
    for (Deque<String> open = new ArrayDeque<>(all); !open.isEmpty(); ) {
      runs.replica().jobs().nestedJobs(open.remove()).stream().filter(all::add).forEach(open::add);
    }
    return all.stream().allMatch(each -> Roles.has(caller, Role.RUNNER, each));
  }

  private RepairStep.Builder step(Caller caller, RepairPlan plan, String job) {
    List<RepairPlan.Item> items = plan.runs().getOrDefault(job, List.of());
    RepairStep.Builder step = RepairStep.newBuilder().setJob(job);
    if (!mayRun(caller, job)) {
      return step.addNotes("needs a repair by someone who may run it: signalbox repair " + job);
    }
    for (RepairPlan.Item item : items.stream().limit(LISTED_RUNS_MAX).toList()) {
      RepairRun.Builder run =
          step.addRunsBuilder().setKey(item.key()).setReason(item.reason().name());
      Optional.ofNullable(item.window())
          .ifPresent(window -> run.setWindowStart(window.start()).setWindowEnd(window.end()));
    }
    return step.setRunCount(items.size()).addAllNotes(notes(plan, job));
  }

  private List<String> notes(RepairPlan plan, String job) {
    Set<Long> failures = plan.ownFailures().getOrDefault(job, Set.of());
    Set<String> others = plan.notes().getOrDefault(job, Set.of());
    List<String> notes = new ArrayList<>();
    failures.stream().limit(NOTES_MAX).map(RunId::new).map(this::adviceFor).forEach(notes::add);
    others.stream().limit(NOTES_MAX).forEach(notes::add);
    int omitted = failures.size() + others.size() - notes.size();
    if (omitted > 0) {
      notes.add("has " + omitted + " more notes, which a later repair will show");
    }
    return notes;
  }

  private String adviceFor(RunId failed) {
    return (runs.history().find(failed).isPresent()
            ? "has failed with its own parameters; run: signalbox retry %1$s --failed, or: signalbox dismiss %1$s"
            : "has failed with its own parameters in %1$s, which has expired; repeat its work if needed, then run: signalbox dismiss %1$s")
        .formatted(failed);
  }

  private RepairPlan.Scope scope(DatasetMessages messages, RepairRequest request) {
    Caller caller = messages.caller();
    String name = DatasetService.allowed(caller, Role.RUNNER, request.getName());
    if (!List.of("", "job", "dataset").contains(request.getKind())) {
      throw ApiErrors.badRequest("kind must be job or dataset");
    }
    Lineage lineage = messages.lineage();
    boolean isJob = !request.getKind().equals("dataset") && lineage.jobs().get(name).isPresent();
    boolean isDataset = !request.getKind().equals("job") && messages.exists(name);
    if (!isJob && !isDataset) {
      throw request.getKind().equals("job")
          ? ApiErrors.noSuchJob(name, "")
          : messages.notFound(request.getKind().isEmpty() ? "job or dataset" : "dataset", name);
    }
    Set<String> jobs = new LinkedHashSet<>(isJob ? List.of(name) : List.of());
    if (isDataset) {
      jobs.addAll(lineage.producersOf(name));
      jobs.addAll(lineage.consumersOf(name));
    }
    ZoneId zone =
        Stream.concat(
                jobs.stream(),
                lineage.upstreamOf(isJob ? lineage.inputsOf(name) : List.of(name), "").stream())
            .flatMap(job -> lineage.jobs().get(job).stream())
            .filter(job -> !job.schedule().isNone())
            .findFirst()
            .map(job -> ZoneId.of(job.schedule().timezone()))
            .orElse(ZoneOffset.UTC);
    long fromMs =
        request.getFrom().isEmpty()
            ? 0
            : time(request.getFrom(), Times.parse(request.getFrom(), zone));
    long toMs =
        request.getTo().isEmpty()
            ? Long.MAX_VALUE
            : time(request.getTo(), Times.parseLast(request.getTo(), zone))
                + (Times.isDay(request.getTo()) ? 1 : 0);
    if (fromMs >= toMs) {
      throw new ServiceException(ErrorCode.BACKFILL_INVALID, "the range ends before it starts");
    }
    if (!request.getKey().isEmpty()) {
      messages.requireKey(request.getKey(), isJob ? lineage.inputsOf(name) : List.of(name), jobs);
    }
    return new RepairPlan.Scope(
        jobs, fromMs, toMs, request.getKey(), excluded(caller, request, name));
  }

  /** A name without a namespace is in that of the repaired job or dataset. */
  private Set<String> excluded(Caller caller, RepairRequest request, String name) {
    Set<String> jobs = new TreeSet<>();
    for (String given : request.getExcludeList()) {
      String job = FullName.in(FullName.namespace(name), given);
      if (!Roles.sees(caller, job) || runs.replica().jobs().get(job).isEmpty()) {
        throw ApiErrors.noSuchJob(job, "");
      }
      jobs.add(job);
    }
    return jobs;
  }

  private static long time(String text, OptionalLong parsed) {
    return parsed.orElseThrow(
        () ->
            new ServiceException(
                ErrorCode.BACKFILL_INVALID,
                Quoting.quote(text)
                    + " is not a time; write a day such as 2026-01-31, or 2026-01-31T12:00:00Z"));
  }

  /** The failed writes outlive their run's retention, and say what the run was for. */
  private void dismissExpired(Caller caller, List<Hold> failures) {
    Hold first = failures.getFirst();
    Roles.require(caller, Role.RUNNER, first.job());
    requireLevel();
    Optional<RegisteredJob> job = runs.replica().jobs().get(first.job());
    OwnWrites.propose(
        proposals,
        new ChangeDatasets(
            new DatasetRequest.Dismiss(
                first.run(),
                job.map(RegisteredJob::name).orElse(""),
                job.filter(each -> !each.keys().isNone()).isPresent() ? first.key() : "",
                first.window())));
  }

  private DismissResponse dismiss(Caller caller, DismissRequest request) {
    RunReference reference = runs.reference(caller, request.getRun());
    List<Hold> failures =
        runs.find(caller, reference).isPresent()
            ? List.of()
            : runs.failures(caller, reference.run());
    if (!failures.isEmpty()) {
      dismissExpired(caller, failures);
      return DismissResponse.getDefaultInstance();
    }
    Run run = runs.found(caller, Role.RUNNER, request.getRun());
    requireLevel();
    if (!run.state().terminal()) {
      throw ApiErrors.badRequest(
          "run " + run.id() + " has not ended; wait for it, or cancel it first");
    }
    String text =
        request.getReason().isBlank() ? "Dismissed." : "Dismissed: " + request.getReason();
    if (Bounds.bytes(text) > RunNote.TEXT_BYTES_MAX) {
      throw ApiErrors.badRequest(
          "the reason must be shorter than " + RunNote.TEXT_BYTES_MAX + " bytes");
    }
    String author = Roles.author(caller, request.getAuthor());
    OwnWrites.propose(
        proposals,
        new ChangeNote(
            new RunNote(
                run.id(),
                run.spec().name(),
                run.createdMs(),
                RunNote.DISMISSED,
                author,
                System.currentTimeMillis(),
                text)));
    String job =
        run.submission().origin().version() > 0
            ? runs.replica().jobs().currentName(run.spec().name())
            : "";
    DataWindow window = DataWindow.ofRun(run.submission().effectiveParams()).orElse(null);
    OwnWrites.propose(
        proposals,
        new ChangeDatasets(
            new DatasetRequest.Dismiss(
                run.id().value(), job, RunMetadata.of(run).inputs().key(), window)));
    return DismissResponse.getDefaultInstance();
  }
}
