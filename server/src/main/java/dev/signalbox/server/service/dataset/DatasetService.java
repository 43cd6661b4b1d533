package dev.signalbox.server.service.dataset;

import dev.signalbox.api.v1.DatasetInfo;
import dev.signalbox.api.v1.DatasetServiceGrpc;
import dev.signalbox.api.v1.DeleteDatasetResponse;
import dev.signalbox.api.v1.GetDatasetRequest;
import dev.signalbox.api.v1.ListDatasetsRequest;
import dev.signalbox.api.v1.ListDatasetsResponse;
import dev.signalbox.api.v1.ReleaseWaitsRequest;
import dev.signalbox.api.v1.ReleaseWaitsResponse;
import dev.signalbox.api.v1.TriggerRequest;
import dev.signalbox.api.v1.TriggerStatus;
import dev.signalbox.api.v1.UpdateDatasetRequest;
import dev.signalbox.api.v1.UpdateDatasetResponse;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.dataset.ChangeDatasets;
import dev.signalbox.core.dataset.Completeness;
import dev.signalbox.core.dataset.DatasetRequest;
import dev.signalbox.core.dataset.Freshness;
import dev.signalbox.core.dataset.Inbox;
import dev.signalbox.core.dataset.query.LongUpdates;
import dev.signalbox.core.dataset.query.TriggerReasons;
import dev.signalbox.core.dataset.query.UnstartedKeys;
import dev.signalbox.core.dataset.trigger.BlockedWaits;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.registry.DatasetEdge;
import dev.signalbox.core.registry.DatasetGraph;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.RunKeys;
import dev.signalbox.core.report.Announcement;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.state.State;
import dev.signalbox.server.raft.replica.Proposals;
import dev.signalbox.server.raft.replica.ReadBarrier;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.service.common.ListQueries;
import dev.signalbox.server.service.common.OwnWrites;
import dev.signalbox.server.service.common.Roles;
import dev.signalbox.server.service.common.RunFinder;
import dev.signalbox.server.service.common.TaskValues;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Reads and updates datasets, and explains the triggers of jobs. */
public record DatasetService(RunFinder runs, Proposals proposals, QueryPool queries) {

  /** A page with the largest fields stays below the 4 MiB that clients accept. */
  private static final int PAGE_MAX = 500;

  private static final int RELEASED_MAX = 100;

  public void register(OperationTable table) {
    queries.register(table, DatasetServiceGrpc.getListMethod(), this::list);
    queries.register(table, DatasetServiceGrpc.getGetMethod(), this::get);
    table.blocking(DatasetServiceGrpc.getUpdateMethod(), this::update);
    table.blocking(DatasetServiceGrpc.getDeleteMethod(), this::delete);
    table.blocking(DatasetServiceGrpc.getGetTriggerMethod(), this::trigger);
    table.blocking(DatasetServiceGrpc.getReleaseWaitsMethod(), this::release);
    table.blocking(DatasetServiceGrpc.getDiscardUpdatesMethod(), this::discard);
  }

  private ListDatasetsResponse list(DatasetMessages messages, ListDatasetsRequest request) {
    Caller caller = messages.caller();
    int size = Math.min(PAGE_MAX, ListQueries.pageSize(request.getPageSize(), PAGE_MAX));
    String search = request.getSearch().toLowerCase(Locale.ROOT);
    List<String> names =
        messages
            .namesAfter(request.getPageToken())
            .filter(Roles.listed(caller, ListQueries.namespace(request.getNamespace())))
            .filter(name -> name.toLowerCase(Locale.ROOT).contains(search))
            .filter(name -> !request.getStale() || messages.limits(name).anyMatch(Freshness::stale))
            .limit(size + 1L)
            .toList();
    return ListDatasetsResponse.newBuilder()
        .addAllDatasets(names.stream().limit(size).map(name -> messages.info(name, false)).toList())
        .setNextPageToken(names.size() > size ? names.get(size - 1) : "")
        .build();
  }

