package dev.signalbox.cli.command;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code signalbox mark}: decide for a task instead of letting it run. */
@Command(
    name = "mark",
    sortOptions = false,
    customSynopsis = "signalbox mark [OPTIONS] RUN|FILTERS TASK skipped|succeeded",
    description = {
      "Decides for a task that has not begun, or waits to be tried again.",
      "",
      "What needs it goes on if it is succeeded, and is skipped with it if it is skipped. The run",
      "keeps who did it, and why.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  signalbox mark r42 load succeeded --reason \"loaded by hand\"",
      "  signalbox mark --name nightly report skipped    in all its live runs"
    })
final class MarkCommand implements Callable<Integer> {
  private final ProcessContext context;

  @Parameters(
      arity = "2..3",
      hideParamSyntax = true,
      paramLabel = "RUN TASK STATE",
      description = "RUN is an id or token, or a job's name: its latest run.")
  private List<String> words = new ArrayList<>();

  @Mixin private MarkOptions options = new MarkOptions();

  MarkCommand(ProcessContext context) {
    this.context = context;
  }

  @Override
  public Integer call() {
    return options.mark(context, words.subList(0, words.size() - 1), words.getLast());
  }
}
