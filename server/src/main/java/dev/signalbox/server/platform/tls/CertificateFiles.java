package dev.signalbox.server.platform.tls;

import dev.signalbox.core.error.CodedIOException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.wire.ClusterTrust;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads the operator's own certificate and key, and loads them again when they change. */
public final class CertificateFiles {
  private static final Logger LOG = LoggerFactory.getLogger(CertificateFiles.class);

  private final Path certificate;
  private final Path key;
  private final ServerTls tls;
  private List<String> loaded = List.of();
  private String lastProblem = "";

  public CertificateFiles(Path certificate, Path key, ServerTls tls) {
    this.certificate = certificate;
    this.key = key;
    this.tls = tls;
  }

  /** Loads the files if their content has changed. Errors have messages for users. */
  public void load() throws IOException {
    try {
      List<String> texts = List.of(read(certificate), read(key));
      if (!texts.equals(loaded)) {
        CertifiedKey identity = CertifiedKey.parse(texts.getFirst(), texts.getLast());
        checkDates(identity.certificate());
        tls.useConfigured(identity);
        loaded = texts;
        LOG.info(
            "event=certificate-loaded file={} expires={}",
            certificate,
            identity.certificate().getNotAfter().toInstant());
      }
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      throw new CodedIOException(
          ErrorCode.TLS_INVALID_FILE,
          "cannot use tls.cert %s with tls.key %s: %s".formatted(certificate, key, e.getMessage()),
          e);
    }
  }

  /** Invalid dates fail a reload, but not a start: internal traffic uses another certificate. */
  private void checkDates(X509Certificate own) throws CertificateException {
    try {
      ClusterTrust.checkDates(own, Instant.now());
    } catch (CertificateException e) {
      if (!loaded.isEmpty()) {
        throw e;
      }
      LOG.error("event=certificate-invalid file={} reason=\"{}\"", certificate, e.getMessage());
    }
  }

  /** Keeps the previous pair if the files are unusable, as when only one is replaced so far. */
  public void reload() {
    try {
      load();
      lastProblem = "";
    } catch (IOException e) {
      String problem = String.valueOf(e.getMessage());
      if (!problem.equals(lastProblem)) {
        lastProblem = problem;
        LOG.warn("event=certificate-not-reloaded reason=\"{}\"", problem);
      }
    }
  }

  private static String read(Path file) throws IOException {
    if (!Files.isReadable(file) || !Files.isRegularFile(file)) {
      throw new IOException(file + " is not a readable file");
    }
    return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
  }
}
