package dev.signalbox.server.worker;

import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.server.service.job.SyncReports;
import dev.signalbox.server.service.run.SubmitService;
import dev.signalbox.server.store.Store;
import dev.signalbox.worker.session.WorkerContext;

/**
 * The server components that its own worker calls. They are supplied late, because the worker is
 * created before the Raft log is opened.
 */
public record ServerPort(
    Replica replica,
    Store store,
    WorkerContext.Copies copies,
    SubmitService submits,
    SyncReports syncs) {}
