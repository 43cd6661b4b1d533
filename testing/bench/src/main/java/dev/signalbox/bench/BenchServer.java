package dev.signalbox.bench;

import com.google.protobuf.Duration;
import dev.signalbox.api.v1.Command;
import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.FetchResponse;
import dev.signalbox.api.v1.JobSpec;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.api.v1.TaskSpec;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A real server in a process of its own, as users start it. */
final class BenchServer implements AutoCloseable {
  private static final long WARM_UP_SECONDS_MAX = Long.getLong("signalbox.warmUpSeconds", 300);

  private final Path dataDir;
  private final Process process;
  private final ManagedChannel channel;
  private final double readyMs;
  private final String address;

  private BenchServer(Path dataDir, Process process, String address, double readyMs) {
    this.dataDir = dataDir;
    this.process = process;
    this.readyMs = readyMs;
    this.address = address;
    this.channel = channel(address);
  }

  static Path root() {
    return Path.of(System.getProperty("signalbox.home", ".")).toAbsolutePath().normalize();
  }

  /** Where child processes log, so that the benchmark prints only its table. */
  static ProcessBuilder.Redirect log() {
    return ProcessBuilder.Redirect.appendTo(root().resolve("target/bench.log").toFile());
  }

  static Path newDataDir() throws IOException {
    return Files.createTempDirectory("signalbox-bench");
  }

  /** Starts a server and waits for its ready line. */
  static BenchServer start(Path dataDir, String... more) throws IOException {
    return startFrom(Build.current(), dataDir, more);
  }

  /** Waits for the server's JIT warm-up, which would compete with a benchmark for the CPU. */
  BenchServer afterWarmUp() throws IOException, InterruptedException {
    long beganNs = System.nanoTime();
    Thread.sleep(2_000);
    while (Files.exists(dataDir.resolve("warm-up.tmp"))) {
      if (System.nanoTime() - beganNs > TimeUnit.SECONDS.toNanos(WARM_UP_SECONDS_MAX)) {
        throw new IllegalStateException(
            "the warm-up has not ended after %d s; the server's threads:\n%s"
                .formatted(WARM_UP_SECONDS_MAX, threadDump()));
      }
      Thread.sleep(500);
    }
    return this;
  }

  /** Unlike {@code Thread.print}, this dump includes virtual threads. */
  private String threadDump() throws IOException, InterruptedException {
    Path dump = dataDir.resolve("threads.txt");
    jcmd(pid(), "Thread.dump_to_file", dump.toString());
    return Files.readString(dump);
  }

  /** Runs a diagnostic command in a JVM, and returns its output. */
  static String jcmd(long pid, String... command) throws IOException, InterruptedException {
    List<String> line = new ArrayList<>();
    line.add(Path.of(System.getProperty("java.home"), "bin", "jcmd").toString());
    line.add(Long.toString(pid));
    line.addAll(List.of(command));
    return Build.output(new ProcessBuilder(line));
  }

  /** Starts a server with extra JVM options. */
  static BenchServer startWith(String options, Path dataDir, String... more) throws IOException {
    return startFrom(Build.current().with("SIGNALBOX_SERVER_OPTS", options), dataDir, more);
  }

  static BenchServer startFrom(Build build, Path dataDir, String... more) throws IOException {
    List<String> command = new ArrayList<>(List.of("server"));
    command.addAll(List.of("--data-dir", dataDir.toString(), "--listen", "127.0.0.1:0"));
    command.addAll(List.of("--http", "127.0.0.1:0"));
    command.addAll(List.of(more));
    long beganNs = System.nanoTime();
    Process process = build.command(command).start();
    readyLine(process);
    double readyMs = (System.nanoTime() - beganNs) / 1e6;
    String address = Files.readAllLines(dataDir.resolve("server.address")).getFirst();
    return new BenchServer(dataDir, process, address, readyMs);
  }

  /** Waits for the line that begins with "ready", skipping any messages from the JVM. */
  static String readyLine(Process process) throws IOException {
    // Left open, because a closed pipe would end the process at its next write.
    BufferedReader out = process.inputReader();
    String line = out.readLine();
    while (line != null && !line.startsWith("ready")) {
      line = out.readLine();
    }
    if (line == null) {
      throw new IOException("the server ended before it was ready; see " + log().file());
    }
    return line;
  }

