package dev.signalbox.cli.connect;

import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.core.auth.Credential;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.wire.ClusterTrust;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * How a client verifies a server and identifies itself. A token or a CA implies TLS, so a token is
 * never sent in plaintext.
 *
 * @param token the API token, or empty. It also identifies its cluster's CA, which is always
 *     trusted
 * @param caCertificates PEM text; empty to trust the system's CAs
 * @param ofDataDir whether these credentials come from a server's data directory. The client then
 *     requests the cluster-issued certificate, even if the server has another
 * @param loginTo the cluster to trust during a login, which needs TLS before it has a token: the
 *     {@link Credential#cluster} of an earlier token, or empty. Null outside a login
 */
public record Credentials(
    String token, String caCertificates, boolean ofDataDir, @Nullable String loginTo) {
  public static final Credentials NONE = new Credentials("", "", false);

  private static final int FILE_BYTES_MAX = 4 * 1024 * 1024;
  private static final Pattern PEM =
      Pattern.compile("-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----");
  private static final Metadata.Key<String> HEADER =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  public Credentials(String token, String caCertificates, boolean ofDataDir) {
    this(token, caCertificates, ofDataDir, null);
  }

  /** Reads the owner's credentials from a data directory. An unsecured cluster has none. */
  public static Credentials ofDataDir(Path dataDir) {
    try {
      return new Credentials(
          Files.readString(dataDir.resolve(ClusterTrust.OWNER_TOKEN)).strip(), "", true);
    } catch (IOException notSecured) {
      return NONE;
    }
  }

  /** Validates a saved or pasted token. The error names its {@code source}. */
  public static String checkToken(String text, String source) {
    return Credential.parse(text.replace("\uFEFF", "").strip())
        .map(Credential::text)
        .orElseThrow(
            () ->
                CliException.usage(
                    ErrorCode.AUTH_INVALID,
                    source + " does not contain a complete token; a token starts with sbt_"));
  }

  /** Reads a file of PEM certificates, and returns only the certificates. */
  public static String readCertificates(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      String text = new String(in.readNBytes(FILE_BYTES_MAX + 1), StandardCharsets.ISO_8859_1);
      if (text.length() > FILE_BYTES_MAX) {
        throw new IOException("it is larger than 4 MiB");
      }
      String pem =
          PEM.matcher(text)
              .results()
              .flatMap(found -> found.group().lines())
              .map(line -> line.strip() + "\n")
              .collect(Collectors.joining());
      if (parse(pem).isEmpty()) {
        throw new IOException("it has no certificate in PEM form");
      }
      return pem;
    } catch (IOException | CertificateException e) {
      throw CliException.usage(
          ErrorCode.TLS_INVALID_FILE,
          "cannot use %s: %s"
              .formatted(
                  file, (e instanceof NoSuchFileException ? "it does not exist" : e.getMessage())));
    }
  }

  private static Collection<? extends Certificate> parse(String pem) throws CertificateException {
    return CertificateFactory.getInstance("X.509")
        .generateCertificates(new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII)));
  }

  public boolean usesTls() {
    return !token.isEmpty() || !caCertificates.isEmpty() || loginTo != null;
  }

  NettyChannelBuilder apply(NettyChannelBuilder channel) {
    if (!usesTls()) {
      return channel.usePlaintext();
    }
    if (!token.isEmpty()) {
      Metadata headers = new Metadata();
      headers.put(HEADER, "Bearer " + token);
      channel.intercept(MetadataUtils.newAttachHeadersInterceptor(headers));
    }
    if (ofDataDir) {
      channel.overrideAuthority(ClusterTrust.SERVER_NAME);
    }
    String cluster =
        Credential.parse(token)
            .map(Credential::cluster)
            .orElse(Objects.requireNonNullElse(loginTo, ""));
    try {
      return channel.sslContext(
          GrpcSslContexts.forClient()
              .trustManager(new ClusterTrust(cluster, this::checkByName, (_, _, _) -> {}))
              .build());
    } catch (SSLException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The usual check: a trusted CA has issued the certificate for the host that was dialled. */
  private void checkByName(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    ClusterTrust.checkDates(chain[0], Instant.now());
    try {
      trust().checkServerTrusted(chain, authType, engine);
    } catch (CertificateException e) {
      if (e.getCause() == null) {
        // This is a host name mismatch, for which the JDK's message is clear.
        throw new CertificateException(
            e.getMessage()
                + "; use a name that the certificate has"
                + (ClusterTrust.isForServer(chain[0]) ? ", or add this one to tls.hosts" : ""),
            e);
      }
      throw new CertificateException(
          ClusterTrust.isForServer(chain[0]) && !token.isEmpty()
              ? "its certificate is from another cluster than the token, or the token's CA was retired"
              : "its certificate is from "
                  + Quoting.quote(chain[0].getIssuerX500Principal().getName())
                  + ", which is not trusted; give that CA with signalbox login --ca-cert, or in SIGNALBOX_CA_CERT",
          e);
    }
  }

  private X509ExtendedTrustManager trust() throws CertificateException {
    try {
      KeyStore store = null;
      if (!caCertificates.isEmpty()) {
        store = KeyStore.getInstance("JKS");
        store.load(null, null);
        for (Certificate each : parse(caCertificates)) {
          store.setCertificateEntry("ca" + store.size(), each);
        }
      }
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(store);
      return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    } catch (GeneralSecurityException | IOException e) {
      throw new CertificateException(e);
    }
  }

  /** Omits the token, which is secret. */
  @Override
  public String toString() {
    return usesTls() ? "TLS" : "plaintext";
  }
}
