package dev.signalbox.worker.engine.kubernetes;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The pods of one cluster of servers, as the API server has them; one watch tells of all. */
final class Pods implements AutoCloseable {
  static final int FORBIDDEN = 403;
  private static final int NOT_FOUND = 404;
  static final int CONFLICT = 409;
  private static final int CALL_RETRIES = 3;

  private final String namespace;
  private final String cluster;

  /** Its library takes seconds to load, which nobody should wait for who has no pods. */
  private final CompletableFuture<KubernetesClient> client;

  /** Who is told of a pod's changes, by its name. */
  private final Map<String, Consumer<PodState>> told = new ConcurrentHashMap<>();

  private volatile boolean closed;

  Pods(Supplier<Config> config, String namespace, String cluster) {
    this.namespace = namespace;
    this.cluster = cluster;
    client =
        CompletableFuture.supplyAsync(
            () -> connect(config.get()),
            task -> Thread.ofPlatform().daemon().name("kubernetes-client").start(task));
  }

  private KubernetesClient connect(Config config) {
    // In these the library obeys Retry-After. Whoever calls tries again as long as it makes sense.
    config.setRequestRetryBackoffLimit(CALL_RETRIES);
    KubernetesClient made = new KubernetesClientBuilder().withConfig(config).build();
    SharedIndexInformer<Pod> watch =
        made.pods()
            .inNamespace(namespace)
            .withLabel(PodSpecs.CLUSTER_LABEL, cluster)
            .runnableInformer(0)
            .exceptionHandler((begun, problem) -> !closed)
            .addEventHandler(new Changes());
    // It begins at once, or as soon as the API server answers.
    var _ = watch.start();
    return made;
  }

  private KubernetesClient client() {
    try {
      return client.join();
    } catch (CompletionException e) {
      throw new KubernetesClientException("no way to the API server: " + e.getCause(), e);
    }
  }

  private final class Changes implements ResourceEventHandler<Pod> {
    @Override
    public void onAdd(Pod pod) {
      tell(pod, PodState.of(pod));
    }

    @Override
    public void onUpdate(Pod before, Pod pod) {
      tell(pod, PodState.of(pod));
    }

    @Override
    public void onDelete(Pod pod, boolean unseen) {
      tell(pod, PodState.GONE);
    }

    private void tell(Pod pod, PodState state) {
      Consumer<PodState> to = told.get(pod.getMetadata().getName());
      if (to != null) {
        to.accept(state);
      }
    }
  }

  void tell(String name, Consumer<PodState> to) {
    told.put(name, to);
  }

  void forget(String name) {
    told.remove(name);
  }

  /** Creates a pod, unless there is one of its name; answers which one is there now. */
  Pod create(Pod pod) {
    try {
      return client().pods().inNamespace(namespace).resource(pod).create();
    } catch (KubernetesClientException e) {
      // A quota is looked at before the name, and may be used up by this very pod.
      if (e.getCode() != CONFLICT && e.getCode() != FORBIDDEN) {
        throw e;
      }
      Pod there =
          client().pods().inNamespace(namespace).withName(pod.getMetadata().getName()).get();
      if (there == null) {
        throw e;
      }
      return there;
    }
  }

  /** The same for what belongs to a pod. */
  void create(Secret secret) {
    try {
      client().secrets().inNamespace(namespace).resource(secret).create();
    } catch (KubernetesClientException e) {
      if (e.getCode() != CONFLICT) {
        throw e;
      }
    }
  }

  PodState state(String name) {
    return Optional.ofNullable(client().pods().inNamespace(namespace).withName(name).get())
        .map(PodState::of)
        .orElse(PodState.GONE);
  }

  /** Labels a pod, if it is there, as this worker's: the one before must not clear it away. */
  void claim(String name, String worker) {
    String patch =
        client()
            .getKubernetesSerialization()
            .asJson(Map.of("metadata", Map.of("labels", Map.of(PodSpecs.WORKER_LABEL, worker))));
    try {
      client()
          .pods()
          .inNamespace(namespace)
          .withName(name)
          .patch(PatchContext.of(PatchType.JSON_MERGE), patch);
    } catch (KubernetesClientException e) {
      if (e.getCode() != NOT_FOUND) {
        throw e;
      }
    }
  }

  /** Asks for its end; it is gone when the watch says so. */
  void delete(String name, long graceSeconds) {
    // With 0 the API server would forget the pod at once, while its processes still live.
    long seconds = Math.max(1, graceSeconds);
    client().pods().inNamespace(namespace).withName(name).withGracePeriod(seconds).delete();
  }

  /** Those of a task, or all if there is none. */
  List<Pod> list(Map<String, String> labels) {
    return client()
        .pods()
        .inNamespace(namespace)
        .withLabel(PodSpecs.CLUSTER_LABEL, cluster)
        .withLabels(labels)
        .list()
        .getItems();
  }

  /**
   * Its log, each line with its time.
   *
   * @param since a time of a line, or empty for all
   * @param follow whether to wait for more as long as it runs
   */
  InputStream log(String name, String since, boolean follow)
      throws IOException, InterruptedException {
    String address =
        client().getMasterUrl()
            + "api/v1/namespaces/%s/pods/%s/log?container=%s&timestamps=true&follow=%s"
                .formatted(namespace, name, PodSpecs.CONTAINER, follow)
            + (since.isEmpty()
                ? ""
                : "&sinceTime=" + URLEncoder.encode(since, StandardCharsets.UTF_8));
    HttpRequest request =
        client().getHttpClient().newHttpRequestBuilder().uri(address).forStreaming().build();
    CompletableFuture<HttpResponse<InputStream>> answer =
        client().getHttpClient().sendAsync(request, InputStream.class);
    try {
      HttpResponse<InputStream> response = answer.get();
      if (!response.isSuccessful()) {
        try (InputStream body = response.body()) {
          String said = new String(body.readNBytes(1_000), StandardCharsets.UTF_8);
          throw new IOException("status " + response.code() + ": " + said);
        }
      }
      return response.body();
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    } catch (InterruptedException e) {
      answer.cancel(true);
      throw e;
    }
  }

  @Override
  public void close() {
    closed = true;
    var _ = client.thenAccept(KubernetesClient::close);
  }
}
