package dev.signalbox.core.run;

import dev.signalbox.core.codec.Hashes;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A W3C trace context. The ids of a run's spans are derived from the run, so every server gives a
 * task the same ones that the leader exports.
 */
public record TraceContext(String traceId, String spanId, boolean sampled) {
  public static final String HEADER = "traceparent";
  public static final String VARIABLE = "TRACEPARENT";

  /** Versions after 00 may append fields. Version ff, and ids of only zeros, are invalid. */
  private static final Pattern TEXT =
      Pattern.compile(
          "(?!ff|00.{54})[0-9a-f]{2}-(?!0{32})([0-9a-f]{32})-(?!0{16})([0-9a-f]{16})-([0-9a-f]{2})(-.*)?");

  public static Optional<TraceContext> parse(String text) {
    Matcher parts = TEXT.matcher(text.strip());
    return parts.matches()
        ? Optional.of(
            new TraceContext(
                parts.group(1), parts.group(2), (Integer.parseInt(parts.group(3), 16) & 1) == 1))
        : Optional.empty();
  }

  /** The context that the run was submitted in. */
  public static Optional<TraceContext> parentOf(Run run) {
    return parse(RunMetadata.of(run).traceparent());
  }

  public static TraceContext of(Run run) {
    String own = hash(run, 0);
    return parentOf(run)
        .map(parent -> new TraceContext(parent.traceId, own.substring(0, 16), parent.sampled))
        .orElseGet(() -> new TraceContext(own.substring(16, 48), own.substring(0, 16), true));
  }

  public static TraceContext of(Run run, Attempt attempt) {
    TraceContext ofRun = of(run);
    return new TraceContext(
        ofRun.traceId, hash(run, attempt.ordinal() + 1).substring(0, 16), ofRun.sampled);
  }

  /** The time tells runs of different clusters apart. */
  private static String hash(Run run, int span) {
    String name = run.id() + " " + run.index() + " " + run.createdMs() + " " + span;
    return HexFormat.of().formatHex(Hashes.sha256().digest(name.getBytes(StandardCharsets.UTF_8)));
  }

  /** The value of the header {@code traceparent}. */
  @Override
  public String toString() {
    return "00-" + traceId + "-" + spanId + (sampled ? "-01" : "-00");
  }
}
