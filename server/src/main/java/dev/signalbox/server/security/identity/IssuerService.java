package dev.signalbox.server.security.identity;

import com.google.protobuf.Duration;
import dev.signalbox.api.v1.DiscoveryDocument;
import dev.signalbox.api.v1.IdentityServiceGrpc;
import dev.signalbox.api.v1.Issuer;
import dev.signalbox.api.v1.KeySet;
import dev.signalbox.api.v1.SetIssuerRequest;
import dev.signalbox.core.auth.IdentityIssuer;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.token.SecretSeal;
import dev.signalbox.server.platform.tls.SecureUrls;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.security.auth.AuthStore;
import dev.signalbox.server.service.common.RunMessages;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The API calls for the issuer of identity tokens, and the automatic rotation of its keys. */
public record IssuerService(AuthStore store, SecretSeal seal) {
  private static final Logger LOG = LoggerFactory.getLogger(IssuerService.class);
  private static final long LIFETIME_MS = 15 * 60_000L;
  private static final long LIFETIME_MS_MIN = 10_000;
  private static final long DAY_MS = 86_400_000;
  private static final long ROTATE_MS = 30 * DAY_MS;
  private static final String CLAIMS =
      "iss sub aud iat nbf exp jti namespace run_kind run task attempt job job_version parent_job repository ref commit";

  public void register(OperationTable table) {
    table.blocking(IdentityServiceGrpc.getSetIssuerMethod(), (_, request) -> set(request));
    table.blocking(IdentityServiceGrpc.getGetIssuerMethod(), (_, _) -> message(stored()));
    table.blocking(IdentityServiceGrpc.getDeleteIssuerMethod(), (_, _) -> delete());
    table.blocking(
        IdentityServiceGrpc.getRotateIssuerKeyMethod(),
        (_, request) -> rotate(request.getRevoke()));
    table.blocking(IdentityServiceGrpc.getGetDiscoveryDocumentMethod(), (_, _) -> discovery());
    table.blocking(IdentityServiceGrpc.getGetKeySetMethod(), (_, _) -> keySet());
  }

  static ServiceException noIssuer() {
    return new ServiceException(
        ErrorCode.IDENTITY_NO_ISSUER,
        "the cluster does not issue identity tokens. A cluster admin enables them with: signalbox identity set --issuer URL");
  }

  static ServiceException invalid(String why) {
    return new ServiceException(ErrorCode.IDENTITY_INVALID, why);
  }

  private IdentityIssuer stored() {
    return store.now().get(IdentityIssuer.KIND, "").orElseThrow(IssuerService::noIssuer);
  }

  private Issuer change(Function<Optional<IdentityIssuer>, IdentityIssuer> change) {
    return message(
        store
            .update(IdentityIssuer.KIND, "", before -> Optional.of(change.apply(before)))
            .orElseThrow());
  }

  private Issuer set(SetIssuerRequest request) {
    return change(
        before -> {
          String url =
              request.getIssuer().isEmpty()
                  ? before.map(IdentityIssuer::url).orElse("")
                  : request.getIssuer().replaceFirst("/+$", "");
          long lifetimeMs =
              request.hasLifetime()
                  ? ms(request.getLifetime())
                  : before.map(IdentityIssuer::lifetimeMs).orElse(LIFETIME_MS);
          long rotateMs =
              request.hasRotateEvery()
                  ? ms(request.getRotateEvery())
                  : before.map(IdentityIssuer::rotateEveryMs).orElse(ROTATE_MS);
          if (!SecureUrls.isSecureBase(url) || url.contains("/.well-known")) {
            throw invalid(
                "the issuer must be an https URL such as https://signalbox.example.com, without a query or /.well-known");
          }
          if (lifetimeMs < LIFETIME_MS_MIN || lifetimeMs > IdentityIssuer.LIFETIME_MS_MAX) {
            throw invalid("the lifetime of tokens must be from 10s to 12h");
          }
          if (rotateMs != 0 && rotateMs < DAY_MS) {
            throw invalid("the interval of key rotation must be at least 1d, or 0 for none");
          }
          return new IdentityIssuer(
              url, lifetimeMs, rotateMs, before.map(IdentityIssuer::keys).orElseGet(this::newKeys));
        });
  }

