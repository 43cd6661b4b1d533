package dev.signalbox.armada;

import dev.signalbox.api.armada.Job;
import dev.signalbox.api.armada.JobSubmitRequestItem;
import dev.signalbox.core.codec.Hashes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * What submitters call their jobs by themselves: an external job URI, or else a client id. Of these
 * texts, which may be long, 64 bits of a hash are kept: among the jobs of a set that is enough to
 * find one by.
 */
final class JobKey {
  private static final String URI_ANNOTATION = "armadaproject.io/externalJobUri";

  private JobKey() {}

  /** Of a job that was submitted; 0 if it has none. */
  static long of(Job job) {
    return of(job.getAnnotationsOrDefault(URI_ANNOTATION, ""), job.getClientId());
  }

  /** Of a job that is being submitted; 0 if it has none. */
  static long of(JobSubmitRequestItem item) {
    String annotated = item.getAnnotationsOrDefault(URI_ANNOTATION, "");
    String uri = item.getExternalJobUri().isEmpty() ? annotated : item.getExternalJobUri();
    return of(uri, item.getClientId());
  }

  private static long of(String uri, String clientId) {
    return of(uri.isEmpty() ? clientId : uri);
  }

  /** Of its text. */
  static long of(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return text.isEmpty() ? 0 : ByteBuffer.wrap(Hashes.sha256().digest(bytes)).getLong() | 1;
  }
}
