package dev.signalbox.cli.command;

import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.cli.follow.ResultShape;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code signalbox run}: submit and follow to the end. */
@Command(
    name = "run",
    sortOptions = false,
    customSynopsis = {
      "signalbox run [OPTIONS] FILE",
      "       signalbox run [OPTIONS] JOB",
      "       signalbox run [OPTIONS] -- COMMAND [ARGS...]"
    },
    description = {
      "Runs a SQL program, a job file, a kept job or a command, and follows it to its end.",
      "",
      "Task output goes to standard output and error as it comes, results as tables to standard",
      "output, progress to standard error.",
      ""
    },
    footer = {
      "",
      "Ctrl-C cancels the run and waits for its end; a second one leaves at once. With --server",
      "the first detaches (the run goes on), a second within 2 s cancels. Both exit 130.",
      "",
      "Examples:",
      "  signalbox run report.sql -p day=2026-01-31",
      "  signalbox run pipeline.yaml --timeout 1h",
      "  signalbox run --retries 2 -- curl -sSf https://example.org/data.csv",
      "  signalbox run nightly                    a job that was kept with: signalbox job apply",
      "  cat job.yaml | signalbox run -",
      "  signalbox run report.sql --output csv >report.csv",
      "  signalbox run report.sql --json | jq .responses",
      "  signalbox run -i -- sort <names.txt",
      "  0 3 * * * signalbox run --quiet nightly.yaml      in a crontab",
      "",
      "Exit codes: 0 succeeded, 1 failed, 2 bad input, 3 no server, 4 cancelled, 130 Ctrl-C."
    })
final class RunCommand implements Callable<Integer> {
  private final ProcessContext context;

  @Option(
      names = {"-i", "--input"},
      description = {
        "The command reads this program's standard input.",
        "Its run is cancelled a minute after its client is gone, or see --fetch-timeout."
      })
  private boolean input;

  @Option(
      names = {"-q", "--quiet"},
      description = "Print nothing, unless the run fails: then its log and the reason. For cron.")
  private boolean quiet;

  @Mixin private JobOptions job = new JobOptions();
  @Mixin private OutputOptions output = new OutputOptions();
  @Mixin private TargetOptions target = new TargetOptions();

  RunCommand(ProcessContext context) {
    this.context = context;
  }

  @Override
  public Integer call() {
    ResultShape shape = output.shape(target.json);
    try (Session session =
        quiet ? Session.openQuietly(context, target) : Session.open(context, target)) {
      JobSource source = new JobSource(context, job, session);
      RunRequest request = input ? source.requestWithInput() : source.request();
      return new RunDisplay(context, session, target.json, shape, quiet).run(request);
    }
  }
}
