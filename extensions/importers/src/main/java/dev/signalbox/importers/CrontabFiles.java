package dev.signalbox.importers;

import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.Terminal;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.importers.crontab.Crontab;
import dev.signalbox.importers.crontab.Crontab.Format;
import dev.signalbox.jobfile.JobFile;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Reads a crontab and writes its job files. */
final class CrontabFiles {
  private static final int BYTES_MAX = 1024 * 1024;
  private static final int PASSWD_HOME_COLUMN = 5;

  private final ProcessContext context;

  CrontabFiles(ProcessContext context) {
    this.context = context;
  }

  /** Returns whether every line was imported. */
  boolean convert(String file, String formatName, Path directory) {
    Crontab.Imported imported = Crontab.read(read(file), format(formatName, file), machine());
    Terminal terminal = context.terminal();
    List<String> problems = new ArrayList<>(imported.problems());
    Path to = context.directory().resolve(directory);
    try {
      Files.createDirectories(to);
      for (Crontab.JobText job : imported.jobs()) {
        String name = JobFile.fileName(job.name());
        String shown = directory + "/" + name;
        byte[] text = job.text().getBytes(StandardCharsets.UTF_8);
        if (!Files.exists(to.resolve(name))) {
          Files.write(to.resolve(name), text);
          terminal.printOut(shown + "\n");
        } else if (Arrays.equals(Files.readAllBytes(to.resolve(name)), text)) {
          terminal.printErr(shown + " already exists and was not changed\n");
        } else {
          problems.add(
              "line %s was not imported: %s exists with different content; remove it, or import to another directory"
                  .formatted(job.line(), shown));
        }
      }
    } catch (IOException e) {
      throw CliException.cannotWrite(directory, e);
    }
    terminal.flush();
    if (imported.jobs().isEmpty() && problems.isEmpty()) {
      terminal.printErr("warning: the crontab has no jobs\n");
    }
    imported.warnings().forEach(warning -> terminal.printErr("warning: " + warning + "\n"));
    problems.forEach(problem -> terminal.printErr(problem + "\n"));
    return problems.isEmpty();
  }

  private Format format(String name, String file) {
    Format format =
        Stream.of(Format.values())
            .filter(each -> each.name().equalsIgnoreCase(name))
            .findFirst()
            .orElseThrow(
                () ->
                    CliException.invalid(
                        "--format", name, "auto, user, system, supercronic or robfig"));
    String path = context.directory().resolve(file).normalize().toString();
    boolean isSystemPath = !file.equals("-") && path.matches(".*/(etc/crontab|cron\\.d/[^/]+)");
    return format == Format.AUTO && isSystemPath ? Format.SYSTEM : format;
  }

  private Crontab.Machine machine() {
    List<String> path = List.of((context.variable("PATH", "") + ":/usr/bin:/bin").split(":", -1));
    return new Crontab.Machine(
        context.clock().getZone().getId(),
        context.variable("HOME", "/"),
        homes(),
        program -> path.stream().anyMatch(directory -> new File(directory, program).isFile()));
  }

  /** Home directories by user. Empty without /etc/passwd, which leaves only well-known users. */
  private static Map<String, String> homes() {
    Map<String, String> homes = new HashMap<>();
    try {
      for (String line : Files.readAllLines(Path.of("/etc/passwd"), StandardCharsets.ISO_8859_1)) {
        String[] columns = line.split(":", -1);
        if (columns.length > PASSWD_HOME_COLUMN) {
          String home = columns[PASSWD_HOME_COLUMN];
          homes.put(columns[0], new File(home).isDirectory() ? home : "/");
        }
      }
      return homes;
    } catch (IOException e) {
      return Map.of();
    }
  }

  private byte[] read(String file) {
    try (var in =
        file.equals("-")
            ? context.input()
            : Files.newInputStream(context.directory().resolve(file))) {
      byte[] bytes = in.readNBytes(BYTES_MAX + 1);
      if (bytes.length > BYTES_MAX) {
        throw CliException.usage(ErrorCode.CLI_FILE_TOO_LARGE, file + " is larger than 1 MiB");
      }
      return bytes;
    } catch (IOException e) {
      throw CliException.cannotRead(file, e);
    }
  }
}
