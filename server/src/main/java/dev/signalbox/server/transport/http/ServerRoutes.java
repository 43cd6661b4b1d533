package dev.signalbox.server.transport.http;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.api.v1.HttpRoute;
import dev.signalbox.api.v1.Permission;
import dev.signalbox.server.platform.metrics.Metrics;
import dev.signalbox.server.rpc.CallContext;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.Operation;
import dev.signalbox.server.rpc.ReadPool;
import dev.signalbox.server.service.admin.ClusterService;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;

/** The routes that have no RPC: health checks, metrics and the OpenAPI document. */
record ServerRoutes(
    ClusterService cluster, Answers answers, Metrics metrics, Supplier<byte[]> openApi) {
  /** Responds while the server replays a long log, so that a liveness probe does not kill it. */
  static final String LIVENESS = "/healthz";

  static final String READINESS = "/readyz";
  static final String METRICS = "/metrics";
  private static final String OPEN_API = "/openapi.json";

  List<Route> routes() {
    return List.of(
        route(
            LIVENESS,
            "health",
            "Reports that the server is alive.",
            (exchange, call, request) -> text(exchange, 200, "ok\n")),
        route(READINESS, "ready", "Reports whether the server is ready for calls.", this::ready),
        route(METRICS, "metrics", "Returns metrics for Prometheus.", this::sendMetrics),
        route(
            OPEN_API,
            "openapi",
            "Returns this API's OpenAPI document.",
            (exchange, call, request) -> answers.send(exchange, openApi.get())));
  }

  private static Route route(String path, String id, String summary, Route.Work work) {
    Permission permission =
        path.equals(LIVENESS) || path.equals(READINESS)
            ? Permission.PERMISSION_PUBLIC
            : Permission.PERMISSION_METRICS;
    return new Route(
        path.equals(OPEN_API) ? Operation.forAnyViewer(path) : Operation.of(path, permission),
        HttpRoute.newBuilder().setGet(path).setId(id).setSummary(summary).build(),
        Empty.getDefaultInstance(),
        new Route.Answer(path.endsWith(".json") ? Answers.JSON : Route.Answer.TEXT, null, null),
        work);
  }

  private void ready(Exchange exchange, CallContext call, Message request) {
    boolean ready = isReady(cluster);
    text(exchange, ready ? 200 : 503, ready ? "ready\n" : "not ready\n");
  }

  /** Checks for a stall first, because describing the cluster takes the state's lock. */
  static boolean isReady(ClusterService cluster) {
    return !cluster.admin().isStalled()
        && cluster.describe(Caller.NOBODY).getMembersList().stream()
            .anyMatch(ClusterInfo.Member::getLeads);
  }

  private void sendMetrics(Exchange exchange, CallContext call, Message request) {
    String text = metrics.text(ReadPool.checkpointOutside(call.client()));
    answers.guard(exchange);
    String accepted = exchange.header("Accept-Encoding").orElse("");
    exchange.send(MetricsBody.encode(text, accepted, exchange::setHeader));
  }

  private void text(Exchange exchange, int status, String text) {
    answers.guard(exchange);
    exchange.setStatus(status);
    exchange.setHeader("Content-Type", Route.Answer.TEXT);
    exchange.send(text.getBytes(StandardCharsets.UTF_8));
  }
}
