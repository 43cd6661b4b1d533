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

  /** The key of a submitted job, or 0 if it has none. */
  static long of(Job job) {
    return of(job.getAnnotationsOrDefault(URI_ANNOTATION, ""), job.getClientId());
  }

  /** The key of a job in a submit request, or 0 if it has none. */
  static long of(JobSubmitRequestItem item) {
    String annotated = item.getAnnotationsOrDefault(URI_ANNOTATION, "");
    String uri = item.getExternalJobUri().isEmpty() ? annotated : item.getExternalJobUri();
    return of(uri, item.getClientId());
  }

  private static long of(String uri, String clientId) {
    return of(uri.isEmpty() ? clientId : uri);
  }

  /** The key for a name, or 0 if the name is empty. */
  static long of(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return text.isEmpty() ? 0 : ByteBuffer.wrap(Hashes.sha256().digest(bytes)).getLong() | 1;
  }
}
