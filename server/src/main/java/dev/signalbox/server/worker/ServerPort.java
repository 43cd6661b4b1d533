package dev.signalbox.server.worker;

import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.server.service.job.SyncReports;
import dev.signalbox.server.service.run.SubmitService;
import dev.signalbox.server.store.Store;
import dev.signalbox.worker.session.WorkerContext;

/**
 * What a server's own worker calls in the rest of the server. The worker is created before the log
 * is opened, so it gets this later.
 */
record ServerPort(
    Replica replica,
    Store store,
    WorkerContext.Copies copies,
    SubmitService submits,
    SyncReports syncs) {}
