package dev.signalbox.cli.command;

import dev.signalbox.cli.command.run.StatusCommand;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.ExitCode;
import dev.signalbox.cli.terminal.SafeText;
import dev.signalbox.cli.terminal.Terminal;
import dev.signalbox.cli.text.Cells;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.text.Nearest;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Reads the command line, runs the command, turns whatever happens into an exit code. */
public final class Cli {
  private static final int HELP_WIDTH = 92;

  private Cli() {}

  /** Runs one command line on the context's terminal, and returns its exit code. Never throws. */
  public static int run(ProcessContext context, List<String> args) {
    try {
      int code = execute(context, args);
      context.terminal().flush();
      return code;
    } catch (Exception e) {
      return failed(context, e);
    }
  }

  private static int failed(ProcessContext context, Exception e) {
    return switch (e) {
      case Terminal.OutputClosed closed ->
          closed
              .reason()
              .map(
                  why ->
                      fail(
                          context,
                          ExitCode.USAGE,
                          ErrorCode.CLI_WRITE_FAILED.message(
                              "cannot write standard output: " + why),
                          e))
              .orElse(ExitCode.OUTPUT_CLOSED);
      case CliException known -> fail(context, known.exitCode(), known.line(), e);
      case ParameterException usage -> fail(context, ExitCode.USAGE, usageProblem(usage), e);
      default ->
          fail(
              context,
              ExitCode.UNREACHABLE,
              ErrorCode.CLI_INTERNAL.message(
                  "internal error: %s; please report it with the output of SIGNALBOX_DEBUG=1"
                      .formatted(Cells.printable(e.toString()))),
              e);
    };
  }

  private static int execute(ProcessContext context, List<String> args) throws Exception {
    var plain = StatusCommand.plain(context, args);
    if (plain.isPresent()) {
      return plain.get().call();
    }
    int dashes = args.indexOf("--");
    List<String> head = dashes < 0 ? args : args.subList(0, dashes);
    List<String> tail = dashes < 0 ? List.of() : args.subList(dashes + 1, args.size());
    CommandLine root = CommandTree.forArguments(context.withTail(tail), head);
    configure(root, context);
    // The caller reports the failure, so that a write that failed is not tried and reported again.
    List<Exception> failures = new ArrayList<>();
    root.setExecutionExceptionHandler(
        (e, command, result) -> {
          failures.add(e);
          return ExitCode.USAGE;
        });
    int code = root.execute(head.toArray(String[]::new));
    if (!failures.isEmpty()) {
      throw failures.getFirst();
    }
    return code;
  }

  private static void configure(CommandLine root, ProcessContext context) {
    Terminal terminal = context.terminal();
    Ansi ansi = terminal.outStyle().on() ? Ansi.ON : Ansi.OFF;
    root.setColorScheme(CommandLine.Help.defaultColorScheme(ansi));
    // Bypass printOut, which would filter the help's escape sequences. Help text is trusted.
    root.setOut(new PrintWriter(terminal.out(), true, StandardCharsets.UTF_8));
    root.setErr(new PrintWriter(terminal.err(), true, StandardCharsets.UTF_8));
    root.setParameterExceptionHandler((e, arguments) -> failed(context, e));
    root.setExecutionStrategy(Cli::dispatch);
    root.setUsageHelpWidth(HELP_WIDTH);
    root.setCaseInsensitiveEnumValuesAllowed(true);
    root.setOverwrittenOptionsAllowed(false);
  }

  private static int dispatch(ParseResult parsed) {
    if (!parsed.isUsageHelpRequested()) {
      return new CommandLine.RunLast().execute(passOptionsDown(parsed));
    }
    CommandLine root = parsed.commandSpec().commandLine();
    root.getOut().append(CommandGroups.brief(root.getHelp())).flush();
    return ExitCode.SUCCEEDED;
  }

  /** Applies options that precede an action to it, as in {@code backfill --server X cancel b1}. */
  private static ParseResult passOptionsDown(ParseResult parsed) {
    CommandLine action = parsed.asCommandLineList().getLast();
    for (ParseResult parent = parsed; parent.hasSubcommand(); parent = parent.subcommand()) {
      for (OptionSpec given : parent.matchedOptions()) {
        OptionSpec own = action.getCommandSpec().findOption(given.longestName());
        if (own != null
            && own.type() == given.type()
            && !action.getParseResult().hasMatchedOption(own)) {
          own.setValue(given.getValue());
        }
      }
    }
    return parsed;
  }

  private static String usageProblem(ParameterException e) {
    String command = e.getCommandLine().getCommandSpec().qualifiedName();
    String what =
        e instanceof UnmatchedArgumentException word
            ? unmatched(word)
            : String.valueOf(e.getMessage());
    String line = Cells.printable(what.lines().findFirst().orElse("bad usage"));
    return ErrorCode.CLI_USAGE.message(
        line + (line.endsWith("?") ? " See: " : "; see: ") + command + " --help");
  }

  private static String unmatched(UnmatchedArgumentException e) {
    String word = e.getUnmatched().isEmpty() ? "" : e.getUnmatched().getFirst();
    CommandLine command = e.getCommandLine();
    if (word.startsWith("-")) {
      List<String> names = new ArrayList<>();
      command.getCommandSpec().options().forEach(o -> names.addAll(List.of(o.names())));
      return "unknown option \"" + word + "\"" + Nearest.sentence(word, names);
    }
    var commands = command.getSubcommands().keySet();
    return commands.isEmpty()
        ? "unexpected argument \"" + word + "\""
        : "unknown command \"" + word + "\"" + Nearest.sentence(word, commands);
  }

  private static int fail(ProcessContext context, int code, String message, Throwable cause) {
    Terminal terminal = context.terminal();
    try {
      terminal.printErr(colour(terminal, message).plus("\n"));
      if (context.variable("SIGNALBOX_DEBUG", "").equals("1")) {
        StringWriter trace = new StringWriter();
        cause.printStackTrace(new PrintWriter(trace));
        terminal.printErr(trace.toString());
      }
      terminal.flushErr();
      terminal.flush();
      return code;
    } catch (Terminal.OutputClosed e) {
      return code;
    }
  }

  /** Colours only the error code, so that the message stays readable. */
  private static SafeText colour(Terminal terminal, String message) {
    int end = ErrorCode.isCoded(message) ? message.indexOf(':') + 1 : 0;
    return end == 0
        ? SafeText.of(message)
        : SafeText.of(message.substring(0, end), terminal.errStyle()::red)
            .plus(message.substring(end));
  }
}
