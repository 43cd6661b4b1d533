package dev.signalbox.core.job;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Exit codes with a meaning of their own.
 *
 * @param skip the task is skipped
 * @param noRetry the task fails without further attempts
 */
public record ExitCodes(List<Integer> skip, List<Integer> noRetry) {
  public static final ExitCodes NONE = new ExitCodes(List.of(), List.of());

  public ExitCodes {
    skip = List.copyOf(skip);
    noRetry = List.copyOf(noRetry);
  }

  void write(ByteWriter out) {
    for (List<Integer> codes : List.of(skip, noRetry)) {
      out.varint(codes.size());
      codes.forEach(out::u8);
    }
  }

  static ExitCodes read(ByteReader in) {
    return new ExitCodes(readCodes(in), readCodes(in));
  }

  private static List<Integer> readCodes(ByteReader in) {
    return IntStream.range(0, in.count(in.remaining())).mapToObj(_ -> in.u8()).toList();
  }
}
