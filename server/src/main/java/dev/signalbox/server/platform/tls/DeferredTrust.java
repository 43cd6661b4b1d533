package dev.signalbox.server.platform.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.X509TrustManager;

/**
 * Lets a handshake finish with any client certificate. The handshake still proves that the client
 * has the certificate's key. Each call then checks the certificate, so that a rejection can name
 * its cause, and a revocation also applies to open connections.
 */
final class DeferredTrust implements X509TrustManager {
  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType) {
    // Accepts every certificate here; each call verifies it later.
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    throw new CertificateException("only servers use this trust manager");
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
