package dev.signalbox.kubernetes.pod;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.server.platform.config.KubernetesConfig;
import dev.signalbox.worker.engine.container.CannotRunException;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodList;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.ContainerResource;
import io.fabric8.kubernetes.client.dsl.ExecWatch;
import io.fabric8.kubernetes.client.dsl.NonNamespaceOperation;
import io.fabric8.kubernetes.client.dsl.PodResource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.http.WebSocketHandshakeException;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accesses the pods of one Signalbox cluster, with a single watch for all of them. */
public final class Pods implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Pods.class);
  private static final int FORBIDDEN = 403;
  public static final int NOT_FOUND = 404;
  public static final int CONFLICT = 409;
  private static final int CLIENT_ERRORS = 400;
  private static final int UNAUTHORIZED = 401;
  private static final int TOO_MANY = 429;
  private static final int SERVER_ERRORS = 500;

  private final String namespace;
  private final String cluster;

  private final ClusterConnection connection;

  /** The listeners for pod changes, by pod name. */
  private final Map<String, Consumer<PodState>> listeners = new ConcurrentHashMap<>();

  /** The watch cache, by pod name. */
  private final Map<String, Pod> watched = new ConcurrentHashMap<>();

  private volatile boolean closed;

  public Pods(KubernetesConfig place, String cluster) {
    this.namespace = place.namespace();
    this.cluster = cluster;
    connection = new ClusterConnection(place.kubeconfig(), this::beginWatch);
    // Load the client library in the background: it takes seconds, and only pods need it.
    Thread.ofPlatform().daemon().name("kubernetes-client").start(this::connect);
  }

  private void connect() {
    try {
      connection.client();
    } catch (ClusterConnection.UnusableException e) {
      if (!closed) {
        LOG.warn(ErrorCode.CONTAINER_FORBIDDEN.message("{}"), e.getMessage());
      }
    }
  }

  private void beginWatch(KubernetesClient client) {
    // Clear the cache: the watch of a previous client may have missed a pod's deletion.
    watched.clear();
    SharedIndexInformer<Pod> watch =
        client
            .pods()
            .inNamespace(namespace)
            .withLabel(PodSpecs.CLUSTER_LABEL, cluster)
            .runnableInformer(0)
            .exceptionHandler((begun, problem) -> !closed && !client.getHttpClient().isClosed())
            .addEventHandler(new Changes());
    // Do not wait for the result. The watch starts as soon as the API server responds.
    var _ = watch.start();
  }

  /** Returns a factory for attempts that run as one plain pod, without Argo. */
  public Workload.Kind single() {
    return (key, name) -> new SinglePod(this, name);
  }

  public String namespace() {
    return namespace;
  }

  /** Returns the id that distinguishes Signalbox clusters sharing a namespace. */
  public String cluster() {
    return cluster;
  }

  public static String errorMessage(KubernetesClientException e) {
    return String.valueOf(e.getStatus() == null ? e.getMessage() : e.getStatus().getMessage());
  }

  /** Whether RBAC denied the call, as an API server that has just started does for all calls. */
  static boolean lacksRight(KubernetesClientException e) {
    return e.getCode() == FORBIDDEN && errorMessage(e).matches("(?s).* cannot \\w+ resource .*");
  }

  static boolean isRetryable(KubernetesClientException e) {
    int code = e.getCode();
    return lacksRight(e)
        || code < CLIENT_ERRORS
        || code == UNAUTHORIZED
        || code == CONFLICT
        || code == TOO_MANY
        || code >= SERVER_ERRORS;
  }

  static boolean lacksCredentials(KubernetesClientException e) {
    return e instanceof ClusterConnection.UnusableException || e.getCode() == UNAUTHORIZED;
  }

  /** Blocks until the client has loaded. A certificate renewal replaces the client. */
  public KubernetesClient client() {
    return connection.client();
  }

  private final class Changes implements ResourceEventHandler<Pod> {
    @Override
    public void onAdd(Pod pod) {
      publish(pod, PodState.of(pod));
    }

    @Override
    public void onUpdate(Pod before, Pod pod) {
      publish(pod, PodState.of(pod));
    }

    @Override
    public void onDelete(Pod pod, boolean unseen) {
      publish(pod, PodState.GONE);
    }

    private void publish(Pod pod, PodState state) {
      watched.compute(
          pod.getMetadata().getName(),
          (name, before) -> state.phase() == PodState.Phase.GONE ? null : pod);
      Consumer<PodState> to = listeners.get(pod.getMetadata().getName());
      if (to != null) {
        to.accept(state);
      }
    }
  }

  /** Registers a listener for a pod's changes. Run the result to unregister it. */
  Runnable watch(String name, Consumer<PodState> to) {
    listeners.put(name, to);
    return () -> listeners.remove(name, to);
  }

  Optional<PodState> watched(String name) {
    return Optional.ofNullable(watched.get(name)).map(PodState::of);
  }

  public Collection<Pod> watched() {
    return watched.values();
  }

  /** Creates and returns the pod, or returns the existing pod of that name. */
  Pod create(Pod pod) {
    try {
      return pods().resource(pod).create();
    } catch (KubernetesClientException e) {
      // FORBIDDEN can also mean that the pod already exists: Kubernetes checks quotas before name
      // conflicts, and the existing pod may have used up the quota. So look it up in both cases.
      if (e.getCode() != CONFLICT && e.getCode() != FORBIDDEN) {
        throw e;
      }
      Pod existing = pods().withName(pod.getMetadata().getName()).get();
      if (existing == null) {
        throw e;
      }
      return existing;
    }
  }

  /** Whether the namespace rejects this pod under the Pod Security Standard {@code restricted}. */
  public boolean needsRestriction(Pod pod) {
    try {
      pods().resource(pod).dryRun().create();
      return false;
    } catch (KubernetesClientException e) {
      if (isRetryable(e) && !lacksRight(e) && e.getCode() != CONFLICT) {
        throw e;
      }
      // Only a Pod Security violation counts. Other admission policies may reject this dry run, and
      // still accept the pod when Argo's controller creates it.
      return PodSecurity.isViolation(e);
    }
  }

  /** Creates a Secret unless it exists. Kubernetes deletes it with its owner. */
  public void create(Secret secret, HasMetadata owner) {
    secret.getMetadata().setNamespace(namespace);
    secret.addOwnerReference(owner);
    try {
      client().secrets().inNamespace(namespace).resource(secret).create();
    } catch (KubernetesClientException e) {
      if (e.getCode() != CONFLICT) {
        throw e;
      }
    }
  }

  /** Changes one value in the Secret of an attempt's pods. */
  void updateSecret(AttemptKey attempt, String name, String key, byte[] value) {
    var data = Map.of("data", Map.of(key, Base64.getEncoder().encodeToString(value)));
    // Patch through a stub object. With withName(), the client library would first read the Secret,
    // which the worker's Kubernetes role does not permit.
    Secret named = new SecretBuilder().withNewMetadata().withName(name).endMetadata().build();
    client()
        .secrets()
        .inNamespace(namespace)
        .resource(named)
        .patch(
            PatchContext.of(PatchType.JSON_MERGE),
            client().getKubernetesSerialization().asJson(data));
    // Annotating a pod makes the kubelet refresh its Secret files now, not in a minute or two. Find
    // the pods by label, because Argo chooses their names.
    for (Pod pod : ofTask(attempt)) {
      if (PodSpecs.workload(pod).equals(name)) {
        annotate(
            pod.getMetadata().getName(), "dev.signalbox/secret-updated", Instant.now().toString());
      }
    }
  }

  PodState state(String name) {
    return Optional.ofNullable(pods().withName(name).get()).map(PodState::of).orElse(PodState.GONE);
  }

  /** Labels an existing pod as this worker's, so that its previous worker does not delete it. */
  void claim(String name, String worker) {
    patchMetadata(name, Map.of("labels", Map.of(PodSpecs.WORKER_LABEL, worker)));
  }

  private void patchMetadata(String name, Map<String, Map<String, String>> metadata) {
    String patch = client().getKubernetesSerialization().asJson(Map.of("metadata", metadata));
    try {
      pods().withName(name).patch(PatchContext.of(PatchType.JSON_MERGE), patch);
    } catch (KubernetesClientException e) {
      if (e.getCode() != NOT_FOUND) {
        throw e;
      }
    }
  }

  /** Requests the pod's deletion. The watch reports when it is gone. */
  void delete(String name, long graceSeconds) {
    // With 0, the API server would remove the pod object while its processes may still run.
    long seconds = Math.max(1, graceSeconds);
    pods().withName(name).withGracePeriod(seconds).delete();
  }

  public static boolean hasSucceeded(Pod pod) {
    return PodState.of(pod)
        .outcome()
        .filter(end -> end.state() == AttemptState.SUCCEEDED)
        .isPresent();
  }

  /** Deletes a pod unless its program has ended. Returns whether it requested the deletion. */
  public boolean end(Pod pod, long graceSeconds) {
    boolean lives = !PodState.of(pod).isOver();
    if (lives) {
      delete(pod.getMetadata().getName(), graceSeconds);
    }
    return lives;
  }

  /** Deletes the pods of the task's earlier attempts, which may still run although LOST. */
  public void endEarlier(PodSpecs specs) throws Workload.NotYetException {
    AttemptKey key = specs.order().key();
    boolean lives = false;
    for (Pod pod : key.number() > 1 ? ofTask(key) : List.<Pod>of()) {
      lives |= !PodSpecs.workload(pod).equals(specs.name()) && end(pod, 0);
    }
    if (lives) {
      throw new Workload.NotYetException("an earlier pod of the task is terminating");
    }
  }

  /** Returns the pods of all attempts of a task. */
  public List<Pod> ofTask(AttemptKey key) {
    return list(
        Map.of(
            PodSpecs.RUN_LABEL,
            key.run().toString(),
            PodSpecs.TASK_LABEL,
            PodSpecs.Owner.task(key.task())));
  }

  /** Executes a command in a pod, and returns its stdout. */
  InputStream exec(String name, String... argv) throws IOException, CannotRunException {
    try {
      ExecWatch command = container(name).redirectingOutput().exec(argv);
      return new FilterInputStream(command.getOutput()) {
        @Override
        public void close() {
          command.close();
        }
      };
    } catch (KubernetesClientException e) {
      failIfExecIsForbidden(e);
      throw new IOException(e);
    }
  }

  ContainerResource container(String pod) {
    return pods().withName(pod).inContainer(PodSpecs.CONTAINER);
  }

  static void failIfExecIsForbidden(KubernetesClientException e) throws CannotRunException {
    if (e.getCode() == FORBIDDEN
        || (e.getCause() instanceof WebSocketHandshakeException rejected
            && rejected.getResponse().code() == FORBIDDEN)) {
      throw new CannotRunException(
          ErrorCode.CONTAINER_REJECTED,
          "files and large results need pods/exec, which Kubernetes denies to"
              + " this server: grant get and create on pods/exec");
    }
  }

  /** Reads a pod's annotation from the API server; empty if the pod is gone. */
  Optional<String> annotation(String name, String key) {
    return Optional.ofNullable(pods().withName(name).get())
        .map(pod -> pod.getMetadata().getAnnotations().get(key));
  }

  void annotate(String name, String key, String value) {
    patchMetadata(name, Map.of("annotations", Map.of(key, value)));
  }

  List<Pod> list(Map<String, String> labels) {
    return pods().withLabel(PodSpecs.CLUSTER_LABEL, cluster).withLabels(labels).list().getItems();
  }

  /** Opens a pod's log with a timestamp on each line, from {@code since} unless that is empty. */
  InputStream log(String name, String since, boolean follow, Predicate<Duration> giveUp)
      throws IOException {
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
    HttpResponse<InputStream> response = GuardedStream.await(answer, giveUp);
    InputStream body = new GuardedStream(response.body(), giveUp);
    if (response.isSuccessful()) {
      return body;
    }
    try (body) {
      String message = new String(body.readNBytes(1_000), StandardCharsets.UTF_8);
      if (response.code() == FORBIDDEN) {
        throw new KubernetesClientException(message, FORBIDDEN, null);
      }
      throw new IOException("status " + response.code() + ": " + message);
    }
  }

  @Override
  public void close() {
    closed = true;
    connection.close();
  }

  private NonNamespaceOperation<Pod, PodList, PodResource> pods() {
    return client().pods().inNamespace(namespace);
  }
}
