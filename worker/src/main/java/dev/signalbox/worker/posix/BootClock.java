package dev.signalbox.worker.posix;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * The clock of lease deadlines: {@code CLOCK_BOOTTIME}, which unlike {@link System#nanoTime} counts
 * the time that the machine is suspended. All processes of a machine read the same value, also in
 * different time namespaces. A value means nothing after a reboot, so it must not be stored.
 */
public final class BootClock {
  private static final int CLOCK_BOOTTIME = 7;

  // The handle of clock_gettime. It is not in {@code Libc}, because initializing that class would
  // make a server link many native functions that it never uses.
  @SuppressWarnings("restricted") // Java has no other access to this clock.
  private static final MethodHandle CLOCK_GETTIME =
      Linker.nativeLinker()
          .downcallHandle(
              Linker.nativeLinker().defaultLookup().findOrThrow("clock_gettime"),
              FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS));

  private static final long NAMESPACE_OFFSET_NS = namespaceOffsetNs();

  private BootClock() {}

  /** Nanoseconds since the machine booted. Any thread may call this. */
  public static long nanos() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment time = arena.allocate(JAVA_LONG, 2);
      if ((int) CLOCK_GETTIME.invokeExact(CLOCK_BOOTTIME, time) != 0) {
        throw new UnsupportedOperationException("clock_gettime failed");
      }
      long seconds = time.getAtIndex(JAVA_LONG, 0);
      return seconds * 1_000_000_000 + time.getAtIndex(JAVA_LONG, 1) - NAMESPACE_OFFSET_NS;
    } catch (Error e) {
      throw e;
    } catch (Throwable e) {
      throw new IllegalStateException("cannot read CLOCK_BOOTTIME", e);
    }
  }

  /** What this process's time namespace adds to the machine's clock; see time_namespaces(7). */
  private static long namespaceOffsetNs() {
    try {
      for (String line : Files.readAllLines(Path.of("/proc/self/timens_offsets"))) {
        String[] fields = line.strip().split("\\s+", -1);
        // Linux 5.6 names the clock by its number.
        if (fields[0].equals("boottime") || fields[0].equals("7")) {
          return Long.parseLong(fields[1]) * 1_000_000_000 + Long.parseLong(fields[2]);
        }
      }
      return 0;
    } catch (NoSuchFileException e) {
      return 0; // The kernel has no time namespaces.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
