package dev.signalbox.core.auth;

import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import java.util.List;
import java.util.Locale;

/**
 * The stored record of a token.
 *
 * @param hash see {@link Credential#hash}
 * @param createdBy the creator's name; for a session, {@link SsoProvider#id}
 * @param expiresMs wall time; 0 for never
 * @param revokedMs wall time; 0 if it is not revoked
 */
public record ApiToken(
    String id,
    String hash,
    Holder holder,
    String createdBy,
    long createdMs,
    long expiresMs,
    long revokedMs)
    implements AuthRecord {
  public static final Kind<ApiToken> KIND = new Kind<>(2, ApiToken.class, ApiToken::read);

  /** How long an expired or revoked token is kept, so that a rejection can name the cause. */
  private static final long REMEMBERED_MS = 7L * 24 * 3_600 * 1_000;

  /** What a token is for. Ordinals are persisted, so do not reorder. */
  public enum Use {
    API,
    JOIN_SERVER,
    JOIN_WORKER,
    /** A single sign-on session. */
    SESSION;

    public String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** The identity behind a token. A session's groups come from the identity provider. */
  public record Holder(Use use, String name, Grants grants, List<String> groups) {
    public Holder {
      groups = List.copyOf(groups);
    }
  }

  /**
   * Returns the namespace, or the cluster, whose memory quota this record counts against. An API
   * token counts against its first namespace, because namespace admins can create tokens. SSO
   * sessions count against the cluster, so that they are never rejected.
   */
  @Override
  public String owner() {
    String first = holder.grants().managedIn().findFirst().orElse(Grants.EVERY);
    return holder.use() == Use.API && !first.equals(Grants.EVERY) ? first : StateBudget.CLUSTER;
  }

  public boolean expiredAt(long nowMs) {
    return expiresMs > 0 && nowMs >= expiresMs;
  }

  public ApiToken revokedAt(long nowMs) {
    return new ApiToken(id, hash, holder, createdBy, createdMs, expiresMs, nowMs);
  }

  /** The token's current roles. A single sign-on session gets them from its groups. */
  public Grants grants(AuthState state) {
    return holder.use() == Use.SESSION && !lostProvider(state)
        ? GroupBinding.grantsOf(holder.groups(), state)
        : holder.grants();
  }

  /** Whether this token is an SSO session whose identity provider was removed or replaced. */
  public boolean lostProvider(AuthState state) {
    return holder.use() == Use.SESSION
        && state.get(SsoProvider.KIND, "").filter(now -> now.id().equals(createdBy)).isEmpty();
  }

  @Override
  public long obsoleteMs() {
    long endMs = revokedMs > 0 ? revokedMs : expiresMs;
    return endMs > 0 ? endMs + REMEMBERED_MS : Long.MAX_VALUE;
  }

  @Override
  public Kind<?> kind() {
    return KIND;
  }

  @Override
  public String key() {
    return id;
  }

  @Override
  public void write(ByteWriter out) {
    out.string(id).string(hash).u8(holder.use().ordinal()).string(holder.name());
    holder.grants().write(out).strings(holder.groups(), holder.groups().size());
    out.string(createdBy).varint(createdMs).varint(expiresMs).varint(revokedMs);
  }

  private static ApiToken read(ByteReader in) {
    return new ApiToken(
        in.string(),
        in.string(),
        new Holder(in.oneOf(Use.values()), in.string(), Grants.read(in), in.strings()),
        in.string(),
        in.varint(),
        in.varint(),
        in.varint());
  }
}
