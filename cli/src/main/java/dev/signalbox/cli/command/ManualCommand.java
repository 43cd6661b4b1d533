package dev.signalbox.cli.command;

import dev.signalbox.cli.manual.FishCompletion;
import dev.signalbox.cli.manual.ManPages;
import dev.signalbox.cli.manual.ZshCompletion;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.terminal.ExitCode;
import dev.signalbox.core.level.BuildVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Generates man pages and completions, or the {@link PreparedTexts}, during the build. */
@Command(name = "manual", hidden = true, description = "Write the man pages and completions.")
final class ManualCommand implements Callable<Integer> {
  private final ProcessContext context;

  @Parameters(paramLabel = "DIR")
  private String directory = "";

  @Option(names = "--prepared")
  private boolean prepared;

  ManualCommand(ProcessContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    if (prepared) {
      PreparedTexts.write(context, context.directory().resolve(directory));
      return ExitCode.SUCCEEDED;
    }
    CommandLine tree = CommandTree.all(context);
    CommandSpec root = tree.getCommandSpec();
    for (var page :
        ManPages.of(root, BuildVersion.TEXT, LocalDate.now(context.clock())).entrySet()) {
      write("man/man1/" + page.getKey(), page.getValue());
    }
    write("bash-completion/completions/signalbox", AutoComplete.bash("signalbox", tree));
    write("zsh/site-functions/_signalbox", ZshCompletion.of(root));
    write("fish/vendor_completions.d/signalbox.fish", FishCompletion.of(root));
    return ExitCode.SUCCEEDED;
  }

  private void write(String name, String text) throws IOException {
    Path file = context.directory().resolve(directory).resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }
}
