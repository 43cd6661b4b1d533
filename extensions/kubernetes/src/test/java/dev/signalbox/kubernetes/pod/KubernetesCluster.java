package dev.signalbox.kubernetes.pod;

import dev.signalbox.worker.engine.container.HostPrograms;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * The one-node cluster that all tests of a JVM share. It starts on first use and ends with the JVM.
 */
public final class KubernetesCluster {
  public static final String IMAGE = "docker.io/library/busybox:test";

  /** The address at which pods reach this machine. */
  public static final String HOST = "10.249.0.1";

  /** The JUnit resource lock that a test takes if it disrupts the cluster. */
  public static final String LOCK = "kubernetes";

  static final Path PROJECT = Path.of(System.getProperty("signalbox.test.root", "../.."));

  private static final FutureTask<KubernetesCluster> SHARED =
      new FutureTask<>(KubernetesCluster::new);

  // The cluster's directory. It holds Unix sockets, whose paths are limited to 107 bytes, so it
  // must be short.
  private final Path root = Path.of("/tmp", "kc-" + ProcessHandle.current().pid());
  private final Set<String> imported = new HashSet<>();
  private final Process script;
  private final KubernetesClient client;

  private KubernetesCluster() throws IOException {
    String file = PROJECT.resolve("extensions/kubernetes/src/test/kubernetes/cluster").toString();
    // setsid gives the script its own session, so that Ctrl-C does not interrupt its cleanup.
    script = new ProcessBuilder("setsid", file, root.toString()).redirectErrorStream(true).start();
    Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "stop-kubernetes"));
    awaitReply();
    client =
        new KubernetesClientBuilder()
            .withConfig(Config.fromKubeconfig(kubeconfig().toFile()))
            .build();
  }

  public static KubernetesCluster shared() {
    HostPrograms.requireAsRoot(
        "kube-apiserver",
        "kube-controller-manager",
        "kube-scheduler",
        "kubelet",
        "kubectl",
        "etcd",
        "coredns",
        "containerd",
        "ctr",
        "runc",
        "busybox",
        "openssl",
        "curl",
        "ip",
        "unshare",
        "flock",
        "setsid");
    HostPrograms.require(
        Files.exists(Path.of("/usr/lib/cni/bridge")),
        "no CNI plugins: apt-get install containernetworking-plugins");
    synchronized (SHARED) {
      SHARED.run();
    }
    if (SHARED.state() == Future.State.FAILED) {
      throw new IllegalStateException("the cluster did not start", SHARED.exceptionNow());
    }
    return SHARED.resultNow();
  }

  /** An administrator's client. */
  public KubernetesClient client() {
    return client;
  }

  /** An administrator's kubeconfig. */
  public Path kubeconfig() {
    return root.resolve("kubeconfig");
  }

  /** The kubeconfig of an account that has only the role in docs/kubernetes-role.yaml. */
  public Path serversKubeconfig() {
    return root.resolve("servers.kubeconfig");
  }

  /** Has a line of JSON for each get and list request made with {@link #serversKubeconfig}. */
  Path auditLog() {
    return root.resolve("audit.log");
  }

  public void load(Path image) {
    importOnce("load " + image);
  }

  /** Packages a static program from the PATH as an image, and returns the image's name. */
  public String imageOf(String program) {
    importOnce("package " + program);
    return program + ":test";
  }

  private synchronized void importOnce(String command) {
    if (imported.add(command)) {
      send(command);
    }
  }

  /** Restarts the kubelet, rotating logs at this size. */
  void rotateLogsAt(String size) {
    send("node " + size);
  }

  /** Kills the API server. Pods keep running. */
  void killApiServer() {
    send("stop apiserver");
  }

  void restartApiServer() {
    send("apiserver");
  }

  private synchronized void send(String command) {
    try {
      script.outputWriter().append(command).append('\n').flush();
      awaitReply();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void awaitReply() throws IOException {
    StringBuilder output = new StringBuilder();
    BufferedReader replies = script.inputReader();
    for (String line = replies.readLine(); line != null; line = replies.readLine()) {
      if (line.equals("ok")) {
        return;
      }
      output.append(line).append('\n');
    }
    throw new IOException("the cluster script exited:\n" + output);
  }

  private void stop() {
    try {
      script.getOutputStream().close();
      script.waitFor(25, TimeUnit.SECONDS);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
