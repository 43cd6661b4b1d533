import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.stream.Stream;

/**
 * Makes the JDK that runs this program trust the system's CA certificates as well as its own, as a
 * distribution's JDK does. Without them, Maven fails behind a proxy or mirror with a private CA.
 *
 * <p>The result is jssecacerts, which TLS prefers to cacerts and which jlink does not copy.
 */
final class TrustSystemCertificates {
  private static final char[] DEFAULT_PASSWORD = "changeit".toCharArray();

  public static void main(String[] args) throws IOException, GeneralSecurityException {
    Path bundle =
        Stream.of(
                System.getenv().getOrDefault("SSL_CERT_FILE", ""),
                "/etc/ssl/certs/ca-certificates.crt",
                "/etc/pki/tls/certs/ca-bundle.crt",
                "/etc/ssl/ca-bundle.pem")
            .map(Path::of)
            .filter(file -> Files.isRegularFile(file) && Files.isReadable(file))
            .findFirst()
            .orElse(null);
    if (bundle == null) {
      return;
    }
    Path security = Path.of(System.getProperty("java.home"), "lib", "security");
    // Unlike PKCS #12, JKS can be read without its password.
    KeyStore store = KeyStore.getInstance("JKS");
    try (var own = Files.newInputStream(security.resolve("cacerts"))) {
      store.load(own, null);
    }
    try (var in = Files.newInputStream(bundle)) {
      for (Certificate ca : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
        if (store.getCertificateAlias(ca) == null) {
          store.setCertificateEntry("system-" + store.size(), ca);
        }
      }
    } catch (CertificateException e) {
      System.err.println("  ignoring the certificates in " + bundle + ": " + e.getMessage());
      return;
    }
    try (var out = Files.newOutputStream(security.resolve("jssecacerts"))) {
      store.store(out, DEFAULT_PASSWORD);
    }
  }
}
