package dev.signalbox.sql.database;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.text.ControlCharacters;
import dev.signalbox.core.warning.LogWarning;
import dev.signalbox.core.warning.Strictness;
import dev.signalbox.core.warning.Warning;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Writes messages for the user to stderr. */
public final class StderrLog {
  private final PrintStream err;
  private final Secrets secrets;
  private final Set<Warning> warnings;
  private volatile Strictness strictness = Strictness.NONE;

  public StderrLog(PrintStream err) {
    this(err, new Secrets(), Collections.synchronizedSet(new LinkedHashSet<>()));
  }

  private StderrLog(PrintStream err, Secrets secrets, Set<Warning> warnings) {
    this.warnings = warnings;
    this.err = err;
    this.secrets = secrets;
  }

  /** Returns a log that writes to the given stream, in order with its other content. */
  public StderrLog within(OutputStream output) {
    var inner =
        new StderrLog(new PrintStream(output, true, StandardCharsets.UTF_8), secrets, warnings);
    inner.strictness = strictness;
    return inner;
  }

  /** The process's own stderr, in UTF-8 whatever the locale says. */
  public static StderrLog ofProcess() {
    return new StderrLog(
        new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8));
  }

  public void line(String text) {
    // Escape control characters: errors can quote data, and clients print this text as is.
    String note = ControlCharacters.escape(secrets.mask(text));
    String shown = LogWarning.shown(note);
    err.println(shown);
    LogWarning.in(note).ifPresent(warnings::add);
    // The supervisor process takes a failed task's message from the last 2 KiB of stderr. Repeat
    // the first line of a long error, so that it falls within that range.
    int newline = shown.indexOf('\n');
    if (ErrorCode.isCoded(shown)
        && newline > 0
        && Bounds.bytes(shown) > 1_800
        && Bounds.bytes(shown.substring(newline)) > 600) {
      err.println(shown.substring(0, newline));
    }
  }

  /** Begins a program. A failed one in the same process may have left warnings. */
  public void begin(Strictness ofTask) {
    warnings.clear();
    strictness = ofTask;
  }

  /** Whether a warning will fail the task. A pending note with such a warning is logged now. */
  public boolean failsTask(Collection<String> pending) {
    pending.stream()
        .filter(note -> strictness.violation(LogWarning.in(note).stream().toList()).isPresent())
        .forEach(this::line);
    return strictness.violation(List.copyOf(warnings)).isPresent();
  }

  /** Whether the program's own warning fails the task. If so, it is among {@link #takeWarnings}. */
  public boolean rejects(Warning own) {
    boolean fails = strictness.violation(List.of(own)).isPresent();
    if (fails) {
      warnings.add(own);
    }
    return fails;
  }

  /** The warnings since the last call. */
  public List<Warning> takeWarnings() {
    List<Warning> all = List.copyOf(warnings);
    warnings.clear();
    return all;
  }

  public Secrets secrets() {
    return secrets;
  }

  public PrintStream stream() {
    return err;
  }
}
