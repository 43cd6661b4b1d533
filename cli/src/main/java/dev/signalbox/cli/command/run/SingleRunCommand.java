package dev.signalbox.cli.command.run;

import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.cli.session.ClientCommand;
import dev.signalbox.cli.session.NamespaceOption;
import dev.signalbox.cli.session.ProcessContext;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** A command whose first argument selects one run. */
abstract class SingleRunCommand extends ClientCommand {
  @Parameters(
      index = "0",
      paramLabel = "RUN",
      description = "A run id, a token, or a job name for its latest run.")
  String run = "";

  @Mixin private NamespaceOption namespace = new NamespaceOption();

  SingleRunCommand(ProcessContext context) {
    super(context);
  }

  /** The request for the selected run. A job name is qualified with its namespace. */
  final GetRequest selected() {
    return GetRequest.newBuilder().setRun(namespace.run(context, run)).build();
  }
}
