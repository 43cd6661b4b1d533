package dev.signalbox.core.auth;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import java.util.List;

/**
 * The cluster's OpenID Connect provider.
 *
 * @param id recorded as the creator of each session; changing it invalidates all sessions
 * @param publicUrl where browsers reach the cluster, without a final slash; may be empty
 */
public record SsoProvider(String id, Client client, Claims claims, String publicUrl, long sessionMs)
    implements AuthRecord {
  public static final Kind<SsoProvider> KIND = new Kind<>(5, SsoProvider.class, SsoProvider::read);

  /**
   * How the cluster calls the provider.
   *
   * @param sealedSecret encrypted with the cluster's key; empty for a public client
   * @param caCertificates in PEM form; empty for the system's
   */
  public record Client(
      String issuer, String id, String sealedSecret, List<String> scopes, String caCertificates) {
    public Client {
      scopes = List.copyOf(scopes);
    }

    /** Whether both are the same registration at the same provider. */
    public boolean isSameAs(Client other) {
      return issuer.equals(other.issuer) && id.equals(other.id);
    }
  }

  /** The names of the claims that describe a user. */
  public record Claims(String username, String groups) {}

  /**
   * Keeps the previous provider's id, and so its sessions, unless user names or groups would now
   * come from another source.
   */
  public SsoProvider replacing(SsoProvider before) {
    return client.isSameAs(before.client) && claims.equals(before.claims)
        ? new SsoProvider(before.id, client, claims, publicUrl, sessionMs)
        : this;
  }

  /** Where the provider redirects the browser after a login; empty without a public URL. */
  public String redirectUri() {
    return publicUrl.isEmpty() ? "" : publicUrl + "/auth/callback";
  }

  @Override
  public Kind<?> kind() {
    return KIND;
  }

  @Override
  public void write(ByteWriter out) {
    out.string(id).string(client.issuer()).string(client.id()).string(client.sealedSecret());
    out.strings(client.scopes(), client.scopes().size()).string(client.caCertificates());
    out.string(claims.username()).string(claims.groups()).string(publicUrl).varint(sessionMs);
  }

  private static SsoProvider read(ByteReader in) {
    return new SsoProvider(
        in.string(),
        new Client(in.string(), in.string(), in.string(), in.strings(), in.string()),
        new Claims(in.string(), in.string()),
        in.string(),
        in.varint());
  }
}
