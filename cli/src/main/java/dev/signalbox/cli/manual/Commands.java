package dev.signalbox.cli.manual;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** The parts of a command tree that users see. */
final class Commands {
  private static final Pattern PATH_LABEL = Pattern.compile("\\b(FILE|DIR|PATH|OUT)\\b");

  private Commands() {}

  /** The command and all commands below it. */
  static Stream<CommandSpec> all(CommandSpec command) {
    return Stream.concat(Stream.of(command), children(command).stream().flatMap(Commands::all));
  }

  static List<CommandSpec> children(CommandSpec command) {
    return command.subcommands().values().stream()
        .map(CommandLine::getCommandSpec)
        .distinct()
        .filter(each -> !each.usageMessage().hidden())
        .toList();
  }

  static List<OptionSpec> options(CommandSpec command) {
    return command.options().stream()
        .filter(option -> !option.hidden())
        .sorted(Comparator.comparingInt(OptionSpec::order))
        .toList();
  }

  static List<PositionalParamSpec> positionals(CommandSpec command) {
    return command.positionalParameters().stream().filter(each -> !each.hidden()).toList();
  }

  /** The first sentence of the description, without its full stop. */
  static String summary(CommandSpec command) {
    var usage = command.usageMessage();
    return firstSentence(usage.header().length > 0 ? usage.header() : usage.description());
  }

  static String summary(ArgSpec argument) {
    return firstSentence(argument.description());
  }

  static boolean takesValue(OptionSpec option) {
    return option.arity().max() > 0 && !option.typeInfo().isBoolean();
  }

  static boolean isPath(ArgSpec argument) {
    return PATH_LABEL.matcher(argument.paramLabel()).find();
  }

  /** The possible values of an argument; empty if it is free text. */
  static List<String> candidates(ArgSpec argument) {
    List<String> values = new ArrayList<>();
    if (argument.completionCandidates() != null) {
      argument.completionCandidates().forEach(values::add);
    } else if (argument.paramLabel().matches("[a-z]+(\\|[a-z]+)+")) {
      values.addAll(List.of(argument.paramLabel().split("\\|", -1)));
    }
    return values;
  }

  private static String firstSentence(String[] lines) {
    return String.join(" ", lines).replaceAll("\\s+", " ").replaceFirst("\\.( .*)?$", "").strip();
  }
}