  private DatasetInfo get(DatasetMessages messages, GetDatasetRequest request) {
    String name = existing(messages, Role.VIEWER, request.getDataset());
    String key = request.getKey();
    if (!key.isEmpty()) {
      messages.requireKey(key, List.of(name), messages.lineage().producersOf(name));
    }
    DatasetInfo whole = messages.info(name, true);
    DatasetInfo.Builder info =
        whole.toBuilder()
            .clearUpdates()
            .addAllUpdates(
                whole.getUpdatesList().stream()
                    .filter(
                        each ->
                            key.isEmpty() || each.getKey().isEmpty() || each.getKey().equals(key))
                    .toList());
    new DatasetDetails(messages.caller(), messages.facts()).addTo(info, key);
    return info.build();
  }

  private DeleteDatasetResponse delete(Caller caller, GetDatasetRequest request) {
    if (!request.getKey().isEmpty()) {
      throw ApiErrors.badRequest("a dataset is deleted with all its keys; omit the key");
    }
    DatasetMessages messages = DatasetMessages.of(caller, runs.replica());
    var _ =
        change(new DatasetRequest.Delete(existing(messages, Role.EDITOR, request.getDataset())));
    return DeleteDatasetResponse.getDefaultInstance();
  }

  private UpdateDatasetResponse update(Caller caller, UpdateDatasetRequest request) {
    String name = allowed(caller, Role.RUNNER, request.getDataset());
    if (Bounds.bytes(request.getRequestId()) > Bounds.REQUEST_ID_BYTES_MAX) {
      throw ApiErrors.badRequest(
          "request_id has more than " + Bounds.REQUEST_ID_BYTES_MAX + " bytes");
    }
    TaskValues.check(request.getFieldsMap(), ErrorCode.DATASET_INVALID);
    if (!request.getKey().isEmpty() && !RunKeys.isKey(request.getKey())) {
      throw new ServiceException(
          ErrorCode.DATASET_INVALID,
          "a key is one line of at most " + RunKeys.CHARS_MAX + " characters");
    }
    Announcement content;
    try {
      content =
          new Announcement(
              name,
              DataWindow.parse(request.getWindowStart(), request.getWindowEnd()).orElse(null),
              request.getFieldsMap());
    } catch (IllegalArgumentException e) {
      throw new ServiceException(ErrorCode.DATASET_INVALID, String.valueOf(e.getMessage()));
    }
    if (request.getEmpty()) {
      return declareEmpty(caller, content, request.getKey());
    }
    List<String> spanned = longUpdate(caller, content);
    Decision decision =
        change(
            new DatasetRequest.Announce(
                content,
                Roles.author(caller, request.getAuthor()),
                request.getRequestId(),
                request.getKey()));
    return UpdateDatasetResponse.newBuilder()
        .setExisting(decision instanceof Decision.Existing)
        .addAllJobs(
            DatasetMessages.of(caller, runs.replica())
                .jobs(name, DatasetEdge.Kind.ON::equals)
                .toList())
        .addAllWarnings(spanned)
        .addAllWarnings(request.getKey().isEmpty() ? unstartedKeys(caller, content) : List.of())
        .build();
  }

  private UpdateDatasetResponse declareEmpty(Caller caller, Announcement content, String key) {
    DataWindow window = content.window();
    if (window == null || !content.fields().isEmpty()) {
      throw new ServiceException(ErrorCode.DATASET_INVALID, "empty needs a window, and no fields");
    }
    DatasetMessages messages = DatasetMessages.of(caller, runs.replica());
    String name = existing(messages, Role.RUNNER, content.dataset());
    Set<String> upstream = messages.lineage().originsOf(List.of(name), "");
    if (messages.datasets().deferred().stream()
        .anyMatch(change -> upstream.contains(DatasetGraph.DATASET + change.update().dataset()))) {
      throw ApiErrors.runAgain("a large update has yet to reach all keys");
    }
    long keys = Completeness.abandoned(messages.facts(), name, key, window).count();
    boolean outside = Completeness.lacksDelivery(messages.facts(), name, key, window);
    var _ = change(new DatasetRequest.DeclareEmpty(name, key, window));
    var response = UpdateDatasetResponse.newBuilder().setEmptyKeys((int) keys);
    if (keys == 0 && !outside) {
      response.addWarnings(
          messages.lineage().producersOf(name).isEmpty()
              ? "nothing has changed, because the window has an update or a run, or the dataset has no such key"
              : "nothing has changed. If the input of its job has no data, declare that dataset empty. If no key has data in this window, give the whole window of the job that waits. If data is not processed yet, run: signalbox repair "
                  + name);
    }
    return response.build();
  }

