package dev.signalbox.otel;

import dev.signalbox.core.job.FullName;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.TraceContext;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.context.Context;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What a span says about a run or an attempt. It is small, and keeps no run in memory.
 *
 * @param identity the attributes that say what it is about, which its log lines have too
 * @param error null unless it has failed
 */
record SpanFacts(
    String name,
    TraceContext context,
    @Nullable TraceContext parent,
    long startMs,
    long endMs,
    Attributes identity,
    Attributes outcome,
    @Nullable String error) {
  static SpanFacts of(Run run) {
    return new SpanFacts(
        run.spec().name(),
        TraceContext.of(run),
        TraceContext.parentOf(run).orElse(null),
        run.createdMs(),
        run.endedMs(),
        identity(run).build(),
        Attributes.builder()
            .put("signalbox.state", run.state().name())
            .put("signalbox.cause", run.submission().cause().name().toLowerCase(Locale.ROOT))
            .build(),
        run.state() == RunState.FAILED ? run.message() : null);
  }

  static SpanFacts of(Run run, int task, Attempt attempt) {
    String name = run.taskSpec(task).name();
    AttributesBuilder outcome = Attributes.builder().put("signalbox.state", attempt.state().name());
    if (attempt.exitCode() >= 0) {
      outcome.put("process.exit.code", attempt.exitCode());
    }
    boolean failed =
        attempt.state() != AttemptState.SUCCEEDED && attempt.state() != AttemptState.CANCELLED;
    return new SpanFacts(
        name,
        TraceContext.of(run, attempt),
        TraceContext.of(run),
        attempt.assignedMs(),
        attempt.endedMs(),
        identity(run)
            .put("signalbox.task", name)
            .put("signalbox.attempt", attempt.number())
            .put("signalbox.worker", attempt.worker().value())
            .build(),
        outcome.build(),
        failed ? attempt.message() : null);
  }

  private static AttributesBuilder identity(Run run) {
    return Attributes.builder()
        .put("signalbox.run", run.id().toString())
        .put("signalbox.job", run.spec().name())
        .put("signalbox.namespace", FullName.namespace(run.spec().name()));
  }

  /** The SDK's form of a context, for a span or log line below it. */
  static Context inSdk(@Nullable TraceContext context) {
    if (context == null) {
      return Context.root();
    }
    TraceFlags flags = context.sampled() ? TraceFlags.getSampled() : TraceFlags.getDefault();
    return Context.root()
        .with(
            Span.wrap(
                SpanContext.create(
                    context.traceId(), context.spanId(), flags, TraceState.getDefault())));
  }
}
