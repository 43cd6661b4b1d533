package dev.signalbox.worker.user;

import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.job.FileKind;
import dev.signalbox.rows.sql.TableSample;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * Samples a Parquet or Excel file in a child process. The file is untrusted and one parser is
 * native code, so the process runs as the OS user of the task that wrote it.
 *
 * @param launcher the {@code signalbox} program
 */
public record TableSampler(String launcher) {
  private static final Duration TIMEOUT = Duration.ofSeconds(45);

  /**
   * A shell script that saves stdin to a temporary file and runs the SQL process on it. The file is
   * unlinked at once, so a kill leaves nothing behind. The SQL process reopens its stdout by path,
   * so the final "cat" gives it a pipe that its own OS user owns.
   */
  private static final String SCRIPT =
      """
      set -e
      file=$(mktemp -p /var/tmp 2>/dev/null || mktemp)
      exec 4<>"$file"
      rm "$file"
      cat >&4
      HOME=/nonexistent TZ=UTC JAVA_HOME=$1 "$2" sql-program "$3" /dev/fd/4 | cat
      """;

  /** Samples the file, blocking until done. The input is written on another thread. */
  public TableSample read(NamespacePolicy policy, FileKind kind, Subprocess.Input file)
      throws IOException {
    if (policy.user().isEmpty()) {
      throw new IOException("the namespace has no policy that names an OS user");
    }
    String java = System.getProperty("java.home");
    String format = kind.name().toLowerCase(Locale.ROOT);
    Subprocess child =
        policy.runsAsServer()
            ? new Subprocess(
                List.of("/bin/sh", "-c", SCRIPT, "sh", java, launcher, format), TIMEOUT)
            : OsUser.resolve(policy.user())
                .requireSwitch()
                .shell(TIMEOUT, SCRIPT, java, launcher, format);
    var output = new ByteArrayOutputStream();
    String error =
        child.run(file, from -> output.writeBytes(from.readNBytes(TableSample.BYTES_MAX))).error();
    try {
      return TableSample.fromBytes(output.toByteArray());
    } catch (MalformedException e) {
      throw new IOException(error.isEmpty() ? "the SQL process has ended early" : error, e);
    }
  }
}
