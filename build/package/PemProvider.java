package dev.signalbox.pem;

import java.io.InputStream;
import java.io.OutputStream;
import java.security.Key;
import java.security.KeyStoreException;
import java.security.KeyStoreSpi;
import java.security.Provider;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.Collections;
import java.util.Date;
import java.util.Enumeration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Adds the key store type PEM to the runtime of the packages. With it, the JVM trusts the system's
 * CA bundle, which is the only trust store on a machine without Java.
 */
public final class PemProvider extends Provider {
  private static final long serialVersionUID = 1;

  public PemProvider() {
    super("SignalboxPem", "1", "Reads trusted certificates from a PEM file");
    put("KeyStore.PEM", Store.class.getName());
  }

  public static final class Store extends KeyStoreSpi {
    private final Map<String, Certificate> certificates = new LinkedHashMap<>();

    public Store() {}

    @Override
    public void engineLoad(InputStream in, char[] password) throws CertificateException {
      certificates.clear();
      if (in != null) {
        for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
          certificates.put("ca-" + certificates.size(), each);
        }
      }
    }

    @Override
    public Enumeration<String> engineAliases() {
      return Collections.enumeration(certificates.keySet());
    }

    @Override
    public int engineSize() {
      return certificates.size();
    }

    @Override
    public boolean engineContainsAlias(String alias) {
      return certificates.containsKey(alias);
    }

    @Override
    public boolean engineIsCertificateEntry(String alias) {
      return certificates.containsKey(alias);
    }

    @Override
    public Certificate engineGetCertificate(String alias) {
      return certificates.get(alias);
    }

    @Override
    public String engineGetCertificateAlias(Certificate certificate) {
      return certificates.keySet().stream()
          .filter(alias -> certificates.get(alias).equals(certificate))
          .findFirst()
          .orElse(null);
    }

    @Override
    public Date engineGetCreationDate(String alias) {
      return certificates.containsKey(alias) ? new Date(0) : null;
    }

    @Override
    public boolean engineIsKeyEntry(String alias) {
      return false;
    }

    @Override
    public Key engineGetKey(String alias, char[] password) {
      return null;
    }

    @Override
    public Certificate[] engineGetCertificateChain(String alias) {
      return null;
    }

    @Override
    public void engineSetKeyEntry(String alias, Key key, char[] password, Certificate[] chain)
        throws KeyStoreException {
      throw readOnly();
    }

    @Override
    public void engineSetKeyEntry(String alias, byte[] key, Certificate[] chain)
        throws KeyStoreException {
      throw readOnly();
    }

    @Override
    public void engineSetCertificateEntry(String alias, Certificate certificate)
        throws KeyStoreException {
      throw readOnly();
    }

    @Override
    public void engineDeleteEntry(String alias) throws KeyStoreException {
      throw readOnly();
    }

    @Override
    public void engineStore(OutputStream out, char[] password) {
      throw new UnsupportedOperationException(readOnly());
    }

    private static KeyStoreException readOnly() {
      return new KeyStoreException("a PEM key store is read-only");
    }
  }
}
