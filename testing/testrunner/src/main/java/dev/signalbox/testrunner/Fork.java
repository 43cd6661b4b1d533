package dev.signalbox.testrunner;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** Starts and supervises one test JVM. */
record Fork(TestModule module, BatchQueue queue, Options options, boolean strict) {
  private static final int SHUTDOWN_SECONDS = 60;

  /**
   * JUnit's timeout cannot end a test that ignores interrupts. Two suites have tests whose own
   * timeouts are up to an hour.
   */
  private int stallMinutes() {
    return options.suites().contains(Suite.AIRFLOW) || options.suites().contains(Suite.S3)
        ? 65
        : 15;
  }

  /** Writes NUMBER.log and NUMBER.results into the directory of the queue. */
  void run(int number) throws IOException, InterruptedException {
    Path log = queue.directory().resolve(number + ".log");
    Path results = Files.createFile(queue.directory().resolve(number + Result.EXTENSION));
    Path temp = temporaryDirectory();
    ProcessBuilder builder = new ProcessBuilder(command(temp, results));
    // The developer's own logins must not redirect a test's commands.
    builder.environment().put("XDG_CONFIG_HOME", temp.resolve("config").toString());
    // Hundreds of servers would each spend seconds of CPU on it. WarmUpTest turns it on.
    builder.environment().put("SIGNALBOX_WARM_UP", "off");
    Process process =
        builder
            .directory(module.directory().toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    process.getOutputStream().close();
    boolean exited = await(process, results);
    if (!exited || process.exitValue() != 0) {
      String problem =
          exited
              ? "exited with code " + process.exitValue()
              : "finished no test in " + stallMinutes() + " minutes";
      new Result(
              Result.Kind.FAILED,
              Suite.DEFAULT,
              module.name(),
              0,
              "The test JVM " + problem + "; see " + log)
          .appendTo(results);
    }
    // A failed test may have left a mount below it.
    new ProcessBuilder("rm", "-rf", "--one-file-system", temp.toString())
        .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .start()
        .waitFor();
  }

  private boolean await(Process process, Path results) throws IOException, InterruptedException {
    while (!process.waitFor(1, TimeUnit.MINUTES)) {
      long idleMs = System.currentTimeMillis() - Files.getLastModifiedTime(results).toMillis();
      // A test that is run by name may be a long experiment.
      if (options.patterns().isEmpty() && idleMs > TimeUnit.MINUTES.toMillis(stallMinutes())) {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroy();
        process.waitFor(SHUTDOWN_SECONDS, TimeUnit.SECONDS);
        children.forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().waitFor();
        return false;
      }
    }
    return true;
  }

  /**
   * The embedded databases unpack themselves under fixed names, so each JVM needs its own. The name
   * is short because the path of a Unix socket is limited to 107 bytes.
   */
  private static Path temporaryDirectory() throws IOException {
    Path parent = Path.of(System.getProperty("java.io.tmpdir"));
    while (true) {
      try {
        return Files.createDirectory(
            parent.resolve("sb%04x".formatted(ThreadLocalRandom.current().nextInt(1 << 16))));
      } catch (FileAlreadyExistsException e) {
        // Try another name.
      }
    }
  }

  private List<String> command(Path temp, Path results) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-ea",
                "-Xmx1g",
                "-XX:+UseSerialGC",
                // Only the simulator computes long enough to repay the optimizing compiler.
                "-XX:TieredStopAtLevel=" + (module.name().equals("sim") ? 4 : 1),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "-Djava.io.tmpdir=" + temp,
                "-Djunit.jupiter.execution.timeout.default=240s",
                "-Dsignalbox.test.root=" + module.root(),
                "-Dsignalbox.test.drivers=" + module.directory().resolve("target/drivers")));
    command.addAll(options.properties());
    command.addAll(
        List.of(
            "-cp",
            module.classPath() + ":" + System.getProperty("java.class.path"),
            ForkMain.class.getName()));
    command.addAll(
        List.of(
            module.name(),
            queue.directory().toString(),
            results.toString(),
            Boolean.toString(strict)));
    return command;
  }
}
