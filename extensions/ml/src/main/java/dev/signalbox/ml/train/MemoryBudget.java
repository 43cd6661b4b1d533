package dev.signalbox.ml.train;

import com.sun.management.OperatingSystemMXBean;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.sql.extended.ExtendedException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Rejects training data that would not fit in memory before allocating it, because Linux silently
 * kills a process that exceeds its container's limit.
 *
 * @param limitBytes {@code sql.memory}, or the task's lower limit
 * @param heapLimitBytes how much of the heap the data may use
 * @param totalBytes the memory of the container, or else of the machine
 * @param residentBytes what this process uses now
 */
record MemoryBudget(
    long limitBytes, long heapLimitBytes, long totalBytes, LongSupplier residentBytes) {
  private static final long MEBIBYTE = 1 << 20;

  /** Memory reserved for the libraries, the model, and the container's other processes. */
  private static final long RESERVE_BYTES = 64 * MEBIBYTE;

  private static final Pattern SIZE = Pattern.compile("(\\d+)(MiB|B)");
  private static final Pattern RESIDENT = Pattern.compile("RssAnon:\\s*(\\d+) kB");

  /** An estimate of peak memory: the total, and the part in the heap. */
  record Need(long bytes, long heapBytes) {
    Need plus(Need other) {
      return new Need(bytes + other.bytes, heapBytes + other.heapBytes);
    }
  }

  static MemoryBudget ofProcess() {
    Matcher size = SIZE.matcher(System.getProperty("signalbox.sql.memory", ""));
    long limit =
        size.matches()
            ? Long.parseLong(size.group(1)) * (size.group(2).equals("B") ? 1 : MEBIBYTE)
            : 1024 * MEBIBYTE;
    // 60% fits into the serial collector's old generation, which is two thirds of the heap.
    return new MemoryBudget(
        limit,
        Runtime.getRuntime().maxMemory() * 6 / 10,
        ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getTotalMemorySize(),
        MemoryBudget::readResidentBytes);
  }

  private static long readResidentBytes() {
    try {
      Matcher resident =
          RESIDENT.matcher(
              Files.readString(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1));
      return resident.find() ? Long.parseLong(resident.group(1)) * 1024 : 0;
    } catch (IOException e) {
      return Runtime.getRuntime().totalMemory();
    }
  }

  /**
   * Throws if the data does not fit.
   *
   * @param allocatedBytes the part of the need that is in use already
   * @param data such as "1,000 rows of 20 features"
   */
  void check(Need need, long allocatedBytes, Supplier<String> data) {
    if (need.bytes() > limitBytes) {
      throw exceeded(
          data,
          need.bytes(),
          "the limit is " + limitBytes / MEBIBYTE + " MiB",
          "raise sql.memory in the server's config (and the task's memory limit, if it has one)");
    }
    if (need.heapBytes() > heapLimitBytes) {
      throw exceeded(
          data,
          need.heapBytes(),
          "the Java heap has room for " + heapLimitBytes / MEBIBYTE + " MiB",
          "train XGBoost on numeric columns, which are stored outside the heap");
    }
    long room = totalBytes - RESERVE_BYTES - residentBytes.getAsLong() + allocatedBytes;
    if (need.bytes() > room) {
      throw exceeded(
          data,
          need.bytes(),
          "the container or machine has %d of its %d MiB left for them"
              .formatted(Math.max(0, room) / MEBIBYTE, totalBytes / MEBIBYTE),
          "give it more memory");
    }
  }

  private static ExtendedException exceeded(
      Supplier<String> data, long bytes, String limit, String advice) {
    return new ExtendedException(
        ErrorCode.MODEL_DATA_TOO_LARGE,
        ("the training data does not fit in memory: %s need about %d MiB, and %s."
                + " Select fewer rows or columns, or %s.")
            .formatted(data.get(), Math.ceilDiv(bytes, MEBIBYTE), limit, advice));
  }
}
