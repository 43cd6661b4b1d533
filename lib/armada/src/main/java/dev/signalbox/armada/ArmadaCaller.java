package dev.signalbox.armada;

import io.grpc.Metadata;
import io.grpc.Status;

/** What the client of one call may do. The server decides that; this module asks. */
public interface ArmadaCaller {
  /** No queue has this name. Only a caller that is allowed in all queues is allowed in it. */
  String EVERY_QUEUE = "";

  /** Whether the caller may make this call for a queue. */
  boolean allowedIn(String queue);

  /** The error for a queue that the caller has named and is not allowed in. */
  Status denied(String queue);

  /** The error for a job in such a queue. It does not name the queue. */
  Status deniedJob(String id);

  /** The headers that may go to Armada. */
  Metadata forwarded(Metadata headers);

  /** Whether the server's own login to Armada may be used for this caller. */
  boolean authenticated();
}
