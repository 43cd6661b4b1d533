package dev.signalbox.server.service;

import dev.signalbox.core.auth.Role;
import dev.signalbox.core.token.TokenCodec;
import dev.signalbox.server.cluster.Cluster;
import dev.signalbox.server.cluster.ClusterAdmin;
import dev.signalbox.server.cluster.TaskInput;
import dev.signalbox.server.raft.replica.Proposals;
import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.server.raft.replica.ReplicatedState;
import dev.signalbox.server.raft.replica.RunHistory;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.service.admin.AlertService;
import dev.signalbox.server.service.admin.ClusterService;
import dev.signalbox.server.service.admin.ConnectionService;
import dev.signalbox.server.service.admin.DataSourceService;
import dev.signalbox.server.service.admin.LimitService;
import dev.signalbox.server.service.admin.PoolService;
import dev.signalbox.server.service.admin.ServerFacts;
import dev.signalbox.server.service.admin.ValueService;
import dev.signalbox.server.service.common.RenamedHistory;
import dev.signalbox.server.service.common.RunFinder;
import dev.signalbox.server.service.dataset.DatasetService;
import dev.signalbox.server.service.dataset.LineageService;
import dev.signalbox.server.service.dataset.QueryPool;
import dev.signalbox.server.service.dataset.RepairService;
import dev.signalbox.server.service.file.AssetService;
import dev.signalbox.server.service.file.BlobPermits;
import dev.signalbox.server.service.file.FileService;
import dev.signalbox.server.service.job.BackfillService;
import dev.signalbox.server.service.job.JobDetailService;
import dev.signalbox.server.service.job.JobService;
import dev.signalbox.server.service.job.SubmissionRules;
import dev.signalbox.server.service.job.TaskStateService;
import dev.signalbox.server.service.output.FetchService;
import dev.signalbox.server.service.run.ApprovalService;
import dev.signalbox.server.service.run.AttentionService;
import dev.signalbox.server.service.run.ChangeService;
import dev.signalbox.server.service.run.EventService;
import dev.signalbox.server.service.run.NoteService;
import dev.signalbox.server.service.run.RunControl;
import dev.signalbox.server.service.run.RunDetailService;
import dev.signalbox.server.service.run.RunService;
import dev.signalbox.server.service.run.SubmitService;
import dev.signalbox.server.service.secret.DataSources;
import dev.signalbox.server.service.webhook.WebhookService;
import dev.signalbox.server.store.Store;
import dev.signalbox.server.store.output.OutputSource;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Builds the service layer: the handlers of the public API. */
public record Services(
    SubmitService submits,
    RunService runs,
    FetchService fetches,
    RunControl control,
    JobService jobs,
    BackfillService backfills,
    EventService events,
    WebhookService webhooks,
    ValueService secrets,
    ValueService variables,
    DataSources sources,
    AlertService alerts,
    AssetService assets,
    FileService files,
    LimitService limits,
    ClusterService cluster) {
  /** The services' dependencies on lower layers. Tests supply an in-memory server. */
  public record Backend(
      ReplicatedState replica,
      Proposals proposals,
      RunHistory history,
      Duration retention,
      OutputSource output,
      TaskInput input,
      ClusterAdmin admin,
      Executor blocking) {
    public static Backend of(Cluster cluster, Store store, Duration retention, Executor blocking) {
      Replica replica = cluster.replica();
      return new Backend(
          replica,
          replica.commands(),
          store.history(),
          retention,
          store.outputs(),
          cluster.input(),
          cluster.admin(),
          blocking);
    }
  }

  public static Services of(
      Backend backend, TokenCodec tokens, SubmissionRules rules, Supplier<ServerFacts> facts) {
    ReplicatedState replica = backend.replica();
    Proposals proposals = backend.proposals();
    RunFinder runs =
        new RunFinder(replica, new RenamedHistory(backend.history(), replica::jobs), tokens);
    BlobPermits permits = new BlobPermits(rules.blobs(), tokens);
    RunService reads = new RunService(runs, rules);
    JobService jobs = new JobService(replica, proposals, rules, permits);
    SubmitService submits = new SubmitService(reads, jobs, rules, backend.blocking());
    return new Services(
        submits,
        reads,
        new FetchService(runs, backend.output(), backend.input(), rules),
        new RunControl(runs, proposals, rules.suspensions(), backend.blocking()),
        jobs,
        new BackfillService(replica, jobs, runs.history(), backend.retention()),
        new EventService(jobs, submits, rules.limits().batchMax()),
        new WebhookService(replica, submits, rules, InstantSource.system(), System::nanoTime),
        ValueService.ofSecrets(replica, proposals, rules.secrets()),
        ValueService.ofVariables(replica, proposals),
        rules.dataSources(),
        new AlertService(replica, rules.alerts()),
        new AssetService(
            (caller, run) -> runs.withAssets(runs.found(caller, Role.VIEWER, run)), permits),
        new FileService(runs, permits),
        new LimitService(replica, proposals),
        new ClusterService(replica, proposals, backend.admin(), facts));
  }

  /** A new table with the handlers of these services. */
  public OperationTable operations() {
    OperationTable table = new OperationTable();
    submits.register(table);
    runs.register(table);
    fetches.register(table);
    control.register(table);
    jobs.register(table);
    backfills.register(table);
    events.register(table);
    webhooks.register(table);
    alerts.register(table);
    assets.register(table);
    files.register(table);
    limits.register(table);
    cluster.register(table);
    new ChangeService(jobs.replica()).register(table);
    new RunDetailService(runs.runs(), runs, fetches.output()).register(table);
    new AttentionService(runs).register(table);
    new JobDetailService(jobs).register(table);
    var databases = new DataSourceService(jobs.replica(), jobs.proposals(), sources);
    databases.register(table);
    new ConnectionService(databases, jobs.rules().alerts()).register(table);
    new PoolService(jobs.replica(), jobs.proposals()).register(table);
    new TaskStateService(jobs.replica(), jobs.proposals()).register(table);
    var queries = new QueryPool(jobs.replica(), table.reads());
    new DatasetService(runs.runs(), jobs.proposals(), queries).register(table);
    new RepairService(runs.runs(), jobs.proposals(), queries).register(table);
    new LineageService(runs.runs(), queries).register(table);
    new NoteService(runs.runs(), jobs.proposals()).register(table);
    new ApprovalService(runs.runs(), jobs.proposals()).register(table);
    ValueService.register(table, secrets, variables);
    return table;
  }
}
