package dev.signalbox.server.service;

import dev.signalbox.core.auth.Role;
import dev.signalbox.core.token.TokenCodec;
import dev.signalbox.server.operation.OperationTable;
import dev.signalbox.server.output.OutputSource;
import dev.signalbox.server.replica.ReplicatedState;
import java.util.concurrent.Executor;

/** The services of the public API, wired. */
public record Services(
    SubmitService submits,
    RunService runs,
    FetchService fetches,
    RunControl control,
    JobService jobs,
    BackfillService backfills,
    EventService events,
    ValueService secrets,
    ValueService variables,
    AlertService alerts,
    AssetService assets,
    FileService files,
    LimitService limits,
    ClusterService cluster) {
  /**
   * Creates the services.
   *
   * @param blocking runs what may block, such as one virtual thread for each task
   */
  public static Services of(
      ReplicatedState replica,
      OutputSource output,
      TokenCodec tokens,
      SubmissionRules rules,
      Executor blocking) {
    RunFinder runs = new RunFinder(replica, tokens);
    BlobPermits permits = new BlobPermits(rules.blobs(), tokens);
    JobService jobs = new JobService(replica, rules, permits);
    SubmitService submits = new SubmitService(runs, jobs, rules, blocking);
    return new Services(
        submits,
        new RunService(runs, rules),
        new FetchService(runs, output, rules),
        new RunControl(runs, rules.suspensions(), blocking),
        jobs,
        new BackfillService(replica, jobs),
        new EventService(jobs, submits, rules.limits().batchMax()),
        ValueService.ofSecrets(replica, rules.secrets()),
        ValueService.ofVariables(replica),
        new AlertService(replica, rules.alerts()),
        new AssetService(
            (caller, run) -> jobs.withAssets(runs.found(caller, Role.VIEWER, run)), permits),
        new FileService(runs, permits),
        new LimitService(replica),
        new ClusterService(replica));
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
    alerts.register(table);
    assets.register(table);
    files.register(table);
    limits.register(table);
    cluster.register(table);
    new ChangeService(jobs.replica()).register(table);
    new RunDetailService(runs.runs()).register(table);
    new JobDetailService(jobs).register(table);
    ValueService.register(table, secrets, variables);
    return table;
  }
}
