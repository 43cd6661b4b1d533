package dev.signalbox.cli.command.job;

import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.source.AssetFiles;
import dev.signalbox.cli.source.InputFile;
import dev.signalbox.cli.source.JobDirectory;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.ExitCode;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.jobfile.JobUpgrade;
import dev.signalbox.jobfile.yaml.YamlDocument;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments and the work of {@code signalbox job upgrade}. */
final class FileUpgrade {
  private static final String BYTE_ORDER_MARK = "\ufeff";

  @Parameters(
      arity = "1..*",
      paramLabel = "PATH",
      description = "Job files, or directories to search recursively.")
  private List<String> paths = new ArrayList<>();

  @Option(names = "--dry-run", description = "List the changes, but write no file.")
  private boolean dryRun;

  int run(ProcessContext context) {
    boolean complete = true;
    for (String path : paths) {
      Path place = context.directory().resolve(path);
      List<String> files =
          Files.isDirectory(place) ? JobDirectory.search(place, path).jobs() : List.of(path);
      if (files.isEmpty()) {
        throw CliException.usage(
            ErrorCode.CLI_FILE_NOT_FOUND, "no job files (.yaml or .yml) were found in " + path);
      }
      for (String file : files) {
        if (file.endsWith(".py")) {
          Session.say(
              context,
              file
                  + ": not changed; a Python project sets job-version = 2 under [tool.signalbox] in pyproject.toml");
        } else {
          complete &= upgrade(context, file);
        }
      }
    }
    return complete ? ExitCode.SUCCEEDED : ExitCode.USAGE;
  }

  /** Returns false if a job of the file needs a change by hand. */
  private boolean upgrade(ProcessContext context, String file) {
    InputFile input = file.equals("-") ? null : InputFile.read(context, file);
    if (input == null || input.kind() != InputFile.Kind.JOB) {
      throw CliException.usage(ErrorCode.CLI_FILE_TYPE, file + " is not a job file");
    }
    String old = input.exactText().replaceFirst("^" + BYTE_ORDER_MARK, "");
    StringBuilder text = new StringBuilder();
    StringBuilder report = new StringBuilder();
    boolean complete = true;
    for (YamlDocument document : YamlDocument.split(old)) {
      JobUpgrade.Result result =
          JobUpgrade.of(
              document.text(),
              input.name(),
              input.directory(),
              () -> new AssetFiles(Path.of(input.directory())));
      int linesBefore = dryRun ? document.linesBefore() : (int) text.toString().lines().count();
      text.append(result.text());
      result
          .problems()
          .forEach(
              problem -> context.terminal().printErr(problem.below(linesBefore).show(file) + "\n"));
      complete &= result.problems().isEmpty();
      report
          .append(file)
          .append(linesBefore == 0 ? "" : ":" + (linesBefore + 1))
          .append(": ")
          .append(verdict(document, result))
          .append('\n');
      result.notes().forEach(note -> report.append("  ").append(note).append('\n'));
    }
    if (!dryRun && !old.contentEquals(text)) {
      try {
        replace(context.directory().resolve(file).toRealPath(), old, text.toString());
      } catch (IOException e) {
        throw CliException.cannotWrite(file, e);
      }
    }
    context.terminal().printOut(report.toString());
    return complete;
  }

  private String verdict(YamlDocument document, JobUpgrade.Result result) {
    if (!result.problems().isEmpty()) {
      return "not upgraded; change it by hand, then run this command again";
    }
    if (result.text().equals(document.text())) {
      return "already version 2";
    }
    return dryRun ? "would be upgraded to version 2" : "upgraded to version 2";
  }

  /** Replaces the file atomically, with its encoding and permissions. */
  private static void replace(Path file, String old, String text) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    for (Charset charset :
        List.of(
            StandardCharsets.UTF_8,
            StandardCharsets.UTF_16LE,
            StandardCharsets.UTF_16BE,
            StandardCharsets.UTF_32LE,
            StandardCharsets.UTF_32BE)) {
      for (String mark : List.of("", BYTE_ORDER_MARK)) {
        if (Arrays.equals((mark + old).getBytes(charset), bytes)) {
          Path copy =
              Files.copy(
                  file,
                  file.resolveSibling("." + file.getFileName() + ".upgrade"),
                  StandardCopyOption.COPY_ATTRIBUTES);
          try {
            Files.move(
                Files.write(copy, (mark + text).getBytes(charset)),
                file,
                StandardCopyOption.ATOMIC_MOVE);
          } finally {
            Files.deleteIfExists(copy);
          }
          return;
        }
      }
    }
    throw new IOException("it has changed since it was read");
  }
}
