package dev.signalbox.otel;

import dev.signalbox.core.run.TraceContext;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.IdGenerator;
import io.opentelemetry.sdk.trace.ReadableSpan;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Sends spans in batches, from a bounded queue. Spans that do not fit are dropped and counted. */
final class SpanSender implements AutoCloseable {
  static final int PENDING_MAX = 10_000;
  private static final int BATCH_MAX = 512;
  private static final long CLOSE_MS_MAX = 1_000;

  private final Queue<SpanFacts> pending = new ArrayBlockingQueue<>(PENDING_MAX);
  private final Delivery delivery;
  private final GivenIds ids = new GivenIds();
  private final SpanExporter exporter;
  private final Tracer tracer;

  SpanSender(SpanExporter exporter, Resource resource, Delivery delivery) {
    this.delivery = delivery;
    this.exporter = exporter;
    this.tracer =
        SdkTracerProvider.builder()
            .setResource(resource)
            .setIdGenerator(ids)
            // A provider without a processor records nothing. This class exports the spans itself.
            .addSpanProcessor(SimpleSpanProcessor.create(SpanExporter.composite()))
            .build()
            .get("signalbox");
  }

  /** Never blocks. */
  void add(SpanFacts span) {
    if (span.context().sampled() && !pending.offer(span)) {
      delivery.drop(1);
    }
  }

  Delivery delivery() {
    return delivery;
  }

  /** Sends all pending spans, unless the receiver fails. Called by one thread. */
  void round() {
    while (!pending.isEmpty() && !delivery.isPaused()) {
      List<SpanData> batch = nextBatch();
      Delivery.Result result = delivery.send(() -> exporter.export(batch));
      if (result != Delivery.Result.LATER) {
        batch.forEach(_ -> pending.poll());
        delivery.drop(result == Delivery.Result.SENT ? 0 : batch.size());
      }
    }
  }

  private synchronized List<SpanData> nextBatch() {
    return pending.stream().limit(BATCH_MAX).map(this::data).toList();
  }

  private SpanData data(SpanFacts facts) {
    ids.next = facts.context();
    Span span =
        tracer
            .spanBuilder(facts.name())
            .setParent(SpanFacts.inSdk(facts.parent()))
            .setStartTimestamp(facts.startMs(), TimeUnit.MILLISECONDS)
            .setAllAttributes(facts.identity())
            .setAllAttributes(facts.outcome())
            .startSpan();
    String error = facts.error();
    if (error != null) {
      span.setStatus(StatusCode.ERROR, error);
    }
    span.end(facts.endMs(), TimeUnit.MILLISECONDS);
    return ((ReadableSpan) span).toSpanData();
  }

  /** Tries once to send the last spans. */
  @Override
  public void close() {
    if (!pending.isEmpty()) {
      exporter.export(nextBatch()).join(CLOSE_MS_MAX, TimeUnit.MILLISECONDS);
    }
    exporter.shutdown();
  }

  /** Makes the SDK use the ids that tasks have been given. */
  private static final class GivenIds implements IdGenerator {
    private TraceContext next = new TraceContext("", "", false);

    @Override
    public String generateSpanId() {
      return next.spanId();
    }

    @Override
    public String generateTraceId() {
      return next.traceId();
    }
  }
}