  static ManagedChannel channel(String address) {
    return NettyChannelBuilder.forTarget(address).usePlaintext().directExecutor().build();
  }

  String address() {
    return address;
  }

  /** The web UI's address, with a slash at its end. */
  String uiUrl() throws IOException {
    return "http://" + httpAddress() + "/ui/";
  }

  String httpAddress() throws IOException {
    return Files.readAllLines(dataDir.resolve("server.address")).get(1);
  }

  Path dataDir() {
    return dataDir;
  }

  double readyMs() {
    return readyMs;
  }

  ManagedChannel channel() {
    return channel;
  }

  SignalboxGrpc.SignalboxBlockingStub blocking() {
    return SignalboxGrpc.newBlockingStub(channel);
  }

  SignalboxGrpc.SignalboxFutureStub async() {
    return SignalboxGrpc.newFutureStub(channel);
  }

  /** Fetches a run's output until a page matches {@code enough} or is the last, and returns it. */
  FetchResponse fetchUntil(String submitted, Predicate<FetchResponse> enough) {
    FetchRequest.Builder request =
        FetchRequest.newBuilder().setWait(Duration.newBuilder().setSeconds(30));
    String token = submitted;
    while (true) {
      FetchResponse page = blocking().fetch(request.setToken(token).build());
      if (page.getEnd() || enough.test(page)) {
        return page;
      }
      token = page.getToken();
    }
  }

  /** Fetches until the run ends, and returns the last page. */
  FetchResponse fetchAll(String submitted) {
    return fetchUntil(submitted, page -> false);
  }

  long pid() {
    return process.pid();
  }

  static RunRequest command(String queue, String... argv) {
    TaskSpec task =
        TaskSpec.newBuilder()
            .setName("main")
            .setCommand(Command.newBuilder().addAllArgv(List.of(argv)))
            .build();
    return RunRequest.newBuilder()
        .setSpec(JobSpec.newBuilder().setName("bench").setQueue(queue).addTasks(task))
        .build();
  }

  /** Blocks a queue of concurrency 1 with a run that never ends. */
  void park(String queue) {
    blocking().run(command(queue, "sleep", "100000"));
  }

  /** Kills the server, and keeps its data directory. */
  void kill() throws InterruptedException {
    channel.shutdownNow();
    process.destroyForcibly().waitFor();
  }

  /** Stops the server, forcibly if necessary, and keeps its data directory. */
  void stop() {
    channel.shutdownNow();
    process.destroy();
    boolean ended =
        process.onExit().thenApply(p -> true).completeOnTimeout(false, 30, TimeUnit.SECONDS).join();
    if (!ended) {
      process.destroyForcibly().onExit().join();
    }
  }

  @Override
  public void close() throws IOException {
    stop();
    delete(dataDir);
  }

  static void delete(Path directory) throws IOException {
    killRemainingProcesses(directory);
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(path);
      }
    }
  }

  /** The processes with an argument in this directory: a server and its task supervisor. */
  static Stream<ProcessHandle> processesOf(Path directory) {
    return ProcessHandle.allProcesses()
        .filter(process -> arguments(process).anyMatch(each -> isWithin(each, directory)));
  }

  /** Reads /proc, because {@link ProcessHandle.Info} omits arguments after a long class path. */
  private static Stream<String> arguments(ProcessHandle process) {
    try {
      byte[] line = Files.readAllBytes(Path.of("/proc/" + process.pid() + "/cmdline"));
      return Arrays.stream(new String(line, StandardCharsets.UTF_8).split("\0", -1));
    } catch (IOException ended) {
      return Stream.empty();
    }
  }

  private static boolean isWithin(String argument, Path directory) {
    return (argument + "/").startsWith(directory + "/");
  }

  /** Kills the directory's task supervisor and its tasks, which outlive the server by design. */
  private static void killRemainingProcesses(Path directory) {
    processesOf(directory)
        .forEach(
            supervisor -> {
              supervisor.descendants().forEach(ProcessHandle::destroyForcibly);
              supervisor.destroyForcibly();
            });
  }
}
