package dev.signalbox.kubernetes.pod;

import static dev.signalbox.kubernetes.pod.FakeApiServer.reply;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Container;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunId;
import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.server.platform.config.KubernetesConfig;
import dev.signalbox.worker.engine.AttemptOrder;
import dev.signalbox.worker.engine.container.SqlContainers;
import dev.signalbox.worker.engine.tck.Recorder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** No fault of the API server keeps an attempt waiting for ever. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class ApiServerFaultsTest {
  private static final AttemptKey KEY = new AttemptKey(new RunId(1), "t", 1, 1);
  private static final String FIRST = "2026-01-01T00:00:00Z first\n";

  @TempDir Path temp;
  private volatile String state = "\"running\": {\"startedAt\": \"2026-01-01T00:00:00Z\"}";
  private volatile int version = 1;

  /** Rejects watches, so the client detects changes by listing again. */
  private void handle(HttpExchange exchange) throws IOException {
    String uri = exchange.getRequestURI().toString();
    String pod =
        """
        {"kind": "Pod", "apiVersion": "v1", "spec": {"containers": [{"name": "main"}]},
         "metadata": {"name": "signalbox-c-r1-t-1", "resourceVersion": "%d"},
         "status": {"containerStatuses": [{"name": "main", "state": {%s}}]}}
        """
            .formatted(version, state);
    if (uri.contains("follow=true")) {
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().write(FIRST.getBytes(UTF_8));
      exchange.getResponseBody().flush();
      state = "\"terminated\": {\"exitCode\": 0, \"startedAt\": \"2026-01-01T00:00:00Z\"}";
      version = 2;
    } else if (uri.contains("follow=false")) {
      reply(exchange, 200, FIRST + "2026-01-01T00:00:01Z last\n");
    } else if (uri.contains("watch=true")) {
      reply(exchange, 410, "{}");
    } else if (uri.contains("labelSelector")) {
      reply(exchange, 200, "{\"metadata\": {}, \"items\": [" + pod + "]}");
    } else {
      reply(exchange, 200, pod);
    }
  }

  private Outcome run(HttpHandler handler) throws IOException {
    Recorder recorder = new Recorder(() -> {});
    try (FakeApiServer server = new FakeApiServer(handler)) {
      KubernetesConfig place = server.place(temp);
      Pods pods = new Pods(place, "c");
      var config =
          new KubernetesEngine.Config(place, "w", temp, 1 << 20, SqlContainers.NONE, run -> false);
      try (var engine = new KubernetesEngine(config, pods, pods.single(), recorder)) {
        TaskSpec task =
            TaskSpec.of("t", new Action.Command(List.of("true"))).withContainer(Container.of("i"));
        engine.start(new AttemptOrder(KEY, "job", task, Map.of(), temp.resolve("output")));
        return recorder.awaitEnd(KEY);
      }
    }
  }

  @Test
  void rejectedCredentialsEndAnAttemptThatHasNoPod() throws Exception {
    assertThat(run(exchange -> reply(exchange, 401, "{}")).message())
        .isEqualTo("SB-CONTAINER-403: Kubernetes rejects the credentials of this worker");
  }

  /** A load balancer has dropped the connection of the followed log without closing it. */
  @Test
  void aSilentLogEndsWithItsPodAndIsReadWhole() throws Exception {
    assertThat(run(this::handle).state()).isEqualTo(AttemptState.SUCCEEDED);
    assertThat(Recorder.text(temp.resolve("output"), StreamKind.STDOUT)).isEqualTo("first\nlast\n");
  }
}
