package dev.signalbox.server.worker;

import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.server.service.job.SyncReports;
import dev.signalbox.server.service.run.SubmitService;
import dev.signalbox.server.store.Store;
import dev.signalbox.worker.session.WorkerContext;

/** What a server's own worker calls. Supplied late: the worker predates the Raft log. */
public record ServerPort(
    Replica replica,
    Store store,
    WorkerContext.Copies copies,
    SubmitService submits,
    SyncReports syncs) {}
