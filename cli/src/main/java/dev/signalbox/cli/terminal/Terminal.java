package dev.signalbox.cli.terminal;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;

/** Standard output and error. Text is always UTF-8. */
public record Terminal(
    OutputStream out,
    OutputStream err,
    boolean outIsTerminal,
    boolean errIsTerminal,
    WindowSize size,
    boolean colours) {

  public static Terminal ofProcess(OutputStream out, OutputStream err, Map<String, String> env) {
    boolean dumb = "dumb".equals(env.getOrDefault("TERM", "dumb"));
    boolean outTty = TtyCheck.isTerminal(1);
    boolean errTty = TtyCheck.isTerminal(2);
    boolean colours = !dumb && env.getOrDefault("NO_COLOR", "").isEmpty();
    // A dumb terminal cannot move its cursor: it is treated as a file.
    return new Terminal(
        out, err, outTty && !dumb, errTty && !dumb, WindowSize.ofProcess(env), colours);
  }

  /** The number of columns that standard output has; 0 if it is not a terminal. */
  public int outWidth() {
    return outIsTerminal ? size.columns() : 0;
  }

  public Style outStyle() {
    return new Style(colours && outIsTerminal);
  }

  public Style errStyle() {
    return new Style(colours && errIsTerminal);
  }

  /** Prints to stdout. On a terminal, control sequences other than colours are escaped. */
  public void printOut(String text) {
    write(out, outBytes(text));
  }

  byte[] outBytes(String text) {
    String shown = outIsTerminal ? outStyle().onlyColours(text) : text;
    return shown.getBytes(StandardCharsets.UTF_8);
  }

  /** Writes raw bytes, which need not be text. */
  public void writeOut(byte[] bytes) {
    write(out, bytes);
  }

  /** Escapes control characters even for a file, which may later be viewed in a terminal. */
  public void printErr(String text) {
    printErr(SafeText.of(text));
  }

  public void printErr(SafeText text) {
    write(err, text.toString().getBytes(StandardCharsets.UTF_8));
  }

  public void flush() {
    try {
      out.flush();
      err.flush();
    } catch (IOException e) {
      throw new OutputClosed(e);
    }
  }

  /** Flushes only standard error, for a final message after standard output has failed. */
  public void flushErr() {
    try {
      err.flush();
    } catch (IOException e) {
      throw new OutputClosed(e);
    }
  }

  public static OutputClosed closed(IOException cause) {
    return new OutputClosed(cause);
  }

  static void write(OutputStream stream, byte[] bytes) {
    try {
      stream.write(bytes);
    } catch (IOException e) {
      throw new OutputClosed(e);
    }
  }

  /** Thrown when output cannot be written, usually because the pipe's reader has exited. */
  public static final class OutputClosed extends UncheckedIOException {
    private static final long serialVersionUID = 1L;

    OutputClosed(IOException cause) {
      super(cause);
    }

    /** The reason for the write failure; empty if the reader just closed its end. */
    public Optional<String> reason() {
      String message = String.valueOf(getMessage());
      boolean left = message.contains("Broken pipe") || message.contains("Connection reset");
      // Treat a closed terminal like a closed pipe: no error could be shown on it.
      boolean hungUp = message.contains("Input/output error");
      return left || hungUp ? Optional.empty() : Optional.of(message.replaceFirst("^.*: ", ""));
    }
  }
}
