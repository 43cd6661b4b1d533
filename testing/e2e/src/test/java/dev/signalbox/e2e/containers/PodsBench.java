package dev.signalbox.e2e.containers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.kubernetes.argo.RealArgo;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Times runs in pods and on Argo against the same work submitted directly. Run it with {@code ./dev
 * test e2e PodsBench}.
 */
class PodsBench {
  private static final int ROUNDS = 5;
  private static final String JOB =
      "defaults: {container: 'busybox:test', runs-on: %s}\ntasks: {%s}";
  private static final String ONE = "a: {command: [echo]}";
  private static final String TWO = ONE + ", b: {needs: a, command: [echo]}";
  private static final String WORKFLOW =
      """
    apiVersion: argoproj.io/v1alpha1
    kind: Workflow
    metadata: {generateName: plain-}
    spec:
      templates:
        - {name: echo, container: {image: "busybox:test", command: [echo]}}
        - {name: one, dag: {tasks: [{name: a, template: echo}]}}
        - {name: two, dag: {tasks: [{name: a, template: echo}, {name: b, template: echo, depends: a}]}}
    """;

  @RegisterExtension final RealArgo argo = new RealArgo();

  private final Map<String, List<Long>> times = new LinkedHashMap<>();

  @Test
  @Timeout(900)
  void measure(@TempDir Path temp) throws Exception {
    String workflow = Files.writeString(temp.resolve("workflow.yaml"), WORKFLOW).toString();
    try (TestServer server = TestServer.spawn(temp.resolve("data"), ArgoContract.settings(argo))) {
      for (int i = 0; i < ROUNDS; i++) {
        String pod = "plain-" + i;
        time(
            "kubectl run, until the container has ended",
            () ->
                argo.kubectl("run", pod, "--image=busybox:test", "--restart=Never", "--", "echo")
                    + argo.kubectl(
                        "wait",
                        "pod/" + pod,
                        "--for=jsonpath={.status.containerStatuses[0].state.terminated.exitCode}=0"));
        time("a run in a pod", () -> run(server, JOB.formatted("kubernetes", ONE)));
        for (String dag : List.of("one", "two")) {
          time(
              "argo submit --wait, " + dag,
              () -> argo.cli("submit", "--wait", "--entrypoint=" + dag, workflow));
          time(
              "until its workflow has ended, " + dag,
              () -> {
                time(
                    "a run on Argo, " + dag,
                    () -> run(server, JOB.formatted("argo", dag.equals("one") ? ONE : TWO)));
                return argo.cli("wait", "@latest");
              });
        }
      }
    }
    times.forEach(
        (what, ms) -> System.out.println(what + ": " + ms.stream().sorted().toList() + " ms"));
  }

  private static String run(TestServer server, String job) throws Exception {
    String end = Client.fetchAll(server, server.api().run(Client.document(job)).getToken()).end();
    assertThat(end).isEqualTo("SUCCEEDED");
    return end;
  }

  private void time(String what, Callable<String> work) throws Exception {
    long beganNs = System.nanoTime();
    work.call();
    times
        .computeIfAbsent(what, any -> new ArrayList<>())
        .add((System.nanoTime() - beganNs) / 1_000_000);
  }
}
