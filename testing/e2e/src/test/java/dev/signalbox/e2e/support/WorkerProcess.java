package dev.signalbox.e2e.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A real worker without a server, to be killed and stopped. */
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

  /** Does not wait until it is ready: tasks do. */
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

  /** Its name in the cluster. */
  public String id() throws Exception {
    return Files.readString(dataDir.resolve("member")).strip();
  }

  public void killAndRestart() throws Exception {
    process.destroyForcibly().waitFor(30, TimeUnit.SECONDS);
    process = spawn();
  }

  /** STOP, CONT. */
  public void signal(String name) throws Exception {
    Shell.signal(name, process.pid());
  }

  @Override
  public void close() throws IOException {
    process.destroyForcibly().onExit().join();
    KeeperProcess.kill(dataDir);
  }
}
