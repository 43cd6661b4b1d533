package dev.signalbox.server.security.identity;

import dev.signalbox.api.v1.ListSecretStoresRequest;
import dev.signalbox.api.v1.ListSecretStoresResponse;
import dev.signalbox.api.v1.SecretStoreSettings;
import dev.signalbox.api.v1.SecretStoresGrpc;
import dev.signalbox.core.auth.IdentityIssuer;
import dev.signalbox.core.auth.SecretStore;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.Identity;
import dev.signalbox.server.platform.tls.Pem;
import dev.signalbox.server.platform.tls.SecureUrls;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.security.auth.AuthStore;
import dev.signalbox.server.service.secret.SecretStores;
import java.security.cert.CertificateException;
import java.util.Optional;

public record StoreService(AuthStore store) {
  private static final String VAULT = "vault";
  private static final String AWS = "aws";
  private static final String PATH = "[\\w-]{1,64}(/[\\w-]{1,64}){0,7}";
  private static final int CA_CHARS_MAX = 64 * 1024;

  public void register(OperationTable table) {
    table.blocking(SecretStoresGrpc.getSetSecretStoreMethod(), (_, request) -> set(request));
    table.blocking(SecretStoresGrpc.getListSecretStoresMethod(), (_, request) -> list(request));
    table.blocking(
        SecretStoresGrpc.getDeleteSecretStoreMethod(), (_, request) -> delete(request.getName()));
  }

  private SecretStoreSettings set(SecretStoreSettings request) {
    SecretStore next = parse(request);
    if (store.now().get(IdentityIssuer.KIND, "").isEmpty()) {
      throw IssuerService.noIssuer();
    }
    store.update(SecretStore.KIND, next.name(), _ -> Optional.of(next));
    return message(next);
  }

  static SecretStore parse(SecretStoreSettings request) {
    require(Bounds.isName(request.getName()), "the name must have only letters, digits, _ - and .");
    String kind = or(request.getKind(), request.getName());
    require(kind.equals(VAULT) || kind.equals(AWS), "the kind must be vault or aws");
    boolean vault = kind.equals(VAULT);
    String address = request.getAddress().replaceFirst("/+$", "");
    require(
        (!vault && address.isEmpty()) || SecureUrls.isSecureBase(address),
        "the address must be an https URL such as https://vault.example.com:8200, or http on this machine");
    String audience = or(request.getAudience(), vault ? VAULT : "sts.amazonaws.com");
    require(Identity.isAudience(audience), "give " + Identity.AUDIENCE_FORM);
    String role = request.getRole().replace(SecretStore.NAMESPACE, "x");
    require(
        role.matches(
            vault ? "[\\w.-]{1,256}" : "arn:[\\w-]+:iam::\\d{12}:role/[\\w+=,.@/-]{1,600}"),
        "the role must have a form such as "
            + (vault ? "" : "arn:aws:iam::123456789012:role/")
            + "signalbox-{namespace}");
    requireCertificates(request.getCaCertificates());
    return new SecretStore(
        request.getName(),
        vault ? vault(request) : aws(request),
        address,
        request.getRole(),
        audience,
        request.getCaCertificates());
  }

  private static SecretStore.Product vault(SecretStoreSettings request) {
    String mount = or(request.getAuthMount().replaceAll("^/|/$", ""), "jwt");
    String namespace = request.getVaultNamespace().replaceAll("^/|/$", "");
    require(
        mount.matches(PATH) && (namespace.isEmpty() || namespace.matches(PATH)),
        "the auth mount and Vault's namespace must be paths such as jwt or teams/data");
    require(
        request.getRegion().isEmpty() && request.getStsAddress().isEmpty(),
        "only AWS has a region and an STS address");
    return new SecretStore.Vault(mount, namespace);
  }

  private static SecretStore.Product aws(SecretStoreSettings request) {
    require(
        request.getRegion().matches("[a-z][a-z0-9-]{0,62}"),
        "AWS needs a region, such as eu-west-1");
    require(
        request.getAuthMount().isEmpty() && request.getVaultNamespace().isEmpty(),
        "only Vault has an auth mount and a namespace");
    String sts = request.getStsAddress().replaceFirst("/+$", "");
    require(sts.isEmpty() || SecureUrls.isSecureBase(sts), "the STS address must be an https URL");
    return new SecretStore.Aws(request.getRegion(), sts);
  }

  private static void requireCertificates(String pem) {
    // The API returns these settings, so they must not include a private key.
    require(
        pem.length() <= CA_CHARS_MAX && !pem.contains("PRIVATE KEY"),
        "the CA file must have only certificates, and at most 64 KiB");
    try {
      require(pem.isEmpty() || !Pem.certificates(pem).isEmpty(), "the CA file has no certificate");
    } catch (CertificateException e) {
      throw IssuerService.invalid("cannot read the CA: " + e.getMessage());
    }
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw IssuerService.invalid(otherwise);
    }
  }

  private static String or(String given, String omitted) {
    return given.isEmpty() ? omitted : given;
  }

  private ListSecretStoresResponse list(ListSecretStoresRequest request) {
    var page =
        store.page(
            SecretStore.KIND, request.getPageSize(), request.getPageToken(), StoreService::message);
    return ListSecretStoresResponse.newBuilder()
        .addAllStores(page.items())
        .setNextPageToken(page.nextToken())
        .build();
  }

  private SecretStoreSettings delete(String name) {
    SecretStore before = SecretStores.require(store.now(), name);
    store.update(SecretStore.KIND, name, _ -> Optional.empty());
    return message(before);
  }

  private static SecretStoreSettings message(SecretStore store) {
    SecretStoreSettings.Builder message =
        SecretStoreSettings.newBuilder()
            .setName(store.name())
            .setAddress(store.address())
            .setRole(store.role())
            .setAudience(store.audience())
            .setCaCertificates(store.caCertificates());
    return switch (store.product()) {
      case SecretStore.Vault vault ->
          message
              .setKind(VAULT)
              .setAuthMount(vault.authMount())
              .setVaultNamespace(vault.namespace())
              .build();
      case SecretStore.Aws aws ->
          message.setKind(AWS).setRegion(aws.region()).setStsAddress(aws.stsAddress()).build();
    };
  }
}
