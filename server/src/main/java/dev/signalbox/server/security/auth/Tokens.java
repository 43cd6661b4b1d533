package dev.signalbox.server.security.auth;

import dev.signalbox.api.v1.NewToken;
import dev.signalbox.api.v1.TokenInfo;
import dev.signalbox.core.auth.ApiToken;
import dev.signalbox.core.auth.Authority;
import dev.signalbox.core.auth.Credential;
import dev.signalbox.core.auth.IssuedBy;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.server.platform.tls.Pem;
import dev.signalbox.server.rpc.AuthErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.service.common.RunMessages;
import dev.signalbox.wire.ClusterTrust;
import dev.signalbox.wire.GrantMessages;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

public record Tokens(AuthStore store) {
  private static final SecureRandom RANDOM = new SecureRandom();

  /**
   * Creates a token. Blocks until it is durable.
   *
   * @param holder an empty name is replaced by the token's id
   * @param lifetime empty if it never expires
   */
  public NewToken create(ApiToken.Holder holder, String createdBy, Optional<Duration> lifetime) {
    Credential credential =
        new Credential(
            clusterOf(store.authority()),
            randomHex(Credential.ID_BYTES),
            randomHex(Credential.SECRET_BYTES));
    long nowMs = System.currentTimeMillis();
    String name = holder.name().isEmpty() ? credential.id() : holder.name();
    ApiToken token =
        new ApiToken(
            credential.id(),
            credential.hash(),
            new ApiToken.Holder(holder.use(), name, holder.grants(), holder.groups()),
            createdBy,
            nowMs,
            lifetime.map(each -> nowMs + each.toMillis()).orElse(0L),
            0);
    store.update(
        ApiToken.KIND,
        token.id(),
        before -> {
          if (before.filter(other -> !other.equals(token)).isPresent()) {
            throw AuthErrors.conflict("the random id of the new token is taken; try again");
          }
          return Optional.of(token);
        });
    new CaHolders(store).record(new IssuedBy(token.id(), credential.cluster(), token.obsoleteMs()));
    return NewToken.newBuilder().setToken(credential.text()).setInfo(info(token)).build();
  }

  /** Idempotent. Blocks until the revocation is durable. */
  public ApiToken revoke(String id) {
    return store.update(ApiToken.KIND, id, Tokens::revoked).orElseThrow(() -> notFound(id));
  }

  /** Keeps the last administrator's API token. A session can end, as its user can log in again. */
  ApiToken revoke(Caller caller, ApiToken token) {
    boolean isAdmin =
        token.holder().use() == ApiToken.Use.API
            && token.holder().grants().allowsEverywhere(Role.ADMIN);
    return isAdmin
        ? store
            .updateKeepingAdmin(caller, ApiToken.KIND, token.id(), Tokens::revoked)
            .orElseThrow(() -> notFound(token.id()))
        : revoke(token.id());
  }

  private static Optional<ApiToken> revoked(Optional<ApiToken> found) {
    return found.map(
        token -> token.revokedMs() > 0 ? token : token.revokedAt(System.currentTimeMillis()));
  }

  static ServiceException notFound(String id) {
    return AuthErrors.notFound(
        "token %s does not exist. Give a token by its id, not its name; see: signalbox auth token list"
            .formatted(Quoting.quote(id)));
  }

  public TokenInfo info(ApiToken token) {
    TokenInfo.Builder info =
        TokenInfo.newBuilder()
            .setId(token.id())
            .setName(token.holder().name())
            .setKind(token.holder().use().text())
            .addAllGrants(GrantMessages.messages(token.grants(store.now())))
            .addAllGroups(token.holder().groups())
            .setCreatedBy(token.createdBy())
            .setCreateTime(RunMessages.time(token.createdMs()))
            .setState(
                token.revokedMs() > 0 || token.lostProvider(store.now())
                    ? "revoked"
                    : token.expiredAt(System.currentTimeMillis()) ? "expired" : "active");
    if (token.expiresMs() > 0) {
      info.setExpireTime(RunMessages.time(token.expiresMs()));
    }
    return info.build();
  }

  static String clusterOf(Authority authority) {
    return ClusterTrust.clusterOf(certificates(authority).getFirst());
  }

  static List<X509Certificate> certificates(Authority authority) {
    try {
      return Pem.certificates(authority.certificate());
    } catch (CertificateException e) {
      throw new IllegalStateException("the CA was checked when it was stored", e);
    }
  }

  static String randomHex(int bytes) {
    byte[] random = new byte[bytes];
    RANDOM.nextBytes(random);
    return HexFormat.of().formatHex(random);
  }
}
