package dev.signalbox.core.auth;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.level.Feature;

/**
 * An external store of secrets, to which servers log in with an attempt's identity.
 *
 * @param address empty for AWS's own endpoints
 * @param role a Vault role or the ARN of an IAM role, in which {@link #NAMESPACE} is replaced
 * @param caCertificates in PEM form; empty for the system's
 */
public record SecretStore(
    String name,
    Product product,
    String address,
    String role,
    String audience,
    String caCertificates)
    implements AuthRecord {
  public static final Kind<SecretStore> KIND = new Kind<>(40, SecretStore.class, SecretStore::read);
  public static final String NAMESPACE = "{namespace}";
  private static final int VAULT = 1;
  private static final int AWS = 2;
  private static final int AWS_WITH_STS = 3;

  /** The kind of store, with the settings that only it has. */
  public sealed interface Product {}

  /**
   * HashiCorp Vault or OpenBao.
   *
   * @param authMount the path of the JWT auth method
   * @param namespace Vault's own; empty for its root
   */
  public record Vault(String authMount, String namespace) implements Product {
    /** The error for a dynamic role of the database engine at this mount, such as "database/". */
    public static String leased(String mount) {
      return "leased credentials are not supported, because their lease would end with the login; use a static role: "
          + mount
          + "static-creds/ROLE";
    }
  }

  /** AWS Secrets Manager. {@code stsAddress} is empty if STS has the store's address. */
  public record Aws(String region, String stsAddress) implements Product {}

  public String roleOf(String namespace) {
    return role.replace(NAMESPACE, namespace);
  }

  @Override
  public Kind<?> kind() {
    return KIND;
  }

  @Override
  public String key() {
    return name;
  }

  @Override
  public void write(ByteWriter out) {
    out.uses(Feature.SECRET_STORES).string(name);
    switch (product) {
      case Vault vault -> out.u8(VAULT).string(vault.authMount()).string(vault.namespace());
      case Aws aws when aws.stsAddress().isEmpty() -> out.u8(AWS).string(aws.region());
      case Aws aws ->
          out.uses(Feature.STORE_OPTIONS)
              .u8(AWS_WITH_STS)
              .string(aws.region())
              .string(aws.stsAddress());
    }
    out.string(address).string(role).string(audience).string(caCertificates);
  }

  private static SecretStore read(ByteReader in) {
    return new SecretStore(
        in.string(), product(in), in.string(), in.string(), in.string(), in.string());
  }

  private static Product product(ByteReader in) {
    return switch (in.u8()) {
      case VAULT -> new Vault(in.string(), in.string());
      case AWS -> new Aws(in.string(), "");
      case AWS_WITH_STS -> new Aws(in.string(), in.string());
      default -> throw new ByteReader.MalformedException("an unknown kind of secret store");
    };
  }
}
