package dev.signalbox.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Shell;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;

/** A fake checkout: the real build scripts, one source file, and stubs for Maven and the JDK. */
final class MockCheckout {
  /** The stub JDK has version 99, and the scripts are set to require it, so no real JDK matches. */
  private static final String CREATE =
      """
      set -e
      mocks=$0/testing/e2e/src/test/resources/mock-checkout
      mkdir -p "$1"/{jdk/bin,home,'a checkout'/cli/src/main}
      cd "$1/a checkout"
      cp -R "$0"/{bin,build,dev} "$mocks/mvnw" .
      sed -i 's/^JDK_MAJOR_MIN=.*/JDK_MAJOR_MIN=99/' build/jdk.sh
      : >build/jdk-downloads.txt
      echo '  <version>1.0</version>' >pom.xml
      printf one >cli/src/main/Main.java
      touch builds.log
      cp "$mocks/java" ../jdk/bin/java
      cp "$mocks/java" ../jdk/bin/javac
      echo 'JAVA_VERSION="99"' >../jdk/release
      """;

  private final Path directory;

  MockCheckout(Path directory) throws Exception {
    this.directory = directory.toRealPath();
    Shell.run(CREATE, Launcher.root().toString(), this.directory.toString()).orThrow();
  }

  Path file(String name) {
    return directory.resolve("a checkout").resolve(name);
  }

  /** Starts a line of bash in the checkout. */
  Process start(String line) throws IOException {
    ProcessBuilder builder = new ProcessBuilder("bash", "-c", line).directory(file("").toFile());
    Map<String, String> variables = builder.environment();
    variables.keySet().retainAll(Set.of("PATH"));
    variables.put("HOME", directory.resolve("home").toString());
    variables.put("JAVA_HOME", directory.resolve("jdk").toString());
    return builder.start();
  }

  /** Runs a bash command, and waits until all its processes have closed stdout and stderr. */
  Launcher.Result run(String line) throws Exception {
    Process process =
        start(
            "set -o pipefail; { (set +o pipefail\n"
                + line
                + "\n) 2>&1 >&3 | cat >&2; } 3>&1 | cat");
    process.getOutputStream().close();
    String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    String err = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Launcher.Result(process.waitFor(), out, err);
  }

  /** Runs a bash command that must succeed, and returns its standard output. */
  String output(String line) throws Exception {
    Launcher.Result result = run(line);
    assertThat(result.exitCode()).as("%s: %s", line, result.err()).isZero();
    return result.out();
  }

  /** Runs a command that edits the source, once file timestamps are newer than the last build. */
  void edit(String line) throws Exception {
    output(
        "until touch clock && [[ clock -nt target/dist/stamp && clock -nt target/dist/sources ]];"
            + " do sleep 0.01; done; "
            + line);
  }

  int builds() throws IOException {
    return Files.readAllLines(file("builds.log")).size();
  }

  /**
   * Runs {@code ./dev clean}, which also stops any background process that is creating JVM start-up
   * caches.
   */
  void clean() throws Exception {
    output("./dev clean");
  }
}
