package dev.signalbox.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.e2e.support.Shell;
import dev.signalbox.server.platform.tls.CertificateAuthority;
import dev.signalbox.server.platform.tls.NodeName;
import dev.signalbox.server.platform.tls.Pem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Uses OpenSSL to create CAs, and to verify the certificates that they issue. */
class CompanyCaTest {
  private static final NodeName SERVER = new NodeName("n1", true);
  @TempDir Path temp;

  @BeforeEach
  void needsOpenSsl() throws Exception {
    Shell.assumeInstalled("openssl");
  }

  private String sh(String script) throws Exception {
    return Shell.run(
"""
set -e; cd "$0"
ca() {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout $1.key -out $1 -subj "/CN=${1%[0-9]} CA" \\
    ${2:+-CA $2 -CAkey $2.key} -addext keyUsage=critical,keyCertSign ${3:+-addext $3}
}
"""
                + script,
            temp.toString())
        .orThrow();
  }

  private CertificateAuthority supplied(String name, String files) throws Exception {
    return CertificateAuthority.supplied(
        sh("cat " + files), sh("cat " + name + ".key"), Instant.now());
  }

  private static List<X509Certificate> issue(CertificateAuthority ca, String... hosts)
      throws Exception {
    return ca.certify(SERVER, CertificateAuthority.newKeys(), List.of(hosts), Duration.ofDays(1))
        .chain();
  }

  @Test
  void aConstrainedThirdTierInAnyOrderChainsToTheRoot() throws Exception {
    sh(
        "ca root; ca issuing root 'nameConstraints=critical,permitted;DNS:.example.test,permitted;DNS:signalbox.internal,permitted;IP:10.0.0.0/255.0.0.0,excluded;DNS:hr.example.test'; ca jobs issuing");
    CertificateAuthority ca = supplied("jobs", "root jobs issuing jobs");
    Files.writeString(
        temp.resolve("leaf"),
        Pem.text(
            issue(
                    ca,
                    "localhost",
                    "::1",
                    "127.0.0.1",
                    "10.0.0.1",
                    "a.example.test",
                    "a.hr.example.test")
                .getFirst()));
    Files.writeString(temp.resolve("chain"), ca.text());

    assertThat(ca.text().strip()).isEqualTo(sh("cat jobs issuing root").strip());
    sh(
        "openssl verify -x509_strict -purpose sslserver -verify_hostname a.example.test -verify_ip 10.0.0.1 -CAfile root -untrusted chain leaf");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "nameConstraints=critical,permitted;DNS:example.test | jobs issuing root | forbid DNS:cluster.signalbox.internal",
        "basicConstraints=critical,CA:true,pathlen:0 | jobs issuing | path length",
        "extendedKeyUsage=clientAuth | jobs issuing | lacks serverAuth",
        "1.2.3.4=critical,ASN1:NULL | jobs issuing | unknown critical extension",
        "extendedKeyUsage=serverAuth | jobs root | add the missing issuer"
      })
  void anUnusableCaIsRejectedWithTheCause(String extension, String files, String cause)
      throws Exception {
    sh("ca root; ca issuing root '" + extension + "'; ca jobs issuing");

    assertThatThrownBy(() -> supplied("jobs", files)).hasMessageContaining(cause);
  }

  @Test
  void nodesOfBothCasTrustEachOtherUntilTheFormerIsRetired() throws Exception {
    sh("ca root; ca jobs1 root; ca jobs2 root; ca sub jobs1");
    Instant now = Instant.now();
    CertificateAuthority old = supplied("jobs1", "jobs1 root");
    CertificateAuthority next = old.changeTo(supplied("jobs2", "jobs2 root"), now);
    CertificateAuthority sub = supplied("sub", "sub jobs1");

    assertThat(CertificateAuthority.parse(next.text(), Pem.text(next.own().key()))).isEqualTo(next);
    assertThat(old.verify(issue(next), now)).isEqualTo(SERVER);
    assertThat(next.verify(issue(old), now)).isEqualTo(SERVER);
    assertThat(next.retired().verify(issue(next), now)).isEqualTo(SERVER);
    assertThatThrownBy(() -> next.retired().verify(issue(old), now))
        .isInstanceOf(CertificateException.class);
    // A certificate issued by a subordinate CA must be rejected, even if its chain includes the
    // cross-signed certificates that link the old CA to its real replacement.
    for (List<X509Certificate> rest :
        List.of(
            sub.own().chain(), next.links(), List.of(sub.certificate(), next.links().getLast()))) {
      var chain = Stream.concat(issue(sub).stream().limit(1), rest.stream()).toList();
      assertThatThrownBy(() -> old.verify(chain, now)).isInstanceOf(CertificateException.class);
    }
  }
}
