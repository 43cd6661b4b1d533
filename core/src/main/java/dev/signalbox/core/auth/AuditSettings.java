package dev.signalbox.core.auth;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.level.Feature;

/** How long all servers retain audit entries, and whether they record successful reads. */
public record AuditSettings(long retentionMs, boolean reads) implements AuthRecord {
  public static final Kind<AuditSettings> KIND =
      new Kind<>(7, AuditSettings.class, AuditSettings::read);

  /** Precedes the retention, which is never 0, if reads are recorded. */
  private static final int READS_MARK = 0;

  /** Retains entries for a year, plus a month in which to review them. */
  public static final AuditSettings DEFAULT = new AuditSettings(400L * 24 * 3_600 * 1_000);

  public AuditSettings(long retentionMs) {
    this(retentionMs, false);
  }

  public static AuditSettings of(AuthState state) {
    return state.get(KIND, "").orElse(DEFAULT);
  }

  @Override
  public Kind<?> kind() {
    return KIND;
  }

  @Override
  public void write(ByteWriter out) {
    if (reads) {
      out.uses(Feature.NARROW_ROLES).varint(READS_MARK);
    }
    out.varint(retentionMs);
  }

  private static AuditSettings read(ByteReader in) {
    long first = in.varint();
    return first == READS_MARK ? new AuditSettings(in.varint(), true) : new AuditSettings(first);
  }
}
