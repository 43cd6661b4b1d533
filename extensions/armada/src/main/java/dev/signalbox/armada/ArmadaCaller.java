package dev.signalbox.armada;

import io.grpc.Metadata;
import io.grpc.Status;

/** The permissions of one call's client. The server implements this. */
public interface ArmadaCaller {
  /** A pseudo queue name that only callers with access to all queues may use. */
  String EVERY_QUEUE = "";

  /** Whether the caller may make this call for a queue. */
  boolean allowedIn(String queue);

  /** The error for a queue that the caller has named and is not allowed in. */
  Status denied(String queue);

  /** The error for a job in a forbidden queue. It does not reveal the queue. */
  Status deniedJob(String id);

  /** The headers that may go to Armada. */
  Metadata forwarded(Metadata headers);

  /** Whether the server's own login to Armada may be used for this caller. */
  boolean authenticated();
}
