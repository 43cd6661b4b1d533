package dev.signalbox.server.platform.tls;

import dev.signalbox.core.auth.Credential;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.error.CodedIOException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.server.platform.disk.Disk;
import dev.signalbox.wire.ClusterTrust;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A directory with the CA and join secrets from which servers and workers form a secured cluster
 * without manual steps. A server needs the CA with its key, and the join secrets for both servers
 * and workers. A worker needs only the CA's certificate and the workers' secret.
 */
public record BootstrapDirectory(Path path) {
  private static final String CA = "ca.crt";
  private static final String CA_KEY = "ca.key";
  private static final int SECRET_CHARS_MIN = 32;

  /**
   * The kind of process that joins a cluster, with the file of its secret and the id of the join
   * token derived from that. The ids are constants, because these tokens are not stored in the
   * replicated state.
   */
  public enum Joiner {
    SERVER("server.secret", "0000000001"),
    WORKER("worker.secret", "0000000002");

    private final String file;
    private final String tokenId;

    Joiner(String file, String tokenId) {
      this.file = file;
      this.tokenId = tokenId;
    }

    public static Optional<Joiner> ofTokenId(String id) {
      return id.equals(SERVER.tokenId)
          ? Optional.of(SERVER)
          : id.equals(WORKER.tokenId) ? Optional.of(WORKER) : Optional.empty();
    }
  }

  /** The CA for a new cluster. */
  public CertificateAuthority founding() throws IOException {
    try {
      return CertificateAuthority.supplied(read(CA), read(CA_KEY), Instant.now());
    } catch (GeneralSecurityException e) {
      throw unusable(CA + " with " + CA_KEY, String.valueOf(e.getMessage()));
    }
  }

  /** Accepts an expired certificate, because an existing cluster may have renewed it. */
  public CertificateAuthority authority() throws IOException {
    try {
      return CertificateAuthority.parse(read(CA), read(CA_KEY));
    } catch (GeneralSecurityException e) {
      throw unusable(CA + " with " + CA_KEY, String.valueOf(e.getMessage()));
    }
  }

  /** Reads the files on every call, so that a changed secret applies without a restart. */
  public Credential joinToken(Joiner joiner) throws IOException {
    String secret = read(joiner.file).replace("\uFEFF", "").strip();
    if (secret.length() < SECRET_CHARS_MIN) {
      throw unusable(joiner.file, "it needs at least " + SECRET_CHARS_MIN + " random characters");
    }
    byte[] hash = Hashes.sha256().digest(secret.getBytes(StandardCharsets.UTF_8));
    try {
      return new Credential(
          ClusterTrust.clusterOf(lowest(Pem.certificates(read(CA)))),
          joiner.tokenId,
          HexFormat.of().formatHex(hash, 0, Credential.SECRET_BYTES));
    } catch (CertificateException e) {
      throw unusable(CA, String.valueOf(e.getMessage()));
    }
  }

  /**
   * Finds the CA in an unordered chain: the certificate that issued none of the others. A worker
   * lacks the CA's private key, so it cannot match by key.
   */
  private static X509Certificate lowest(List<X509Certificate> chain) {
    return chain.stream()
        .filter(
            each ->
                chain.stream()
                    .noneMatch(
                        other ->
                            !other.getPublicKey().equals(each.getPublicKey())
                                && CertifiedKey.hasIssued(each, other)))
        .findFirst()
        .orElse(chain.getFirst());
  }

  /** Rejects unusable secrets. A missing one only prevents that kind of node from using it. */
  public void checkSecrets() throws IOException {
    if (has(Joiner.SERVER)
        && has(Joiner.WORKER)
        && joinToken(Joiner.SERVER).secret().equals(joinToken(Joiner.WORKER).secret())) {
      throw unusable(Joiner.WORKER.file, "it must differ from " + Joiner.SERVER.file);
    }
    for (Joiner joiner : Joiner.values()) {
      if (has(joiner)) {
        var _ = joinToken(joiner);
      }
    }
  }

  /** False also if the files are unusable, as when only the certificate has been replaced. */
  public boolean hasCa(String id) {
    try {
      return ClusterTrust.clusterOf(lowest(Pem.certificates(read(CA)))).equals(id)
          && authority().id().equals(id);
    } catch (IOException | CertificateException unusable) {
      return false;
    }
  }

  public boolean has(Joiner joiner) {
    return Files.exists(path.resolve(joiner.file));
  }

  /** Generates the missing files, and returns their names. Never replaces one. */
  public List<String> generate() throws IOException, GeneralSecurityException {
    Map<String, String> files = new LinkedHashMap<>();
    if (!Files.exists(path.resolve(CA)) && !Files.exists(path.resolve(CA_KEY))) {
      CertificateAuthority ca = CertificateAuthority.generate(Instant.now());
      files.put(CA_KEY, Pem.text(ca.own().key()));
      files.put(CA, Pem.text(ca.certificate()));
    } else {
      var _ = founding();
    }
    for (Joiner joiner : Joiner.values()) {
      if (!has(joiner)) {
        byte[] random = new byte[SECRET_CHARS_MIN];
        new SecureRandom().nextBytes(random);
        files.put(joiner.file, HexFormat.of().formatHex(random) + "\n");
      }
    }
    write(files);
    checkSecrets();
    return List.copyOf(files.keySet());
  }

  /** Copies to another directory the files that a worker needs, and no others. */
  public void copyForWorkers(Path target) throws IOException {
    new BootstrapDirectory(target)
        .write(Map.of(CA, read(CA), Joiner.WORKER.file, read(Joiner.WORKER.file)));
  }

  private void write(Map<String, String> files) throws IOException {
    Files.createDirectories(path, Disk.mode("rwx------"));
    for (var file : files.entrySet()) {
      Disk.replace(path.resolve(file.getKey()), file.getValue().getBytes(StandardCharsets.UTF_8));
    }
  }

  private String read(String name) throws IOException {
    try {
      return new String(Files.readAllBytes(path.resolve(name)), StandardCharsets.UTF_8);
    } catch (NoSuchFileException e) {
      throw unusable(
          name, "it does not exist; create the files with: signalbox auth bootstrap DIR");
    } catch (AccessDeniedException e) {
      throw unusable(name, "this user may not read it");
    }
  }

  private IOException unusable(String name, String reason) {
    return new CodedIOException(
        ErrorCode.TLS_INVALID_FILE, "cannot use %s in %s: %s".formatted(name, path, reason));
  }
}
