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
 * Samples a Parquet or Excel file in a SQL process. A task wrote the input of its parsers, one of
 * which is native code, so the process runs as that task's OS user.
 *
 * @param launcher the {@code signalbox} program
 */
public record TableSampler(String launcher) {
  private static final Duration TIMEOUT = Duration.ofSeconds(45);

  /**
   * The copy is unlinked at once, so a killed process leaves nothing behind. The SQL process opens
   * its output by path, which works only for a pipe of its own user.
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
