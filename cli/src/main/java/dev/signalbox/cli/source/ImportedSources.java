package dev.signalbox.cli.source;

import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.text.JsonArray;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Writes and checks the comment in which an imported job file lists its source files and their
 * checksum. If the sources changed, the job would run new code with outdated commands.
 */
public final class ImportedSources {
  private static final String START = "# Source files, checksum ";
  private static final Pattern LINE = Pattern.compile("(?m)^" + START + "(\\w+): (\\[.*])\\R");
  private static final int CHECKSUM_CHARS = 16;

  /** Larger files are treated as data: only their existence affects the checksum. */
  private static final long FILE_BYTES_MAX = 16 * 1024 * 1024;

  private ImportedSources() {}

  /** The comment for these files, which are relative to the job file's directory. */
  public static String comment(Path directory, List<String> files) throws IOException {
    return files.isEmpty()
        ? ""
        : START + checksum(directory, files) + ": " + JsonArray.of(files) + "\n";
  }

  public static String without(String text) {
    return LINE.matcher(text).replaceFirst("");
  }

  /** Throws if the job file has the comment, and one of its files has changed. */
  static void requireUnchanged(InputFile job) {
    Matcher line = LINE.matcher(new String(job.bytes(), StandardCharsets.UTF_8));
    if (!line.find()) {
      return;
    }
    List<String> files = JsonArray.items(line.group(2)).orElse(List.of());
    try {
      if (!files.isEmpty() && !checksum(Path.of(job.directory()), files).equals(line.group(1))) {
        throw CliException.usage(
            ErrorCode.CLI_INVALID_VALUE,
            "%s is out of date, because its sources have changed: %s. Run signalbox import airflow again, or remove the comment \"Source files\" to maintain the job by hand"
                .formatted(job.shownName(), JobDirectory.abbreviate(files)));
      }
    } catch (IOException | InvalidPathException e) {
      throw CliException.cannotRead("the sources of " + job.shownName(), e);
    }
  }

  /** Computes a checksum that ignores line endings, which git may convert. */
  private static String checksum(Path directory, List<String> files) throws IOException {
    StringBuilder all = new StringBuilder();
    for (String name : files) {
      Path file = directory.resolve(name).normalize();
      if (Files.isRegularFile(file)) {
        all.append(
            Files.size(file) > FILE_BYTES_MAX
                ? "large"
                : Files.readString(file, StandardCharsets.ISO_8859_1).replace("\r\n", "\n"));
      }
      all.append('\0');
    }
    return Hashes.sha256Hex(all.toString().getBytes(StandardCharsets.ISO_8859_1))
        .substring(0, CHECKSUM_CHARS);
  }
}
