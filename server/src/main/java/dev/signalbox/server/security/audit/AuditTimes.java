package dev.signalbox.server.security.audit;

import com.google.protobuf.Timestamp;
import dev.signalbox.api.v1.AuditEntry;
import java.time.Instant;

/** Converts audit timestamps to and from epoch microseconds, by which entries are ordered. */
final class AuditTimes {
  private static final long SECONDS_MAX = 1L << 40;

  private AuditTimes() {}

  static long micros(AuditEntry entry) {
    return micros(entry.getTime());
  }

  static long micros(Timestamp time) {
    return Math.clamp(time.getSeconds(), 0, SECONDS_MAX) * 1_000_000 + time.getNanos() / 1_000;
  }

  static Timestamp timestamp(long micros) {
    return Timestamp.newBuilder()
        .setSeconds(micros / 1_000_000)
        .setNanos((int) (micros % 1_000_000) * 1_000)
        .build();
  }

  static Timestamp timestamp(Instant time) {
    return timestamp(time.getEpochSecond() * 1_000_000 + time.getNano() / 1_000);
  }
}
