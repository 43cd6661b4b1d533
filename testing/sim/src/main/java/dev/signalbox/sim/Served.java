package dev.signalbox.sim;

import dev.signalbox.server.raft.replica.ReadBarrier;
import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.server.store.output.OutputStore;

/** A simulated server process, as clients and checkers see it. */
interface Served {
  Replica node();

  SimArchive archive();

  OutputStore output();

  /** Whether the server accepts requests. */
  boolean ready();

  /** Runs a read once this server has applied all acknowledged writes, or drops it on a timeout. */
  default void read(Runnable read) {
    var _ =
        node()
            .barrier()
            .pass(ReadBarrier.READ_TIMEOUT)
            .thenAccept(passed -> life().later(0, passed ? read : () -> {}));
  }

  Life life();
}
