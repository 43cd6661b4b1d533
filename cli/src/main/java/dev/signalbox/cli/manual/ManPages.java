package dev.signalbox.cli.manual;

import java.time.LocalDate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** One man page for each command and action, with the text of its help. */
public final class ManPages {
  private final StringBuilder page = new StringBuilder();

  private ManPages() {}

  /** The pages by file name, such as {@code signalbox-job-apply.1}. */
  public static Map<String, String> of(CommandSpec root, String version, LocalDate date) {
    return Commands.all(root)
        .collect(
            Collectors.toMap(
                command -> name(command) + ".1",
                command -> new ManPages().write(command, version, date)));
  }

  private static String name(CommandSpec command) {
    return command.qualifiedName("-");
  }

  private String write(CommandSpec command, String version, LocalDate date) {
    request(
        ".TH %s 1 %s \"Signalbox %s\" \"Signalbox Manual\""
            .formatted(escape(name(command).toUpperCase(Locale.ROOT)), date, version));
    // Hyphenation would split options and names.
    request(".nh\n.ad l\n.SH NAME");
    text(name(command) + " - " + Commands.summary(command));
    request(".SH SYNOPSIS");
    for (String line : synopsis(command)) {
      text(line);
      request(".br");
    }
    request(".SH DESCRIPTION");
    prose(command.usageMessage().header());
    prose(command.usageMessage().description());
    arguments("ARGUMENTS", Commands.positionals(command));
    arguments("OPTIONS", Commands.options(command));
    if (!Commands.children(command).isEmpty()) {
      request(".SH COMMANDS");
      for (CommandSpec child : Commands.children(command)) {
        request(".TP\n.BR " + escape(name(child)) + " (1)");
        text(Commands.summary(child) + ".");
      }
    }
    footer(command.usageMessage().footer());
    if (command.parent() != null) {
      request(".SH SEE ALSO\n.BR " + escape(name(command.parent())) + " (1)");
    }
    return page.toString();
  }

  private static List<String> synopsis(CommandSpec command) {
    List<String> custom =
        Stream.of(command.usageMessage().customSynopsis())
            .map(line -> line.replace("Usage:", "").strip())
            .filter(line -> !line.isEmpty())
            .toList();
    Stream<String> required =
        Stream.concat(
                Commands.positionals(command).stream(),
                Commands.options(command).stream().filter(ArgSpec::required))
            .map(ManPages::label);
    String generated =
        Stream.concat(Stream.of(command.qualifiedName(), "[OPTIONS]"), required)
            .collect(Collectors.joining(" "));
    return custom.isEmpty() ? List.of(generated) : custom;
  }

  private void arguments(String heading, List<? extends ArgSpec> arguments) {
    if (!arguments.isEmpty()) {
      request(".SH " + heading);
    }
    for (ArgSpec argument : arguments) {
      request(".TP\n\\fB" + escape(label(argument)) + "\\fR");
      Stream.of(argument.description()).forEach(line -> text(line.strip()));
    }
  }

  private static String label(ArgSpec argument) {
    if (!(argument instanceof OptionSpec option)) {
      return argument.paramLabel()
          + (argument.isMultiValue() && !argument.hideParamSyntax() ? "..." : "");
    }
    return String.join(", ", option.names())
        + (Commands.takesValue(option) ? " " + option.paramLabel() : "");
  }

  /** Sorts the help footer's paragraphs into man page sections by their first words. */
  private void footer(String[] lines) {
    Map<String, List<String>> sections = new LinkedHashMap<>();
    for (String paragraph : String.join("\n", lines).strip().split("\n\n+", -1)) {
      String heading = "NOTES";
      if (paragraph.matches("(?s)Examples?:\n.*")) {
        heading = "EXAMPLES";
      } else if (paragraph.startsWith("Exit codes:")) {
        heading = "EXIT STATUS";
      }
      if (!paragraph.isBlank()) {
        sections
            .computeIfAbsent(heading, _ -> new ArrayList<>())
            .add(paragraph.replaceFirst("^(Examples?:\n|Exit codes: )", ""));
      }
    }
    sections.forEach(
        (heading, paragraphs) -> {
          request(".SH " + heading);
          prose(String.join("\n\n", paragraphs).split("\n", -1));
        });
  }

  /** Writes paragraphs. Indented lines are commands or tables, so they are not reflowed. */
  private void prose(String[] lines) {
    boolean literal = false;
    boolean newParagraph = false;
    for (String line : lines) {
      if (line.isBlank()) {
        newParagraph = true;
        continue;
      }
      if (literal != line.startsWith(" ")) {
        literal = !literal;
        request(literal ? ".nf" : ".fi");
      }
      if (newParagraph) {
        request(".PP");
        newParagraph = false;
      }
      text(line);
    }
    if (literal) {
      request(".fi");
    }
  }

  private void request(String line) {
    page.append(line).append('\n');
  }

  /** Writes a line, turning "%%" into "%" because picocli's help texts are format strings. */
  private void text(String line) {
    if (!line.isEmpty()) {
      request((line.startsWith(".") ? "\\&" : "") + escape(line.replace("%%", "%")));
    }
  }

  /** Escapes what groff would print in typographic forms, which a shell does not accept. */
  private static String escape(String text) {
    return text.codePoints()
        .mapToObj(
            point ->
                switch (point) {
                  case '\\' -> "\\e";
                  case '-' -> "\\-";
                  case '\'' -> "\\(aq";
                  case '`' -> "\\(ga";
                  case '~' -> "\\(ti";
                  case '^' -> "\\(ha";
                  case '…' -> "\\&...";
                  default -> point < 128 ? Character.toString(point) : "\\[u%04X]".formatted(point);
                })
        .collect(Collectors.joining());
  }
}
