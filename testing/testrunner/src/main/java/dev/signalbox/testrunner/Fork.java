package dev.signalbox.testrunner;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Starts and supervises one test JVM. */
record Fork(TestModule module, BatchQueue queue, Options options, boolean strict) {
  static final int SHUTDOWN_SECONDS = 60;
  static final String SEED_VARIABLE = "SIGNALBOX_TEST_SEED";

  /** Environment variables that would point tests at the developer's servers or accounts. */
  private static final Pattern FOREIGN_VARIABLES =
      Pattern.compile(
          "SIGNALBOX_(?!TEST_|JAVA_HOME|JDK_|REBUILD).*|(DOCKER|AWS|GIT|KUBERNETES)_.*|KUBECONFIG|PG[A-Z]+"
              + "|XDG_(DATA|STATE)_HOME|JAVA_TOOL_OPTIONS|JDK_JAVA_OPTIONS|_JAVA_OPTIONS|NO_COLOR|COLUMNS");

  /** Returns the seed from the environment. If it is unset, randomized tests use fixed seeds. */
  static Optional<String> seed() {
    return Optional.ofNullable(System.getenv(SEED_VARIABLE)).filter(seed -> !seed.isEmpty());
  }

  /** How long a JVM may stall until it is killed. JUnit cannot end tests that ignore interrupts. */
  private int stallMinutes() {
    return options.suites().stream().anyMatch(Suite::hasLongTimeouts) ? 65 : 15;
  }

  /** The JVM's TieredStopAtLevel. Only simulations and log replays run long enough for C2. */
  private int compilerTier() {
    boolean computes = List.of("sim", "core").contains(module.name());
    return computes && !options.suites().equals(Set.of(Suite.DEFAULT)) ? 4 : 1;
  }

  /** Writes NUMBER.log and NUMBER.results into the directory of the queue. */
  void run(int number) throws IOException, InterruptedException {
    Path log = queue.directory().resolve(number + ".log");
    Path results = Files.createFile(queue.directory().resolve(number + Result.EXTENSION));
    Path temp = temporaryDirectory();
    ProcessBuilder builder = new ProcessBuilder(command(temp, results));
    builder.environment().keySet().removeIf(FOREIGN_VARIABLES.asMatchPredicate());
    // Hide the developer's saved logins and Docker contexts from the tests.
    builder.environment().put("DOCKER_CONFIG", temp.resolve("docker").toString());
    builder.environment().put("XDG_CONFIG_HOME", temp.resolve("config").toString());
    // Set these as the launcher does, for programs embedded in a test and their child processes.
    builder.environment().put("LC_ALL", "C.UTF-8");
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    // Disable the JIT warm-up at server start. It takes seconds of CPU, and the tests start
    // hundreds of servers. WarmUpTest enables it again.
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
      Result.failureOf(module, "The test JVM " + problem + "; see " + log).appendTo(results);
    }
    // Delete with --one-file-system, because a failed test may have left a file system mounted
    // below the temporary directory.
    new ProcessBuilder("rm", "-rf", "--one-file-system", temp.toString())
        .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .start()
        .waitFor();
  }

  private boolean await(Process process, Path results) throws IOException, InterruptedException {
    while (!process.waitFor(1, TimeUnit.MINUTES)) {
      long idleMs = System.currentTimeMillis() - Files.getLastModifiedTime(results).toMillis();
      // Kill a JVM that has stopped reporting results, unless the user selected tests by name:
      // those may be experiments that run for a long time.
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
   * Creates a directory for one JVM, because embedded databases unpack under fixed names. Its name
   * is short because a Unix socket's path is limited to 107 bytes.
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
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    List<String> command =
        new ArrayList<>(
            List.of(
                java,
                "-Xmx16m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                Subreaper.class.getName(),
                java,
                "-ea",
                // A large heap avoids full GCs, which outlast embedded servers' election timeout.
                "-Xms1g",
                "-Xmx2g",
                "-XX:MetaspaceSize=512m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=" + compilerTier(),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "-Djava.io.tmpdir=" + temp,
                "-Djunit.jupiter.execution.timeout.default=240s",
                "-Djunit.jupiter.execution.timeout.threaddump.enabled=true",
                "-Dsignalbox.test.root=" + module.root(),
                "-Dsignalbox.test.drivers=" + module.directory().resolve("target/drivers")));
    seed().ifPresent(seed -> command.add("-Dsignalbox.seed=" + seed));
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
