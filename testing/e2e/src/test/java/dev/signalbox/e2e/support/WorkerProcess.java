package dev.signalbox.e2e.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A standalone worker process that tests can kill and pause. */
public final class WorkerProcess implements AutoCloseable {
  private final Path dataDir;
  private final List<String> arguments;
  private Path launcher;
  private Process process;

  private WorkerProcess(Path launcher, Path dataDir, List<String> arguments) throws Exception {
    this.launcher = launcher;
    this.dataDir = dataDir;
    this.arguments = arguments;
    this.process = spawn();
  }

  /** Starts a worker without waiting for it. Tasks stay queued until it is ready. */
  public static WorkerProcess start(Path dataDir, String... arguments) throws Exception {
    return startRelease(Launcher.path(), dataDir, arguments);
  }

  public static WorkerProcess startRelease(Path launcher, Path dataDir, String... arguments)
      throws Exception {
    return new WorkerProcess(launcher, dataDir, List.of(arguments));
  }

  /** Stops the worker cleanly, and starts another release on its data directory. */
  public void switchTo(Path other) throws Exception {
    process.destroy();
    process.waitFor();
    launcher = other;
    process = spawn();
  }

  private Process spawn() throws Exception {
    List<String> command =
        new ArrayList<>(List.of(launcher.toString(), "worker", "--data-dir", dataDir.toString()));
    command.addAll(arguments);
    Path log = dataDir.resolveSibling(dataDir.getFileName() + ".out");
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put("SIGNALBOX_SERVER_OPTS", TestServer.QUICK_COMPILER);
    return builder
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .start();
  }

  /** The worker's id in the cluster. */
  public String id() throws Exception {
    return Files.readString(dataDir.resolve("member")).strip();
  }

  public long pid() {
    return process.pid();
  }

  public void killAndRestart() throws Exception {
    process.destroyForcibly().waitFor(30, TimeUnit.SECONDS);
    process = spawn();
  }

  /** Waits until the worker has exited, and returns its exit code. */
  public int awaitExit() throws InterruptedException {
    return process.waitFor();
  }

  public String log() throws IOException {
    return Files.readString(dataDir.resolveSibling(dataDir.getFileName() + ".out"));
  }

  /** Sends a signal such as STOP or CONT. */
  public void signal(String name) throws Exception {
    Shell.signal(name, process.pid());
  }

  @Override
  public void close() throws IOException {
    process.destroyForcibly().onExit().join();
    SupervisorProcesses.kill(dataDir);
  }
}
