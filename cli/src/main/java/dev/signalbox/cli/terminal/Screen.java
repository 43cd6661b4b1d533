package dev.signalbox.cli.terminal;

import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Manages stdout, stderr and the frame, a live progress display below them. The frame is erased
 * before each write and redrawn afterwards.
 */
public final class Screen {
  private static final String WRAP_OFF = "\u001b[?7l";
  private static final String WRAP_ON = "\u001b[?7h";

  private final Terminal terminal;
  private final boolean live;
  private List<String> frame = List.of();
  private int drawnLines;
  private boolean lastWasOut;

  /** Whether the terminal's cursor is in the middle of a line. */
  private boolean midLine;

  /** Creates a screen with a live progress display, if stderr is a terminal. */
  public static Screen live(Terminal terminal) {
    return new Screen(terminal, terminal.errIsTerminal());
  }

  public static Screen plain(Terminal terminal) {
    return new Screen(terminal, false);
  }

  private Screen(Terminal terminal, boolean live) {
    this.terminal = terminal;
    this.live = live;
  }

  public Terminal terminal() {
    return terminal;
  }

  /** Whether progress can be redrawn in place. */
  public boolean isLive() {
    return live;
  }

  public synchronized void out(byte[] bytes) {
    write(bytes, true);
  }

  /** Writes unescaped bytes to stderr. Use this only for the logs of tasks. */
  public synchronized void err(byte[] bytes) {
    write(bytes, false);
  }

  public synchronized void outLine(String line) {
    freshLine(terminal.outIsTerminal());
    out(terminal.outBytes(line + "\n"));
  }

  public void errLine(String line) {
    errLine(SafeText.of(line));
  }

  public synchronized void errLine(SafeText line) {
    freshLine(terminal.errIsTerminal());
    err((line + "\n").getBytes(StandardCharsets.UTF_8));
  }

  /** Replaces the progress display. An empty list removes it. */
  public synchronized void frame(List<SafeText> lines) {
    if (!isLive()) {
      return;
    }
    erase();
    frame = lines.stream().map(SafeText::toString).toList();
    draw();
  }

  /** Redraws the progress display after a burst of output, and flushes. */
  public synchronized void settle() {
    if (isLive() && drawnLines == 0) {
      draw();
    }
    terminal.flush();
  }

  /** Stops updating the progress display. It stays on screen, and later output goes below it. */
  public synchronized void release() {
    settle();
    frame = List.of();
    drawnLines = 0;
  }

  private void write(byte[] bytes, boolean toOut) {
    if (bytes.length == 0) {
      return;
    }
    erase();
    if (toOut != lastWasOut) {
      // Flush to preserve the order, because both streams may go to one pipe or file.
      terminal.flush();
      lastWasOut = toOut;
    }
    Terminal.write(toOut ? terminal.out() : terminal.err(), bytes);
    if (toOut ? terminal.outIsTerminal() : terminal.errIsTerminal()) {
      midLine = bytes[bytes.length - 1] != '\n';
      if (terminal.outIsTerminal() && terminal.errIsTerminal()) {
        // Both buffered streams share the terminal, so flush to preserve the order.
        terminal.flush();
      }
    }
  }

  /** Ends an unfinished line on a terminal. Redirected output stays unchanged. */
  private void freshLine(boolean onScreen) {
    if (onScreen && midLine) {
      if (terminal.errIsTerminal()) {
        terminal.printErr("\n");
      } else {
        terminal.printOut("\n");
      }
      midLine = false;
    }
  }

  private void control(String sequence) {
    Terminal.write(terminal.err(), sequence.getBytes(StandardCharsets.UTF_8));
  }

  private void erase() {
    if (drawnLines > 0) {
      control("\u001b[" + drawnLines + "A\r\u001b[J");
      terminal.flush();
      drawnLines = 0;
    }
  }

  private void draw() {
    if (!frame.isEmpty()) {
      freshLine(true);
      // The window may have become narrower, and a wrapped line would not be erased.
      control(WRAP_OFF + String.join("\n", frame) + WRAP_ON + "\n");
      drawnLines = frame.size();
      terminal.flush();
    }
  }
}
