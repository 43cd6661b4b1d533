package dev.signalbox.kubernetes.argo;

import static dev.signalbox.kubernetes.pod.FakeApiServer.reply;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.kubernetes.pod.FakeApiServer;
import dev.signalbox.kubernetes.pod.Pods;
import dev.signalbox.server.platform.config.ArgoConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How many steps a workflow holds depends on the installed CRD. */
@Tag("slow")
final class StepLimitTest implements Runs {
  @TempDir Path temp;
  private volatile int templatesMax = 200;
  private volatile boolean created;
  private int planned;

  private void handle(HttpExchange exchange) throws IOException {
    if (!exchange.getRequestMethod().equals("POST")) {
      reply(exchange, 404, "{}");
      return;
    }
    String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
    if (new ObjectMapper().readTree(body).at("/spec/templates").size() > templatesMax) {
      reply(
          exchange,
          422,
          "{\"kind\": \"Status\", \"code\": 422, \"message\": \"spec.templates: Too many: 201\"}");
    } else {
      if (!exchange.getRequestURI().toString().contains("dryRun")) {
        created = true;
      }
      reply(exchange, 201, body);
    }
  }

  private void begin(int steps) throws Exception {
    planned = steps;
    try (FakeApiServer server = new FakeApiServer(this::handle);
        Pods pods = new Pods(server.place(temp), "c");
        Workflows all = new Workflows(new ArgoConfig("i", Optional.empty()), pods, this)) {
      all.createOrChange(new RunId(1), "job", workflow -> {});
    }
  }

  @Test
  void aRunThatTheCrdCannotHoldIsRejectedBeforeItHasAWorkflow() throws Exception {
    assertThatThrownBy(() -> begin(199)).hasMessageStartingWith("SB-ARGO-413");
    assertThat(created).isFalse();
    begin(198);
    assertThat(created).isTrue();
  }

  @Test
  void aCrdWithoutALimitHoldsMore() throws Exception {
    templatesMax = Integer.MAX_VALUE;
    begin(250);
    assertThat(created).isTrue();
  }

  @Override
  public int plannedSteps(RunId run) {
    return planned;
  }

  @Override
  public List<String> before(AttemptKey key) {
    return List.of();
  }

  @Override
  public List<Integer> steps(AttemptKey key) {
    return List.of();
  }

  @Override
  public Optional<RunState> end(RunId run) {
    return Optional.empty();
  }

  @Override
  public boolean isStopping(RunId run) {
    return false;
  }

  @Override
  public boolean hasWorkflow(RunId run) {
    return false;
  }

  @Override
  public void cancel(RunId run, String why) {
    throw new AssertionError("nobody has stopped it in Argo");
  }

  @Override
  public String retry(RunId run, boolean whole, String workflow) {
    throw new AssertionError("nobody has retried it in Argo");
  }
}
