package dev.signalbox.worker.engine.kubernetes;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * A Kubernetes of one node of the tests' own, with an image that is made here: no registry is
 * asked.
 */
public final class KubernetesCluster implements AutoCloseable {
  public static final String IMAGE = "docker.io/library/busybox:test";

  /** This machine, as pods reach it. */
  public static final String HOST = "10.249.0.1";

  private static final List<String> PROGRAMS =
      List.of("kube-apiserver", "kubelet", "kubectl", "etcd", "containerd", "busybox");

  // Short, for a socket's path has 107 bytes at most.
  private final Path root = Path.of("/tmp", "kc-" + ProcessHandle.current().pid());

  /** Starts it, or skips the test and says why. */
  public void begin() {
    String missing = String.join(", ", PROGRAMS.stream().filter(name -> !isThere(name)).toList());
    Assumptions.assumeTrue(
        missing.isEmpty(), "skipped: " + missing + " not found; see CONTRIBUTING.md");
    Assumptions.assumeTrue(
        "root".equals(System.getProperty("user.name")), "skipped: only root can start a cluster");
    run(List.of(script(), "up", root.toString()));
  }

  /** The same with Argo Workflows. */
  public void beginWithArgo() {
    Assumptions.assumeTrue(isThere("argoexec"), "skipped: no Argo; see CONTRIBUTING.md");
    begin();
    restartArgo();
  }

  public void restartArgo() {
    run(List.of(script(), "argo", root.toString()));
  }

  /** Adds the image in this file. */
  public void load(Path image) {
    run(List.of(script(), "load", root.toString(), image.toString()));
  }

  /** Starts the kubelet again, with logs that are rotated at this size. */
  public void rotateLogsAt(String size) {
    run(List.of(script(), "node", root.toString(), size));
  }

  /** The programs of a Kubernetes may lie in a directory of their own. */
  private static Stream<String> path() {
    return Stream.of(System.getenv("PATH").split(":", -1));
  }

  private static boolean isThere(String program) {
    return path().anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
  }

  private static String script() {
    Path here = Path.of("").toAbsolutePath();
    Path module = Files.exists(here.resolve("worker")) ? here.resolve("worker") : here;
    return module.resolveSibling("worker").resolve("src/test/kubernetes/cluster").toString();
  }

  public Path kubeconfig() {
    return root.resolve("kubeconfig");
  }

  /** That of an account which has just the rights that the docs ask for. */
  public Path serversKubeconfig() {
    return root.resolve("servers.kubeconfig");
  }

  /** Runs the command and answers what it prints. */
  public String kubectl(String... arguments) {
    return client("kubectl", arguments);
  }

  public String argo(String... arguments) {
    return client("argo", arguments);
  }

  private String client(String program, String... arguments) {
    List<String> argv = new ArrayList<>(List.of(program, "--kubeconfig=" + kubeconfig()));
    argv.addAll(List.of(arguments));
    return run(argv);
  }

  /** Kills the API server, and not what runs. */
  public void killApiServer() {
    run(List.of("sh", "-c", "kill -KILL $(cat \"$1/apiserver.pid\")", "sh", root.toString()));
  }

  /** Starts it again after {@link #killApiServer}. */
  public void restartApiServer() {
    run(List.of(script(), "apiserver", root.toString()));
  }

  private static String run(List<String> argv) {
    try {
      Process process = new ProcessBuilder(argv).redirectErrorStream(true).start();
      process.getOutputStream().close();
      try (InputStream out = process.getInputStream()) {
        String text = new String(out.readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
          throw new IOException(argv + " failed: " + text);
        }
        return text;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    if (Files.exists(root)) {
      run(List.of(script(), "down", root.toString()));
    }
  }
}
