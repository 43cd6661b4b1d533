package dev.signalbox.cli.session;

import dev.signalbox.cli.follow.ResultShape;
import dev.signalbox.cli.rows.Format;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.core.error.ErrorCode;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The output options of all commands that show results. */
public final class OutputOptions {
  /** The format names, for help and shell completion. */
  static final class Formats extends java.util.ArrayList<String> {
    private static final long serialVersionUID = 1L;

    Formats() {
      super(names());
    }
  }

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      completionCandidates = Formats.class,
      description =
          "The result format: table, csv, spreadsheet (CSV without formulas), json, jsonl"
              + " or arrow (an IPC stream). The formats other than table write only rows to"
              + " standard output. Default: table.")
  private @Nullable String output;

  @Option(
      names = "--limit",
      paramLabel = "ROWS",
      description =
          "The maximum number of rows to show per result. Default: 100 for tables, all"
              + " for other formats.")
  private @Nullable Long limit;

  @Option(
      names = "--save-pictures",
      paramLabel = "DIR",
      description = "Save the pictures of TO EXPLAIN statements as DIR/TASK-STATEMENT.svg.")
  private @Nullable Path pictures;

  /** Returns the requested output settings. Rejects conflicting options. */
  public ResultShape shape(boolean json) {
    if (json && (output != null || limit != null)) {
      throw CliException.usage(
          ErrorCode.CLI_INVALID_VALUE,
          "--json prints complete API messages and cannot be combined with --output or"
              + " --limit; use --output json to print only rows");
    }
    if (json && pictures != null) {
      throw CliException.usage(
          ErrorCode.CLI_INVALID_VALUE, "--json cannot be combined with --save-pictures");
    }
    Format format = output == null ? Format.TABLE : format(output);
    if (limit != null && limit < 0) {
      throw CliException.invalid("--limit", limit, "0 or more");
    }
    long all = format.isMachineReadable() ? Long.MAX_VALUE : ResultShape.TABLE_ROWS;
    return new ResultShape(format, limit == null ? all : limit, pictures);
  }

  private static Format format(String name) {
    return Arrays.stream(Format.values())
        .filter(format -> name(format).equals(name.toLowerCase(Locale.ROOT)))
        .findFirst()
        .orElseThrow(
            () -> CliException.invalid("--output", name, "one of " + String.join(", ", names())));
  }

  private static List<String> names() {
    return Arrays.stream(Format.values()).map(OutputOptions::name).toList();
  }

  private static String name(Format format) {
    return format.name().toLowerCase(Locale.ROOT);
  }
}
