package dev.signalbox.armada;

import io.grpc.Metadata;
import io.grpc.Status;

/** The permissions of one call's client. The server implements this. */
public interface ArmadaCaller {
  /** Stands for all queues in {@link #allowedIn}. */
  String EVERY_QUEUE = "";

  /** Whether the caller may make this call for a queue. */
  boolean allowedIn(String queue);

  /** The error for a queue that the caller has named and is not allowed in. */
  Status denied(String queue);

  /** The error for a job in a forbidden queue. It does not reveal the queue. */
  Status deniedJob(String id);

  /** Returns the headers that may be forwarded to Armada. */
  Metadata forwarded(Metadata headers);

  /** Whether the server's own login to Armada may be used for this caller. */
  boolean authenticated();
}
