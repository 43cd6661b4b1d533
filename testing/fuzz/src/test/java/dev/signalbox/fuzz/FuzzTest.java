package dev.signalbox.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.codec.ByteWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs Jazzer in a JVM of its own. docs/development/fuzzing.md describes the properties. */
@Tag("slow")
@Tag("long")
class FuzzTest {
  static final Path ROOT = Path.of(System.getProperty("signalbox.test.root", "../.."));
  static final int BYTES_MAX = 4096;

  /** The fuzzing time. 0 selects a short run, which tries the same inputs for the same seed. */
  private static final long SECONDS = Long.getLong("signalbox.fuzz.seconds", 0);

  private static final int SHORT_RUN_INPUTS = 20_000;

  /** Jazzer takes 0 as a request for a random seed. */
  private static final long SEED = 1 + Long.getLong("signalbox.seed", 0);

  /** A file to try instead of fuzzing, such as one that an earlier run has saved. */
  private static final String INPUT = System.getProperty("signalbox.fuzz.input", "");

  /** Jazzer's injection detectors (network, files, SQL and so on), which parsers never trigger. */
  private static final List<String> SANITIZERS =
      List.of(
          "ClojureLangHooks",
          "Deserialization",
          "ExpressionLanguageInjection",
          "FilePathTraversal",
          "LdapInjection",
          "NamingContextLookup",
          "OsCommandInjection",
          "ReflectiveCall",
          "RegexInjection",
          "RegexRoadblocks",
          "ScriptEngineInjection",
          "ServerSideRequestForgery",
          "SqlInjection",
          "TemplateInjection",
          "UnsafeSanitizer",
          "XPathInjection",
          "XmlParserSsrfGuidance");

  @Test
  @Timeout(value = 7, unit = TimeUnit.DAYS)
  void noInputBreaksAParser() throws Exception {
    if (!INPUT.isEmpty()) {
      JazzerEntry.fuzzerTestOneInput(Files.readAllBytes(ROOT.resolve(INPUT)));
      return;
    }
    Path directory = ROOT.resolve("target/fuzz/" + JazzerEntry.NAME).toAbsolutePath();
    Path log = Files.createDirectories(directory).resolve("log");
    Process jazzer =
        new ProcessBuilder(command(directory))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      assertThat(jazzer.waitFor(SECONDS + 600, TimeUnit.SECONDS)).as("%s ends", log).isTrue();
    } finally {
      jazzer.destroyForcibly();
    }
    List<String> lines = Files.readAllLines(log, StandardCharsets.ISO_8859_1);
    List<String> report = lines.stream().filter(line -> !line.matches("(INFO:|#\\d).*")).toList();
    assertThat(jazzer.exitValue()).as("%s:%n%s", log, String.join("\n", report)).isZero();
    // If Jazzer cannot read our class files, it still succeeds but fuzzes without coverage
    // guidance. Check its log to confirm that it instrumented them.
    assertThat(lines)
        .anyMatch(line -> line.matches("INFO: Instrumented dev\\.signalbox\\.(?!fuzz).*"))
        .noneMatch(line -> line.contains("Failed to instrument"))
        .anyMatch(line -> line.matches("#\\d+\\s+DONE.*"));
  }

  private static List<String> command(Path directory) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=" + (SECONDS > 0 ? 4 : 1),
                "-XX:+EnableDynamicAgentLoading",
                "-XX:-OmitStackTraceInFastThrow",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-D" + JazzerEntry.PROPERTY + "=" + JazzerEntry.NAME,
                "-cp",
                System.getProperty("java.class.path"),
                "com.code_intelligence.jazzer.Jazzer",
                "--target_class=" + JazzerEntry.class.getName(),
                "--instrumentation_includes=dev.signalbox.**",
                "--custom_hook_includes=dev.signalbox.**",
                "-max_len=" + BYTES_MAX,
                "-timeout=60",
                "-seed_inputs=@" + writeSeeds(directory.resolve("seeds"))));
    command.add(
        SANITIZERS.stream()
            .map(name -> "com.code_intelligence.jazzer.sanitizers." + name)
            .collect(Collectors.joining(":", "--disabled_hooks=", "")));
    if (SECONDS > 0) {
      command.add("-max_total_time=" + SECONDS);
      command.add(Files.createDirectories(directory.resolve("corpus")).toString());
    } else {
      // Tracing comparisons helps to find keywords, but makes text parsers ten times slower.
      command.addAll(List.of("--trace=cov", "-seed=" + SEED, "-runs=" + SHORT_RUN_INPUTS));
    }
    return command;
  }

  /** Writes the seeds and a list of them, because directory order depends on the file system. */
  private static Path writeSeeds(Path directory) throws IOException {
    Files.createDirectories(directory);
    List<String> files = new ArrayList<>();
    for (Target target : JazzerEntry.TARGETS) {
      for (byte[] seed : target.seeds()) {
        ByteWriter input = new ByteWriter(seed.length + 1).u8(JazzerEntry.TARGETS.indexOf(target));
        Path file = directory.resolve(target + "-" + files.size());
        files.add(Files.write(file, input.raw(seed, 0, seed.length).toByteArray()).toString());
      }
    }
    return Files.writeString(directory.resolve("list"), String.join(",", files));
  }
}
