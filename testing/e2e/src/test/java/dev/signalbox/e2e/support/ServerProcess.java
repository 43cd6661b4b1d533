package dev.signalbox.e2e.support;

import dev.signalbox.api.v1.SignalboxGrpc;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** A real server on a data directory, to be talked to and killed. */
public final class ServerProcess implements AutoCloseable {
  /** Test servers exit before the optimizing compiler repays its CPU time. */
  public static final String QUICK_COMPILER = "-XX:TieredStopAtLevel=1";

  private final Path dataDir;
  private final List<String> arguments;
  private final Map<String, String> variables;
  private Path launcher;
  private int openFiles;
  private Process process;
  private ManagedChannel channel;

  private ServerProcess(
      Path launcher, Path dataDir, Map<String, String> variables, List<String> arguments)
      throws Exception {
    this.launcher = launcher;
    this.dataDir = dataDir;
    this.variables = variables;
    this.arguments = arguments;
    this.process = spawn();
    this.channel = connect();
  }

  public static ServerProcess start(Path dataDir, String... arguments) throws Exception {
    return new ServerProcess(Launcher.path(), dataDir, Map.of(), List.of(arguments));
  }

  /** With the warm-up, however busy the machine is. The test runner turns it off. */
  public static ServerProcess startWithWarmUp(Path dataDir, String... arguments) throws Exception {
    return new ServerProcess(
        Launcher.path(), dataDir, Map.of("SIGNALBOX_WARM_UP", "on"), List.of(arguments));
  }

  public static ServerProcess startRelease(Path launcher, Path dataDir, String... arguments)
      throws Exception {
    return new ServerProcess(launcher, dataDir, Map.of(), List.of(arguments));
  }

  /** Stops the server cleanly, and starts another release on its data directory. */
  public void switchTo(Path other) throws Exception {
    close();
    launcher = other;
    restart();
  }

  /** With more options for its JVM, which win. */
  public static ServerProcess startOn(String jvmOptions, Path dataDir) throws Exception {
    return new ServerProcess(
        Launcher.path(),
        dataDir,
        Map.of("SIGNALBOX_SERVER_OPTS", QUICK_COMPILER + " " + jvmOptions),
        List.of());
  }

  /** For a server that comes back where it was. */
  public static String freeAddress() throws IOException {
    return "127.0.0.1:" + Ports.reserve();
  }

  /** As after a power switch for this process alone: nothing is said, nothing is flushed. */
  public void kill() throws Exception {
    process.destroyForcibly().waitFor(30, TimeUnit.SECONDS);
    channel.shutdownNow();
  }

  /** Kills the process that starts and watches this server's tasks. */
  public void killKeeper() throws IOException {
    KeeperProcess.kill(dataDir);
  }

  /** STOP, CONT. */
  public void signal(String name) throws Exception {
    Shell.signal(name, process.pid());
  }

  /** The next lives may have so many files open; 0 for as many as this process. */
  public void limitOpenFiles(int count) {
    openFiles = count;
  }

  public void restart() throws Exception {
    process = spawn();
    channel = connect();
  }

  public Process process() {
    return process;
  }

  public Path dataDir() {
    return dataDir;
  }

  public String address() throws IOException {
    return Files.readAllLines(dataDir.resolve("server.address")).getFirst();
  }

  public String httpAddress() throws IOException {
    return Files.readAllLines(dataDir.resolve("server.address")).get(1);
  }

  public SignalboxGrpc.SignalboxBlockingStub api() {
    return SignalboxGrpc.newBlockingStub(channel).withDeadlineAfter(70, TimeUnit.SECONDS);
  }

  /** A stub of another service on the same port. */
  public <T> T stub(Function<Channel, T> of) {
    return of.apply(channel);
  }

  /** Memory of the process that is really there, in bytes. */
  public long residentBytes() throws IOException {
    for (String line : Files.readAllLines(Path.of("/proc/" + process.pid() + "/status"))) {
      if (line.startsWith("VmRSS:")) {
        return Long.parseLong(line.replaceAll("[^0-9]", "")) * 1024;
      }
    }
    throw new IOException("no VmRSS of " + process.pid());
  }

  private Process spawn() throws Exception {
    Files.createDirectories(dataDir);
    Files.deleteIfExists(dataDir.resolve("server.address"));
    List<String> command = new ArrayList<>();
    if (openFiles > 0) {
      command.addAll(List.of("sh", "-c", "ulimit -n " + openFiles + "; exec \"$@\"", "sh"));
    }
    command.add(launcher.toString());
    command.add("server");
    command.addAll(List.of("--data-dir", dataDir.toString()));
    command.addAll(List.of("--listen", "127.0.0.1:0", "--http", "127.0.0.1:0"));
    command.addAll(arguments);
    Path log = dataDir.resolveSibling(dataDir.getFileName() + ".out");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().put("SIGNALBOX_SERVER_OPTS", QUICK_COMPILER);
    builder.environment().putAll(variables);
    Process started = builder.start();
    try {
      Await.until(
          "the server is ready",
          () -> Files.exists(dataDir.resolve("server.address")) || !started.isAlive());
    } catch (AssertionError e) {
      started.destroyForcibly();
      throw new AssertionError(e.getMessage() + "; its log:\n" + Files.readString(log), e);
    }
    if (!started.isAlive()) {
      throw new IllegalStateException("the server ended: " + Files.readString(log));
    }
    return started;
  }

  private ManagedChannel connect() throws IOException {
    return NettyChannelBuilder.forTarget(address()).usePlaintext().build();
  }

  @Override
  public void close() {
    stop();
  }

  /** With SIGTERM. */
  public void stop() {
    channel.shutdownNow();
    process.destroy();
    boolean ended =
        process.onExit().thenApply(p -> true).completeOnTimeout(false, 20, TimeUnit.SECONDS).join();
    if (!ended) {
      process.destroyForcibly();
    }
  }
}
