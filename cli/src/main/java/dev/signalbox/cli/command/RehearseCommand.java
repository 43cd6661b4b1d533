package dev.signalbox.cli.command;

import dev.signalbox.cli.local.LauncherStarter;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.session.TargetOptions;
import dev.signalbox.cli.terminal.ExitCode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * The training run for the CLI's AOT cache: runs the most common commands in one process. Classes
 * that are not used here load slowly.
 */
@Command(name = "rehearse", hidden = true, description = "Record the AOT cache of this program.")
final class RehearseCommand implements Callable<Integer> {
  private static final String LARGE_RESULT =
      "select i, i * 1.5::float8, 'r' || i, now() from range(50000) t(i)";

  private final ProcessContext context;
  @Mixin private TargetOptions target = new TargetOptions();

  @Parameters(index = "0", paramLabel = "FILE")
  private String file = "";

  /** More jobs to run. They may fail, because the machine need not have Python. */
  @Parameters(index = "1..*", paramLabel = "JOB")
  private List<String> jobs = List.of();

  RehearseCommand(ProcessContext context) {
    this.context = context;
  }

  @Override
  public Integer call() {
    String server = String.valueOf(target.server);
    // Also reach the server by its data directory, to exercise local server discovery.
    String dataDir = String.valueOf(target.dataDir);
    List<List<String>> lines =
        List.of(
            List.of("run", "--data-dir", dataDir, file),
            List.of("status", "--data-dir", dataDir, "r1"),
            List.of("status", "--server", server, "r1"),
            List.of("status", "--server", server, "r1", "--json"),
            List.of("run", "--server", server, "--json", file),
            List.of("submit", "--server", server, file),
            List.of("logs", "--server", server, "r1"),
            List.of("list", "--server", server),
            List.of("job", "list", "--server", server),
            List.of("run", "--server", server, "--", "true"),
            List.of("sql", "--server", server, "--output", "csv", "-e", LARGE_RESULT),
            List.of("validate", file),
            // From here on the commands use TLS and a saved login.
            List.of("auth", "init", "--no-enforce", "--server", server),
            List.of("run", "--json", file),
            List.of("status", "r1"));
    // Load the classes that start a local server, so that they enter the AOT cache. With "true" as
    // the launcher program, no real server starts.
    new LauncherStarter("true", context.environment()).start(Path.of(dataDir, "rehearsed"));
    // These leave the user's saved logins and local server alone, also if "auth init" fails.
    var own =
        new ProcessContext(
            Map.of(
                "HOME",
                dataDir,
                "XDG_CONFIG_HOME",
                Path.of(dataDir, "config").toString(),
                "SIGNALBOX_PYTHON_CACHE",
                Path.of(dataDir, "python").toString()),
            context.directory(),
            context.input(),
            context.terminal(),
            context.clock(),
            context.tail(),
            context.nodes());
    int code = ExitCode.SUCCEEDED;
    for (List<String> line : lines) {
      code = Math.max(code, Cli.run(own, line));
    }
    jobs.forEach(job -> Cli.run(own, List.of("run", job)));
    return code;
  }
}
