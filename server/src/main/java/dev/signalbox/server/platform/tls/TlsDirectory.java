package dev.signalbox.server.platform.tls;

import dev.signalbox.core.auth.Authority;
import dev.signalbox.core.auth.Credential;
import dev.signalbox.server.platform.disk.Disk;
import dev.signalbox.wire.ClusterTrust;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.util.Optional;

/** The {@code tls} subdirectory: a server's or worker's own key, and its copy of the CA files. */
public record TlsDirectory(Path dataDir) {
  private static final String CA = "tls/ca.pem";
  private static final String CA_KEY = "tls/ca.key";
  private static final String KEY = "tls/node.key";
  private static final String PUBLIC_KEY = "tls/node.pub";
  private static final String CERTIFICATE = "tls/node.pem";
  private static final String SERVER_CERTIFICATE = "tls/server.pem";

  /** Holds the CA's certificate and key, in case of a crash while the two files are replaced. */
  private static final String CA_NEXT = "tls/ca.next";

  /** A marker file: the cluster requires credentials, even before the Raft log is replayed. */
  private static final String ENFORCED = "tls/enforced";

  public boolean enforced() {
    return has(ENFORCED);
  }

  public void enforce() throws IOException {
    write(ENFORCED, "");
  }

  /** This node's keys, generated on first use. They never change. */
  public KeyPair keys() throws IOException, GeneralSecurityException {
    if (!has(KEY)) {
      KeyPair keys = CertificateAuthority.newKeys();
      write(PUBLIC_KEY, Pem.base64(keys.getPublic()));
      write(KEY, Pem.text(keys.getPrivate()));
    }
    return new KeyPair(Pem.publicKey(read(PUBLIC_KEY)), Pem.privateKey(read(KEY)));
  }

  /** A server's copy of the CA. */
  public Optional<CertificateAuthority> authority() throws IOException, GeneralSecurityException {
    if (has(CA_NEXT)) {
      String both = read(CA_NEXT);
      return Optional.of(CertificateAuthority.parse(both, both));
    }
    return has(CA_KEY)
        ? Optional.of(CertificateAuthority.parse(read(CA), read(CA_KEY)))
        : Optional.empty();
  }

  public void saveAuthority(String certificate, String key) throws IOException {
    if (has(CA_KEY)) {
      write(CA_NEXT, certificate + key);
    }
    write(CA, certificate);
    write(CA_KEY, key);
    Files.deleteIfExists(dataDir.resolve(CA_NEXT));
  }

  /** The last certificate that a server has issued to itself, for a start after the CA's expiry. */
  public Optional<CertifiedKey> serverIdentity() throws IOException, GeneralSecurityException {
    return identity(SERVER_CERTIFICATE);
  }

  public void saveServerIdentity(CertifiedKey identity)
      throws IOException, GeneralSecurityException {
    write(SERVER_CERTIFICATE, Pem.text(identity.chain()));
  }

  /** A worker's key and certificate, followed by the CA's certificate. */
  public Optional<CertifiedKey> workerIdentity() throws IOException, GeneralSecurityException {
    return identity(CERTIFICATE);
  }

  /** The version of the CA that has issued a worker's certificate. */
  public int workerCaVersion() throws IOException {
    return Authority.versionIn(read(CERTIFICATE));
  }

  private Optional<CertifiedKey> identity(String name)
      throws IOException, GeneralSecurityException {
    return has(name) ? Optional.of(CertifiedKey.parse(read(name), read(KEY))) : Optional.empty();
  }

  public void saveWorkerIdentity(String certificate, String ca) throws IOException {
    write(CERTIFICATE, certificate + ca);
  }

  /** The token with which the directory's owner is an admin on this server. */
  public Optional<Credential> ownerToken() throws IOException {
    return has(ClusterTrust.OWNER_TOKEN)
        ? Credential.parse(read(ClusterTrust.OWNER_TOKEN).strip())
        : Optional.empty();
  }

  public void saveOwnerToken(Credential token) throws IOException {
    write(ClusterTrust.OWNER_TOKEN, token.text() + "\n");
  }

  private boolean has(String name) {
    return Files.exists(dataDir.resolve(name));
  }

  private String read(String name) throws IOException {
    return Files.readString(dataDir.resolve(name));
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(dataDir.resolve("tls"), Disk.mode("rwx------"));
    Disk.replace(dataDir.resolve(name), text.getBytes(StandardCharsets.UTF_8));
    Disk.sync(dataDir);
  }
}
