package dev.signalbox.cli.command.testing;

import dev.signalbox.cli.pipeline.Coverage;
import dev.signalbox.cli.pipeline.JobTesting;
import dev.signalbox.cli.session.HelpOption;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.source.InputFile;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.ExitCode;
import dev.signalbox.cli.terminal.Style;
import dev.signalbox.cli.text.Cells;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.jobfile.JobFile;
import dev.signalbox.jobfile.testing.JobTest;
import dev.signalbox.jobfile.testing.TestFile;
import dev.signalbox.sql.lineage.JobTables;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.ToIntBiFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "test",
    customSynopsis = "signalbox test [OPTIONS] PATH…",
    description = {
      "Run the job tests in *.test.yaml files.",
      "",
      "Tests use the real scheduler with simulated time, so a year of scheduled runs finishes",
      "quickly. Tasks are not executed unless a test sets real: true."
    },
    footer = {
      "Exit codes: 0 all passed, 1 some failed, 2 invalid input.",
      "",
      "Examples:",
      "  signalbox test jobs/",
      "  signalbox test nightly.test.yaml --junit report.xml"
    })
public final class TestCommand implements Callable<Integer> {
  private static final String ENDING = ".test.yaml";

  /** Matches either "tests" or "expect", so a file with a typo in one still counts as a test. */
  private static final Pattern TEST_KEY = Pattern.compile("(?m)^\\W?tests\\b|\\bexpect\\b");

  private final ProcessContext context;
  private final ToIntBiFunction<ProcessContext, List<String>> cli;
  private final List<TestResult> results = new ArrayList<>();
  private final Coverage coverage = new Coverage();

  @Parameters(
      arity = "1..*",
      paramLabel = "PATH",
      description = "Test files, or directories to search recursively for *.test.yaml files.")
  private List<String> paths = new ArrayList<>();

  @Option(
      names = "--junit",
      paramLabel = "FILE",
      description = "Also write a JUnit XML report to this file.")
  private @Nullable Path junit;

  @Option(names = "--coverage", description = "Report the tasks and branches that no test reached.")
  private boolean showCoverage;

  @Option(names = "--json", description = "Print JSON, one line per test.")
  private boolean json;

  @Mixin HelpOption help = new HelpOption();

  /** {@code cli} runs a command line and returns its exit code. */
  public TestCommand(ProcessContext context, ToIntBiFunction<ProcessContext, List<String>> cli) {
    this.cli = cli;
    this.context = context;
  }

  @Override
  public Integer call() {
    long startNs = System.nanoTime();
    List<String> files = paths.stream().flatMap(path -> files(path).stream()).distinct().toList();
    if (files.isEmpty()) {
      throw CliException.usage(
          ErrorCode.CLI_FILE_NOT_FOUND,
          "no *" + ENDING + " files were found in " + String.join(", ", paths));
    }
    files.forEach(this::test);
    Path report = junit;
    if (report != null) {
      write(context.directory().resolve(report));
    }
    if (showCoverage) {
      Consumer<String> out = json ? context.terminal()::printErr : this::print;
      coverage.lines().forEach(line -> out.accept(line + "\n"));
    }
    long failed = results.stream().filter(result -> !result.passed()).count();
    if (!json) {
      double seconds = (System.nanoTime() - startNs) / 1e9;
      long passed = results.size() - failed;
      print(String.format(Locale.ROOT, "%d passed, %d failed (%.1f s)%n", passed, failed, seconds));
    }
    return failed == 0 ? ExitCode.SUCCEEDED : ExitCode.FAILED;
  }

  private void print(String text) {
    context.terminal().printOut(text);
  }

  private List<String> files(String path) {
    Path place = context.directory().resolve(path);
    if (!Files.isDirectory(place)) {
      return List.of(path);
    }
    String prefix = path.endsWith("/") ? path : path + "/";
    try (Stream<Path> all = Files.walk(place)) {
      return all.filter(file -> file.toString().endsWith(ENDING))
          .map(file -> prefix + place.relativize(file))
          .sorted()
          .filter(this::isJobTest)
          .toList();
    } catch (IOException | UncheckedIOException e) {
      throw CliException.cannotRead(path, e);
    }
  }

  /** Checks the content, because other tools use the suffix too: docker-compose.test.yaml. */
  private boolean isJobTest(String path) {
    String text = InputFile.read(context, path).exactText();
    boolean isTest = text.isBlank() || TEST_KEY.matcher(text).find();
    if (!isTest) {
      Session.say(context, "skipped " + path + ", which has no job tests");
    }
    return isTest;
  }

  private void test(String path) {
    InputFile file = InputFile.read(context, path);
    switch (TestFile.parse(file.bytes())) {
      case TestFile.Result.Bad bad -> throw InputFile.invalid(bad.problems(), path);
      case TestFile.Result.Good good -> {
        List<JobDefinition> jobs = jobs(path, good.jobs());
        if (!json) {
          print(path + "\n");
        }
        good.tests().forEach(test -> run(path, Path.of(file.directory()), jobs, test));
      }
    }
  }

  private void run(String path, Path directory, List<JobDefinition> jobs, JobTest test) {
    long startNs = System.nanoTime();
    JobTesting.Result found =
        JobTesting.resultOf(
            jobs,
            test,
            coverage,
            context.environment(),
            plan -> new RealTestServer(cli, context, directory, plan, test.setup().timeoutMs()));
    double seconds = (System.nanoTime() - startNs) / 1e9;
    TestResult result =
        new TestResult(path, test.name(), found.differences(), found.warnings(), seconds);
    results.add(result);
    print(json ? result.json() + "\n" : text(result));
  }

  private String text(TestResult result) {
    Style style = context.terminal().outStyle();
    String name = Cells.printable(result.test());
    StringBuilder text = new StringBuilder();
    text.append(result.passed() ? style.green("  ok      ") : style.red("  FAILED  ")).append(name);
    result
        .differences()
        .forEach(line -> text.append("\n            ").append(Cells.printable(line)));
    for (Warning warning : result.warnings()) {
      String line = "warning: %s [%s]".formatted(warning.describe(), warning.code());
      text.append("\n            ").append(style.yellow(Cells.printable(line)));
    }
    return text.append('\n').toString();
  }

  /** Loads the jobs that the test file names, or else the job file next to it. */
  private List<JobDefinition> jobs(String path, List<String> named) {
    int slash = path.lastIndexOf('/') + 1;
    List<String> files =
        named.isEmpty()
            ? List.of(beside(path))
            : named.stream()
                .map(name -> name.startsWith("/") ? name : path.substring(0, slash) + name)
                .toList();
    return files.stream()
        .flatMap(file -> InputFile.read(context, file).documents().stream())
        .map(TestCommand::job)
        .toList();
  }

  private String beside(String test) {
    String yaml = test.replace(ENDING, ".yaml");
    String python = test.replace(ENDING, ".py");
    Path directory = context.directory();
    return (Files.notExists(directory.resolve(yaml)) && Files.exists(directory.resolve(python)))
        ? python
        : yaml;
  }

  private static JobDefinition job(InputFile file) {
    JobFile.Result.Good job = InputFile.requireValid(file.parse(), file.shownName());
    return new JobDefinition(
        JobTables.addTo(job.spec()),
        job.priority(),
        job.schedule(),
        job.alerts(),
        file.exactText(),
        file.directory());
  }

  private void write(Path report) {
    try {
      Files.writeString(report, TestResult.junit(results));
    } catch (IOException e) {
      throw CliException.cannotWrite(report, e);
    }
  }
}
