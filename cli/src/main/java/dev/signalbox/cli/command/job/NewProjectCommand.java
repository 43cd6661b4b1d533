package dev.signalbox.cli.command.job;

import dev.signalbox.cli.session.HelpOption;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.ExitCode;
import dev.signalbox.core.error.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code signalbox init}: writes the project of {@code examples/project}. */
@Command(
    name = "init",
    description = {
      "Create a project with a job, its tests and a CI step.",
      "",
      "The job has Python, dbt and SQL tasks. An existing README.md or .gitignore is kept.",
      "If another file of the project exists, nothing is written.",
      ""
    },
    footer = {"", "Examples:", "  signalbox init weather"})
public final class NewProjectCommand implements Callable<Integer> {
  private static final List<String> FILES =
      List.of(
          "jobs/daily.yaml",
          "jobs/daily.test.yaml",
          "etl/weather.py",
          "dbt/dbt_project.yml",
          "dbt/models/daily_weather.sql",
          "dbt/models/monthly_weather.sql",
          "dbt/models/schema.yml",
          "data/weather.csv",
          "requirements.txt",
          ".github/workflows/jobs.yml");

  /** Not a resource, because Maven leaves files of this name out of jars. */
  private static final String GITIGNORE =
"""
.env
.venv/
__pycache__/
*.duckdb
*.duckdb.wal
dbt/dbt_packages/
dbt/logs/
dbt/target/
""";

  private final ProcessContext context;

  @Mixin HelpOption help = new HelpOption();

  @Parameters(
      paramLabel = "DIR",
      arity = "0..1",
      description = "The project's directory. Default: the current one.")
  private String directory = ".";

  public NewProjectCommand(ProcessContext context) {
    this.context = context;
  }

  @Override
  public Integer call() {
    List<String> existing = FILES.stream().filter(this::exists).toList();
    if (!existing.isEmpty()) {
      throw CliException.usage(
          ErrorCode.CLI_USAGE,
          "the directory already has "
              + String.join(", ", existing)
              + "; nothing was written. Name a new directory");
    }
    try {
      for (String name : FILES) {
        write(name, resource(name));
      }
      write("README.md", resource("README.md"));
      write(".gitignore", GITIGNORE.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw CliException.cannotWrite(directory, e);
    }
    context
        .terminal()
        .printOut(
"""

In the project's directory, try:
  signalbox test jobs
  signalbox datasource set warehouse "duckdb:$PWD/dev.duckdb" --namespace dev
  signalbox run jobs/daily.yaml --namespace dev
""");
    return ExitCode.SUCCEEDED;
  }

  private Path path(String name) {
    return context.directory().resolve(directory).resolve(name);
  }

  private boolean exists(String name) {
    return Files.exists(path(name), LinkOption.NOFOLLOW_LINKS);
  }

  private void write(String name, byte[] content) throws IOException {
    boolean kept = exists(name);
    if (!kept) {
      Files.createDirectories(Objects.requireNonNull(path(name).getParent()));
      Files.write(path(name), content);
    }
    context.terminal().printOut((kept ? "kept    " : "created ") + name + "\n");
  }

  private static byte[] resource(String name) throws IOException {
    try (InputStream in = NewProjectCommand.class.getResourceAsStream("/project/" + name)) {
      return Objects.requireNonNull(in, name).readAllBytes();
    }
  }
}
