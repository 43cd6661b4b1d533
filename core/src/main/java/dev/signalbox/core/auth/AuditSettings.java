package dev.signalbox.core.auth;

import dev.signalbox.core.codec.ByteWriter;

/** How long all servers retain audit entries. */
public record AuditSettings(long retentionMs) implements AuthRecord {
  public static final Kind<AuditSettings> KIND =
      new Kind<>(7, AuditSettings.class, in -> new AuditSettings(in.varint()));

  /** A year, and a month in which to review it. */
  private static final AuditSettings DEFAULT = new AuditSettings(400L * 24 * 3_600 * 1_000);

  public static AuditSettings of(AuthState state) {
    return state.get(KIND, "").orElse(DEFAULT);
  }

  @Override
  public Kind<?> kind() {
    return KIND;
  }

  @Override
  public void write(ByteWriter out) {
    out.varint(retentionMs);
  }
}
