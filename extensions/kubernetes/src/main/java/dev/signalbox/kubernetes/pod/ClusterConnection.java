package dev.signalbox.kubernetes.pod;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.http.AsyncBody;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.http.Interceptor;
import io.fabric8.kubernetes.client.internal.SSLUtils;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The client of an API server. The kubeconfig is read again when its credentials expire or are
 * rejected. A new client certificate needs new connections, so it replaces the client.
 */
final class ClusterConnection implements AutoCloseable {
  private static final int CALL_RETRIES = 3;

  /** Keeps a failing credential plugin from running for every request. */
  private static final Duration RELOAD_INTERVAL_MIN = Duration.ofSeconds(1);

  /** The kubeconfig gives no credentials. The message is for users. */
  static final class UnusableException extends KubernetesClientException {
    private static final long serialVersionUID = 1;

    UnusableException(String cause) {
      super("the kubeconfig cannot be used: " + cause);
    }
  }

  private final Optional<Path> file;
  private final Consumer<KubernetesClient> connected;
  private volatile @Nullable KubernetesClient client;
  private volatile Credentials credentials = new Credentials("", "", "", Instant.MIN);
  private volatile boolean rejected;
  private volatile boolean closed;
  private long nextLoadNs = System.nanoTime();
  private String problem = "";
  private boolean loading;

  /** Creates a connection that passes each new client to {@code connected}. */
  ClusterConnection(Optional<Path> file, Consumer<KubernetesClient> connected) {
    this.file = file;
    this.connected = connected;
  }

  /** Returns the client. May block while the client library loads or a credential plugin runs. */
  synchronized KubernetesClient client() {
    refresh();
    KubernetesClient current = client;
    // After a failed reload, the previous credentials serve until the API server rejects them.
    if (current == null || (rejected && !problem.isEmpty())) {
      throw new UnusableException(problem);
    }
    return current;
  }

  private synchronized String token() {
    refresh();
    return credentials.token();
  }

  private void refresh() {
    boolean stale = rejected || credentials.expires().isBefore(Instant.now());
    if (stale && !closed && !loading && System.nanoTime() - nextLoadNs >= 0) {
      // Prevents recursion: a new client asks for the token while it is being built.
      loading = true;
      problem = load();
      loading = false;
      nextLoadNs = System.nanoTime() + RELOAD_INTERVAL_MIN.toNanos();
    }
  }

  /** Loads the kubeconfig. Returns an error message, or an empty string on success. */
  private String load() {
    try {
      Kubeconfig kubeconfig = Kubeconfig.read(file);
      Credentials next = Credentials.of(kubeconfig);
      KubernetesClient previous = client;
      boolean keep =
          previous != null
              && next.certificate().equals(credentials.certificate())
              && next.token().isEmpty() == credentials.token().isEmpty();
      KubernetesClient current = previous != null && keep ? previous : build(kubeconfig, next);
      credentials = next;
      rejected = false;
      if (!keep) {
        client = current;
        if (previous != null) {
          // Close in the background, because the old client's threads may be waiting for this lock.
          Thread.ofVirtual().name("kubernetes-client-close").start(previous::close);
        }
        connected.accept(current);
      }
      if (closed) {
        current.close();
      }
      return "";
    } catch (FileSystemException e) {
      return e.getFile() + " does not exist or is not readable";
    } catch (IOException | GeneralSecurityException | RuntimeException e) {
      // Catch broadly, because the Kubernetes client's parsers throw many exception types.
      return String.valueOf(e.getMessage());
    }
  }

  private KubernetesClient build(Kubeconfig kubeconfig, Credentials next)
      throws IOException, GeneralSecurityException {
    Config config = kubeconfig.client();
    // The library's few retries honour Retry-After. Callers retry through longer outages.
    config.setRequestRetryBackoffLimit(CALL_RETRIES);
    if (!next.token().isEmpty()) {
      config.setOauthTokenProvider(this::token);
    }
    if (!next.certificate().isEmpty()) {
      config.setClientCertData(next.certificate());
      config.setClientKeyData(next.key());
      config.setClientKeyAlgo(Config.getKeyAlgorithm(null, next.key()));
    }
    Consumer<HttpClient.Builder> http =
        builder -> builder.addOrReplaceInterceptor("rejections", new Rejections());
    String serverName = Kubeconfig.text(kubeconfig.cluster().getTlsServerName());
    if (!serverName.isEmpty() && !config.isTrustCerts()) {
      KeyManager[] keys = SSLUtils.keyManagers(config);
      var authorities = (X509TrustManager) SSLUtils.trustManagers(config)[0];
      TrustManager[] trust = {new ServerNameCheck(authorities, serverName)};
      http = http.andThen(builder -> builder.sslContext(keys, trust));
    }
    return new KubernetesClientBuilder()
        .withConfig(config)
        .withHttpClientBuilderConsumer(http)
        .build();
  }

  private final class Rejections implements Interceptor {
    @Override
    public void after(
        HttpRequest request, HttpResponse<?> response, AsyncBody.Consumer<List<ByteBuffer>> body) {
      if (response.code() == HttpURLConnection.HTTP_UNAUTHORIZED) {
        rejected = true;
      }
    }
  }

  /** Not synchronized, so that it does not wait for a running credential plugin. */
  @Override
  public void close() {
    closed = true;
    Optional.ofNullable(client).ifPresent(KubernetesClient::close);
  }
}
