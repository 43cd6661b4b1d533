package dev.signalbox.jobfile.template;

import dev.signalbox.core.job.Bounds;
import dev.signalbox.jobfile.template.TemplateResult.Status;
import dev.signalbox.jobfile.yaml.Problems;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A child JVM that renders templates, one request at a time. A template can call any method of a
 * string, and a JVM can neither limit the memory of a thread nor stop one. Only a process has
 * limits that hold whatever the template does.
 */
final class TemplateProcess {
  /**
   * The limits for all templates of one request.
   *
   * @param cpu the main time limit, which is independent of machine load
   * @param elapsed ends a process that hangs without using the CPU
   */
  record Limits(int heapMib, Duration cpu, Duration elapsed) {
    static final Limits DEFAULT = new Limits(128, Duration.ofSeconds(5), Duration.ofMinutes(2));
  }

  private static final int POLL_MS = 50;
  private static final int EXIT_SECONDS = 10;

  /** Loads the template engine, which takes seconds of CPU time on a slow machine. */
  private static final TemplateRequest WARM_UP =
      new TemplateRequest(
          false, Map.of("warm-up.j2", "{{ 1 + 1 }}".getBytes(StandardCharsets.UTF_8)), Map.of(), 0);

  private static final List<String> FLAGS =
      List.of(
          "-Xms16m",
          "-Xss2m",
          "-XX:MaxMetaspaceSize=96m",
          "-XX:+ExitOnOutOfMemoryError",
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-XX:-UsePerfData",
          "-XX:+DisplayVMOutputToStderr",
          "-Xlog:disable",
          "--sun-misc-unsafe-memory-access=allow",
          "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
          "-Dslf4j.internal.verbosity=ERROR");

  private final Limits limits;
  private final Process process;

  /** The CPU time that the process had used when it got the current request; null until then. */
  private volatile @Nullable Duration cpuBefore;

  private boolean warm;

  TemplateProcess(Limits limits) throws IOException {
    this.limits = limits;
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("-Xmx" + limits.heapMib() + "m");
    command.addAll(FLAGS);
    command.addAll(List.of("-cp", classPath(), TemplateProgram.class.getName()));
    // The parent's working directory may be deleted, which prevents a JVM from starting.
    ProcessBuilder builder = new ProcessBuilder(command).directory(new File("/"));
    // Variables may hold credentials, and _JAVA_OPTIONS could override the memory limits.
    builder.environment().keySet().removeIf(name -> !name.matches("LANG|LC_.*|TZ|LD_LIBRARY_PATH"));
    process = builder.start();
  }

  private static String classPath() {
    return Stream.of(System.getProperty("java.class.path", "").split(File.pathSeparator, -1))
        .map(entry -> Path.of(entry).toAbsolutePath().toString())
        .collect(Collectors.joining(File.pathSeparator));
  }

  boolean isAlive() {
    return process.isAlive();
  }

  /** Returns each template's result in order, stopping after the first fatal error. */
  List<TemplateResult> run(TemplateRequest request) throws InterruptedException {
    List<TemplateResult> results = new CopyOnWriteArrayList<>();
    cpuBefore = null;
    // Reading a pipe has no timeout, so another thread does it.
    var exchange = new FutureTask<>(() -> warmExchange(request, results));
    Thread.ofPlatform().name("template-process").daemon().start(exchange);
    Failure failure;
    try {
      await(exchange);
      return List.copyOf(results);
    } catch (ExecutionException e) {
      failure = exitReason(e);
    } catch (Failure e) {
      failure = e;
    } catch (InterruptedException e) {
      process.destroyForcibly();
      throw e;
    }
    List<String> templates = request.templates();
    List<TemplateResult> all =
        new ArrayList<>(results.stream().limit(templates.size() - 1L).toList());
    process.destroyForcibly().waitFor(EXIT_SECONDS, TimeUnit.SECONDS);
    String name = templates.get(all.size());
    all.add(
        new TemplateResult(
            name, failure.status, Bounds.message(name + ": " + failure.getMessage())));
    return all;
  }

  /** Warms up a new process first, so its startup does not count toward the CPU limit. */
  private int warmExchange(TemplateRequest request, List<TemplateResult> results)
      throws IOException {
    if (!warm) {
      exchange(WARM_UP, new ArrayList<>());
      warm = true;
    }
    cpuBefore = cpu();
    return exchange(request, results);
  }

  private int exchange(TemplateRequest request, List<TemplateResult> results) throws IOException {
    byte[] bytes = request.encode();
    DataOutputStream out = new DataOutputStream(process.getOutputStream());
    out.writeInt(bytes.length);
    out.write(bytes);
    out.flush();
    DataInputStream in = new DataInputStream(process.getInputStream());
    for (String name : request.templates()) {
      results.add(TemplateResult.read(name, in));
      if (results.getLast().ends(request)) {
        break;
      }
    }
    return results.size();
  }

  private void await(Future<?> exchange) throws InterruptedException, ExecutionException, Failure {
    long startNs = System.nanoTime();
    while (true) {
      try {
        exchange.get(POLL_MS, TimeUnit.MILLISECONDS);
        return;
      } catch (TimeoutException e) {
        Duration before = cpuBefore;
        if (before != null && cpu().minus(before).compareTo(limits.cpu()) > 0) {
          throw new Failure(
              Status.OVER_LIMIT,
              "the job's templates need more than " + limits.cpu().toSeconds() + " s of CPU time");
        }
        if (System.nanoTime() - startNs > limits.elapsed().toNanos()) {
          throw new Failure(
              Status.UNAVAILABLE,
              "the template process did not respond within " + limits.elapsed().toSeconds() + " s");
        }
      }
    }
  }

  private Duration cpu() {
    return process.info().totalCpuDuration().orElse(Duration.ZERO);
  }

  private Failure exitReason(ExecutionException cause) throws InterruptedException {
    if (!process.waitFor(EXIT_SECONDS, TimeUnit.SECONDS)) {
      return new Failure(Status.UNAVAILABLE, "the template process failed: " + cause.getMessage());
    }
    return switch (process.exitValue()) {
      case TemplateProgram.OUT_OF_MEMORY ->
          new Failure(
              Status.OVER_LIMIT, "it needs more than " + limits.heapMib() + " MiB of memory");
      case TemplateProgram.STACK_OVERFLOW ->
          new Failure(Status.OVER_LIMIT, "it is nested too deeply");
      default ->
          new Failure(
              Status.UNAVAILABLE,
              "the template process exited with code " + process.exitValue() + firstErrorLine());
    };
  }

  private String firstErrorLine() {
    try {
      String text = new String(process.getErrorStream().readNBytes(1024), StandardCharsets.UTF_8);
      return text.lines().findFirst().map(line -> ": " + Problems.printable(line)).orElse("");
    } catch (IOException e) {
      return "";
    }
  }

  /** A failure after which the child process must be discarded. */
  private static final class Failure extends Exception {
    private static final long serialVersionUID = 1;

    private final Status status;

    Failure(Status status, String why) {
      super(why);
      this.status = status;
    }
  }
}
