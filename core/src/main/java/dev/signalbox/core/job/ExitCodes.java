package dev.signalbox.core.job;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Exit codes that get special handling.
 *
 * @param skip codes that mark the task as skipped
 * @param noRetry codes that fail the task without further attempts
 * @param retryAfterMs by code, a delay that replaces that of the retry policy
 */
public record ExitCodes(
    List<Integer> skip, List<Integer> noRetry, Map<Integer, Long> retryAfterMs) {
  public static final ExitCodes NONE = new ExitCodes(List.of(), List.of(), Map.of());

  public ExitCodes {
    skip = List.copyOf(skip);
    noRetry = List.copyOf(noRetry);
    retryAfterMs = Collections.unmodifiableMap(new TreeMap<>(retryAfterMs));
  }

  void write(ByteWriter out) {
    for (List<Integer> codes : List.of(skip, noRetry)) {
      out.varint(codes.size());
      codes.forEach(out::u8);
    }
    retryAfterMs.forEach((code, ms) -> out.u8(code).varint(ms));
  }

  static ExitCodes read(ByteReader in) {
    List<Integer> skip = in.list(ByteReader::u8);
    List<Integer> noRetry = in.list(ByteReader::u8);
    Map<Integer, Long> delays = new TreeMap<>();
    while (in.remaining() > 0) {
      delays.put(in.u8(), in.varint());
    }
    return new ExitCodes(skip, noRetry, delays);
  }
}
