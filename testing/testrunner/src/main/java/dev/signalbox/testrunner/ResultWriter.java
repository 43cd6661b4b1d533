package dev.signalbox.testrunner;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/** Writes each result as soon as it is known, so that a crash of the JVM loses none. */
final class ResultWriter implements TestExecutionListener {
  private static final int CLOCK_TICKS_PER_SECOND = 100;

  private record Start(long ns, long cpuTicks) {}

  private final Map<String, Start> starts = new ConcurrentHashMap<>();
  private final String module;
  private final Path file;
  private final boolean strict;
  private volatile boolean complete = true;

  ResultWriter(String module, Path file, boolean strict) {
    this.module = module;
    this.file = file;
    this.strict = strict;
  }

  /** Whether every result was written. JUnit only logs what a listener throws. */
  boolean complete() {
    return complete;
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    System.out.println("== " + test.getUniqueId());
    if (test.getUniqueIdObject().getSegments().size() == 2) {
      starts.put(test.getUniqueId(), new Start(System.nanoTime(), cpuTicks()));
    }
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    write(Result.Kind.SKIPPED, test, 0, reason);
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    switch (result.getStatus()) {
      case SUCCESSFUL -> {
        if (test.isTest()) {
          write(Result.Kind.PASSED, test, 0, "");
        }
      }
      case ABORTED -> aborted(test, result.getThrowable().map(Throwable::getMessage).orElse(""));
      case FAILED -> {
        StringWriter trace = new StringWriter().append(test.getDisplayName()).append(": ");
        result.getThrowable().ifPresent(e -> e.printStackTrace(new PrintWriter(trace)));
        System.out.println(trace);
        write(Result.Kind.FAILED, test, 0, trace.toString());
      }
    }
    Start start = starts.remove(test.getUniqueId());
    if (start != null) {
      String cpu = (cpuTicks() - start.cpuTicks()) / CLOCK_TICKS_PER_SECOND + " s CPU";
      write(Result.Kind.CLASS_TIME, test, (System.nanoTime() - start.ns()) / 1_000_000, cpu);
    }
  }

  private void aborted(TestIdentifier test, String reason) {
    if (strict && TestCase.of(module, test).suite() != Suite.ARGO) {
      write(
          Result.Kind.FAILED,
          test,
          0,
          "SIGNALBOX_TEST_STRICT=1 and a prerequisite is missing: " + reason);
    } else {
      write(Result.Kind.SKIPPED, test, 0, reason);
    }
  }

  private synchronized void write(
      Result.Kind kind, TestIdentifier id, long elapsedMs, String detail) {
    try {
      TestCase test = TestCase.of(module, id);
      String name = test.classLabel() + (test.method().isEmpty() ? "" : "#" + test.method());
      new Result(kind, test.suite(), name, elapsedMs, detail).appendTo(file);
    } catch (RuntimeException e) {
      complete = false;
      throw e;
    }
  }

  /** Of this JVM and the children that it has waited for: fields 14 to 17 in proc_pid_stat(5). */
  private static long cpuTicks() {
    try {
      return Stream.of(Files.readString(Path.of("/proc/self/stat")).split(" ", -1))
          .skip(13)
          .limit(4)
          .mapToLong(Long::parseLong)
          .sum();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
