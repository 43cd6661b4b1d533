package dev.signalbox.otel;

import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.RunId;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.server.store.output.OutputSource;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.logs.Logger;
import io.opentelemetry.sdk.logs.SdkLoggerProvider;
import io.opentelemetry.sdk.logs.data.LogRecordData;
import io.opentelemetry.sdk.logs.export.LogRecordExporter;
import io.opentelemetry.sdk.resources.Resource;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Sends the stored, and so masked, logs of attempts as they grow. It keeps only an offset for each
 * attempt, and reads the next lines when the receiver has taken the previous ones.
 */
final class LogSender implements AutoCloseable {
  static final int FOLLOWED_MAX = 10_000;
  private static final int READ_BYTES = 64 * 1024;

  /** With the attributes of each line, a request stays below the 4 MiB of common receivers. */
  private static final int LINES_MAX = 2_000;

  /** A running attempt's log is read this often. */
  private static final long POLL_NS = TimeUnit.SECONDS.toNanos(5);

  private static final AttributeKey<String> STREAM = AttributeKey.stringKey("log.iostream");

  record Source(RunId run, int task, int attempt) {}

  /** The position in one attempt's log. Only the sending thread uses the last three fields. */
  private static final class Tail {
    final SpanFacts facts;
    volatile boolean ended;
    long dueNs = System.nanoTime() + POLL_NS;
    long offset;
    int linesSent;

    Tail(SpanFacts facts) {
      this.facts = facts;
    }
  }

  private final Map<Source, Tail> tails = new LinkedHashMap<>();
  private final List<LogRecordData> lines = new ArrayList<>();
  private final Delivery delivery = new Delivery("logs", System::nanoTime);
  private final LogRecordExporter exporter;
  private final OutputSource output;
  private final BooleanSupplier anotherLeads;
  private final Logger logger;

  LogSender(
      LogRecordExporter exporter,
      Resource resource,
      OutputSource output,
      BooleanSupplier anotherLeads) {
    this.exporter = exporter;
    this.output = output;
    this.anotherLeads = anotherLeads;
    this.logger =
        SdkLoggerProvider.builder()
            .setResource(resource)
            .addLogRecordProcessor((_, record) -> lines.add(record.toLogRecordData()))
            .build()
            .get("signalbox");
  }

  /** Records that the attempt has started or ended. Never blocks. */
  synchronized void follow(Source source, SpanFacts facts, Attempt attempt) {
    if (attempt.silent()) {
      tails.remove(source);
    } else if (tails.size() < FOLLOWED_MAX || tails.containsKey(source)) {
      tails.computeIfAbsent(source, _ -> new Tail(facts)).ended = attempt.state().terminal();
    } else if (attempt.state().terminal()) {
      delivery.drop(1);
    }
  }

  Delivery delivery() {
    return delivery;
  }

  /** Sends what is new, unless the receiver fails. Called by one thread. */
  void round() {
    for (Map.Entry<Source, Tail> entry : due(anotherLeads.getAsBoolean())) {
      if (delivery.isPaused()) {
        return;
      }
      Tail tail = entry.getValue();
      boolean ended = tail.ended;
      tail.dueNs = System.nanoTime() + POLL_NS;
      if (sendAll(entry.getKey(), tail) && ended) {
        forget(entry.getKey());
      }
    }
  }

  private synchronized List<Map.Entry<Source, Tail>> due(boolean isFollower) {
    // The new leader sends the logs of running attempts when they end.
    tails.values().removeIf(tail -> isFollower && !tail.ended);
    long nowNs = System.nanoTime();
    return tails.entrySet().stream()
        .filter(each -> each.getValue().ended || nowNs - each.getValue().dueNs >= 0)
        .map(each -> Map.entry(each.getKey(), each.getValue()))
        .toList();
  }

  private synchronized void forget(Source source) {
    tails.remove(source);
  }

  /** Returns false if the rest is to be sent later. */
  private boolean sendAll(Source source, Tail tail) {
    while (true) {
      List<OutputSource.Located> frames =
          output.read(source.run(), source.task(), source.attempt(), tail.offset, READ_BYTES);
      if (frames.isEmpty() || frames.getLast().next() <= tail.offset) {
        return true;
      }
      for (OutputSource.Located each : frames) {
        emit(each.frame(), tail.facts);
      }
      boolean sent = sendLines(tail);
      lines.clear();
      if (!sent) {
        return false;
      }
      tail.offset = frames.getLast().next();
      tail.linesSent = 0;
    }
  }

  private boolean sendLines(Tail tail) {
    while (tail.linesSent < lines.size()) {
      List<LogRecordData> batch =
          List.copyOf(
              lines.subList(tail.linesSent, Math.min(lines.size(), tail.linesSent + LINES_MAX)));
      Delivery.Result result = delivery.send(() -> exporter.export(batch));
      if (result == Delivery.Result.LATER) {
        return false;
      }
      delivery.drop(result == Delivery.Result.SENT ? 0 : 1);
      tail.linesSent += batch.size();
    }
    return true;
  }

  /** The rows of SQL results are data, and are never exported. */
  private void emit(Frame frame, SpanFacts facts) {
    if (frame instanceof Frame.Log(StreamKind stream, byte[] bytes, long timeMs)) {
      String name = stream == StreamKind.STDERR ? "stderr" : "stdout";
      new String(bytes, StandardCharsets.UTF_8)
          .lines()
          .forEach(line -> emit(line, name, timeMs > 0 ? timeMs : facts.startMs(), facts));
    } else if (frame instanceof Frame.Notice notice) {
      emit(notice.text(), "stderr", System.currentTimeMillis(), facts);
    }
  }

  private void emit(String line, String stream, long timeMs, SpanFacts facts) {
    logger
        .logRecordBuilder()
        .setContext(SpanFacts.inSdk(facts.context()))
        .setTimestamp(timeMs, TimeUnit.MILLISECONDS)
        .setAllAttributes(facts.identity())
        .setAttribute(STREAM, stream)
        .setBody(line)
        .emit();
  }

  @Override
  public void close() {
    exporter.shutdown();
  }
}
