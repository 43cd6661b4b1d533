package dev.signalbox.cli.command;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code signalbox suspend}. */
@Command(
    name = "suspend",
    sortOptions = false,
    customSynopsis = "signalbox suspend [OPTIONS] RUN",
    description = {
      "Lets no further step of a run on Argo begin, as `argo suspend` does.",
      "",
      "What runs goes on, and so do timeouts.",
      ""
    },
    footer = {"", "Examples:", "  signalbox suspend r42"})
final class SuspendCommand implements Callable<Integer> {
  private final ProcessContext context;

  @Mixin private SuspendOptions options = new SuspendOptions();

  SuspendCommand(ProcessContext context) {
    this.context = context;
  }

  @Override
  public Integer call() {
    return options.suspend(context, true);
  }
}
