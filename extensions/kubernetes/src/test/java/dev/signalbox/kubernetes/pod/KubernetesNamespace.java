package dev.signalbox.kubernetes.pod;

import dev.signalbox.worker.engine.container.HostPrograms;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodList;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.NonNamespaceOperation;
import io.fabric8.kubernetes.client.dsl.PodResource;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** One test's namespace in the shared cluster. Register it as an instance field. */
public class KubernetesNamespace implements BeforeEachCallback, AfterEachCallback {
  private static final long WAIT_SECONDS = 300;

  private final String name = "test" + UUID.randomUUID().toString().substring(0, 8);
  private @Nullable KubernetesCluster cluster;

  @Override
  public void beforeEach(ExtensionContext context) throws IOException {
    cluster = KubernetesCluster.shared();
    client()
        .resource(new NamespaceBuilder().withNewMetadata().withName(name).endMetadata().build())
        .create();
    create(Files.readString(KubernetesCluster.PROJECT.resolve("docs/kubernetes-role.yaml")));
    create(
        """
        apiVersion: rbac.authorization.k8s.io/v1
        kind: RoleBinding
        metadata: {name: signalbox}
        roleRef: {kind: Role, name: signalbox}
        subjects: [{kind: User, name: plain}]
        """);
  }

  private void create(String yaml) {
    client().resource(yaml).inNamespace(name).create();
  }

  @Override
  public final void afterEach(ExtensionContext context) {
    if (cluster == null) {
      return;
    }
    try {
      if (context.getExecutionException().isPresent()) {
        System.err.println(
            context.getDisplayName() + " failed with:\n" + kubectl("get", "pods,events"));
      }
    } finally {
      clean();
    }
  }

  /** Stops what is running. Other objects are removed with the cluster. */
  protected void clean() {
    pods().withGracePeriod(1).delete();
  }

  /** Makes the namespace reject pods that do not meet the Pod Security Standard restricted. */
  public final void enforceRestricted() {
    kubectl("label", "namespace", name, "pod-security.kubernetes.io/enforce=restricted");
  }

  public final String name() {
    return name;
  }

  public final KubernetesCluster cluster() {
    return Objects.requireNonNull(cluster, "the extension is not registered");
  }

  public final KubernetesClient client() {
    return cluster().client();
  }

  public final NonNamespaceOperation<Pod, PodList, PodResource> pods() {
    return client().pods().inNamespace(name);
  }

  /** Pauses before it checks, so that a caller's loop does not flood the API server. */
  public final boolean pollPods(Predicate<List<Pod>> condition) {
    LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
    return condition.test(pods().list().getItems());
  }

  /** Polls slowly and for long: concurrent tests and their pods compete for the CPU. */
  public final void await(String what, Callable<Boolean> condition) throws Exception {
    long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS);
    while (!condition.call()) {
      if (System.nanoTime() - deadlineNs > 0) {
        throw new AssertionError("not within " + WAIT_SECONDS + " s: " + what);
      }
      Thread.sleep(250);
    }
  }

  /** Waits until a field of an object, given as a JSONPath, has this value. */
  public final void await(String object, String path, String value) {
    kubectl(
        "wait",
        object,
        "--timeout=" + WAIT_SECONDS + "s",
        "--for=jsonpath={" + path + "}=" + value);
  }

  /** The URIs of all get and list requests that servers have made in this namespace. */
  public final List<String> serverReads() throws IOException {
    return Pattern.compile("\"requestURI\":\"([^\"]*)\"")
        .matcher(Files.readString(cluster().auditLog()))
        .results()
        .map(match -> match.group(1))
        .filter(uri -> uri.contains(name))
        .toList();
  }

  public final String kubectl(String... arguments) {
    return run(
        List.of("kubectl", "--cache-dir=" + cluster().kubeconfig().resolveSibling("cache")),
        arguments);
  }

  /** Runs a Kubernetes client in this namespace as an administrator, and returns its output. */
  protected final String run(List<String> program, String... arguments) {
    List<String> argv = new ArrayList<>(program);
    argv.addAll(List.of("--kubeconfig=" + cluster().kubeconfig(), "--namespace=" + name));
    argv.addAll(List.of(arguments));
    return HostPrograms.run(argv);
  }
}