  private List<String> longUpdate(Caller caller, Announcement update) {
    DataWindow window = update.window();
    return window == null
        ? List.of()
        : new LongUpdates(DatasetMessages.of(caller, runs.replica()).facts())
            .warnings(update.dataset(), window, job -> Roles.sees(caller, job));
  }

  private List<String> unstartedKeys(Caller caller, Announcement update) {
    DataWindow window = update.window();
    if (window == null || !runs.replica().state().datasets().parts().isKeyed(update.dataset())) {
      return List.of();
    }
    OwnWrites.await(runs.replica());
    return new UnstartedKeys(DatasetMessages.of(caller, runs.replica()).facts())
        .warnings(update.dataset(), window, job -> Roles.sees(caller, job));
  }

  private TriggerStatus trigger(Caller caller, TriggerRequest request) {
    RegisteredJob job = job(caller, Role.VIEWER, request.getJob());
    State state = runs.replica().state();
    return TriggerStatus.newBuilder()
        .setCondition(job.schedule().datasets().trigger().toString())
        .setPending(
            state.datasets().waitingInboxes(job.name(), "").mapToLong(Inbox::updateCount).sum())
        .addAllReasons(
            runs.replica()
                .read(
                    locked ->
                        new TriggerReasons(locked, job, name -> Roles.sees(caller, name)).all()))
        .build();
  }

  private TriggerStatus discard(Caller caller, TriggerRequest request) {
    var _ = change(new DatasetRequest.Discard(job(caller, Role.RUNNER, request.getJob()).name()));
    OwnWrites.await(runs.replica());
    return trigger(caller, request);
  }

  private ReleaseWaitsResponse release(Caller caller, ReleaseWaitsRequest request) {
    DataWindow window;
    try {
      window = DataWindow.parse(request.getWindowStart(), request.getWindowEnd()).orElse(null);
    } catch (IllegalArgumentException e) {
      throw new ServiceException(ErrorCode.DATASET_INVALID, String.valueOf(e.getMessage()));
    }
    var release =
        new DatasetRequest.Release(
            job(caller, Role.RUNNER, request.getJob()).name(), window, request.getForce());
    if (!runs.replica().barrier().pass(ReadBarrier.WRITE_TIMEOUT).join()) {
      throw ApiErrors.noLeader();
    }
    List<String> waits =
        runs.replica()
            .read(state -> BlockedWaits.preview(state, release, name -> Roles.sees(caller, name)));
    if (!waits.isEmpty()) {
      var _ = change(release);
    }
    return ReleaseWaitsResponse.newBuilder()
        .addAllReleased(waits.stream().limit(RELEASED_MAX).toList())
        .build();
  }

  private RegisteredJob job(Caller caller, Role role, String written) {
    String name = allowed(caller, role, written);
    return runs.replica().jobs().get(name).orElseThrow(() -> ApiErrors.noSuchJob(name, ""));
  }

  private String existing(DatasetMessages messages, Role role, String written) {
    String name = allowed(messages.caller(), role, written);
    if (!messages.exists(name)) {
      throw messages.notFound("dataset", name);
    }
    return name;
  }

  static String allowed(Caller caller, Role role, String written) {
    String name = FullName.in(FullName.DEFAULT, written);
    Roles.require(caller, role, name);
    return name;
  }

  private Decision change(DatasetRequest request) {
    return OwnWrites.propose(proposals, new ChangeDatasets(request));
  }
}
