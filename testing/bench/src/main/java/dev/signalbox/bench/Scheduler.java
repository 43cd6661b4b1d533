package dev.signalbox.bench;

import java.io.IOException;
import java.util.List;

/** A freshly started Signalbox or Nomad cluster, which runs a fixed command on request. */
interface Scheduler extends AutoCloseable {
  /** Starts the servers, and returns when they accept runs. */
  @FunctionalInterface
  interface Launcher {
    Scheduler start(int servers, List<String> command) throws Exception;
  }

  /** The request for run number {@code index} of a load. */
  HttpConnection.Post submission(int index);

  /** The servers and their long-lived helper processes, without the tasks. */
  List<ProcessHandle> processes();

  @Override
  void close() throws IOException;
}
