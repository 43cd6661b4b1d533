package dev.signalbox.server.store.output;

import dev.signalbox.api.members.v1.QueryOutputRequest;
import dev.signalbox.api.members.v1.QueryOutputResponse;
import java.io.IOException;

/** Answers a query about an output on the server that has the file, without copying the file. */
@FunctionalInterface
public interface OutputQueries {
  /** May block. Throws if the attempt has ended, and its output is unreachable. */
  QueryOutputResponse query(QueryOutputRequest request) throws IOException;
}
