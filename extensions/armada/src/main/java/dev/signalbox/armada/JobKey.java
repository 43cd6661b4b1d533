package dev.signalbox.armada;

import dev.signalbox.api.armada.Job;
import dev.signalbox.api.armada.JobSubmitRequestItem;
import dev.signalbox.core.codec.Hashes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Hashes the submitter's name for a job: its external job URI, or else its client id. The names may
 * be long, and 64 bits are enough to identify a job within its set.
 */
final class JobKey {
  private static final String URI_ANNOTATION = "armadaproject.io/externalJobUri";

  private JobKey() {}

  /** The key of a submitted job. In all overloads, 0 means that the job has no name. */
  static long of(Job job) {
    return of(job.getAnnotationsOrDefault(URI_ANNOTATION, ""), job.getClientId());
  }

  static long of(JobSubmitRequestItem item) {
    String annotated = item.getAnnotationsOrDefault(URI_ANNOTATION, "");
    String uri = item.getExternalJobUri().isEmpty() ? annotated : item.getExternalJobUri();
    return of(uri, item.getClientId());
  }

  private static long of(String uri, String clientId) {
    return of(uri.isEmpty() ? clientId : uri);
  }

  static long of(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return text.isEmpty() ? 0 : ByteBuffer.wrap(Hashes.sha256().digest(bytes)).getLong() | 1;
  }
}
