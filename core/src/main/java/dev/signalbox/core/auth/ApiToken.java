package dev.signalbox.core.auth;

import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import java.util.List;
import java.util.Locale;

/**
 * What the cluster stores of a token.
 *
 * @param hash see {@link Credential#hash}
 * @param createdBy the name of the caller that created it; of a session, {@link SsoProvider#id}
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

  /** For so long after its end, a rejection can still say that a token expired or was revoked. */
  private static final long REMEMBERED_MS = 7L * 24 * 3_600 * 1_000;

  /** What a token is for. Ordinals are stored. */
  public enum Use {
    API,
    JOIN_SERVER,
    JOIN_WORKER,
    /** The result of single sign-on. */
    SESSION;

    public String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /**
   * Who uses a token.
   *
   * @param groups of a session, as the identity provider has reported them
   */
  public record Holder(Use use, String name, Grants grants, List<String> groups) {
    public Holder {
      groups = List.copyOf(groups);
    }
  }

  /** The admins of a namespace can create its tokens. A session must never be refused. */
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

  /** The roles that the token has in this state. */
  public Grants grants(AuthState state) {
    return holder.use() == Use.SESSION && !lostProvider(state)
        ? GroupBinding.grantsOf(holder.groups(), state)
        : holder.grants();
  }

  /** Whether it is a session whose identity provider has been removed or replaced. */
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