  private static long ms(Duration duration) {
    return Math.clamp(duration.getSeconds(), -1, Integer.MAX_VALUE) * 1_000L
        + duration.getNanos() / 1_000_000;
  }

  private IdentityIssuer.Keys newKeys() {
    SigningKeys keys = new SigningKeys(seal);
    return new IdentityIssuer.Keys(
        keys.generate(), keys.generate(), List.of(), System.currentTimeMillis());
  }

  private IdentityIssuer rotated(IdentityIssuer issuer) {
    return issuer.with(
        issuer.keys().rotated(new SigningKeys(seal).generate(), System.currentTimeMillis()));
  }

  private Issuer rotate(boolean revoke) {
    return change(
        before -> {
          IdentityIssuer issuer = before.orElseThrow(IssuerService::noIssuer);
          if (revoke) {
            return issuer.with(newKeys());
          }
          if (issuer.keys().retiredAt(System.currentTimeMillis()).size()
              >= IdentityIssuer.RETIRED_KEYS_MAX) {
            throw invalid(
                "the keys were rotated "
                    + IdentityIssuer.RETIRED_KEYS_MAX
                    + " times in 12 hours; wait, or use --revoke");
          }
          return rotated(issuer);
        });
  }

  /** Called periodically on the leader. Blocks. */
  public void rotateIfDue() {
    Predicate<IdentityIssuer> due = issuer -> issuer.isRotationDue(System.currentTimeMillis());
    if (store.now().get(IdentityIssuer.KIND, "").filter(due).isPresent()) {
      store.update(
          IdentityIssuer.KIND,
          "",
          before -> before.map(issuer -> due.test(issuer) ? rotated(issuer) : issuer));
      LOG.info("event=identity-key-rotated");
    }
  }

  private Issuer delete() {
    Issuer before = message(stored());
    store.update(IdentityIssuer.KIND, "", _ -> Optional.empty());
    return before.toBuilder().clearWarnings().build();
  }

  private DiscoveryDocument discovery() {
    String url = stored().url();
    return DiscoveryDocument.newBuilder()
        .setIssuer(url)
        .setJwksUri(url + "/.well-known/jwks.json")
        .addResponseTypesSupported("id_token")
        .addSubjectTypesSupported("public")
        .addIdTokenSigningAlgValuesSupported("RS256")
        .addAllClaimsSupported(List.of(CLAIMS.split(" ", -1)))
        .build();
  }

  private KeySet keySet() {
    KeySet.Builder set = KeySet.newBuilder();
    stored()
        .keys()
        .published(System.currentTimeMillis())
        .forEach(key -> set.addKeys(SigningKeys.published(key)));
    return set.build();
  }

  private Issuer message(IdentityIssuer issuer) {
    IdentityIssuer.Keys keys = issuer.keys();
    Issuer.Builder message =
        Issuer.newBuilder()
            .setIssuer(issuer.url())
            .setLifetime(Duration.newBuilder().setSeconds(issuer.lifetimeMs() / 1_000))
            .setRotateEvery(Duration.newBuilder().setSeconds(issuer.rotateEveryMs() / 1_000))
            .setRotateTime(RunMessages.time(keys.rotatedMs()))
            .setCurrentKey(keys.current().id())
            .setNextKey(keys.next().id());
    keys.retiredAt(System.currentTimeMillis()).forEach(key -> message.addRetiredKeys(key.id()));
    if (!store.now().enforced()) {
      message.addWarnings(
          "the cluster is not secured, so anyone who can reach it can get any token; run: signalbox auth init");
    }
    return message.build();
  }
}
