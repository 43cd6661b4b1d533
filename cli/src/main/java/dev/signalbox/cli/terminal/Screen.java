package dev.signalbox.cli.terminal;

import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Both streams and the frame of progress below them. What is written goes above the frame: the
 * frame is erased first and drawn again after.
 */
public final class Screen {
  private static final String WRAP_OFF = "\u001b[?7l";
  private static final String WRAP_ON = "\u001b[?7h";

  private final Terminal terminal;
  private final boolean live;
  private List<String> frame = List.of();
  private int drawnLines;
  private boolean lastWasOut;

  /** True when the last byte that a person saw was not the end of a line. */
  private boolean midLine;

  /** A screen with a frame, if there is a terminal to draw it on. */
  public static Screen live(Terminal terminal) {
    return new Screen(terminal, terminal.errIsTerminal());
  }

  /** A screen without a frame. */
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

  /** Only for the output of tasks, which is passed on unchanged. */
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

  /** Draws the frame; it stays until the next one. An empty one takes it away. */
  public synchronized void frame(List<SafeText> lines) {
    if (!isLive()) {
      return;
    }
    erase();
    frame = lines.stream().map(SafeText::toString).toList();
    draw();
  }

  /** Ends a burst of writing: the frame comes back. */
  public synchronized void settle() {
    if (isLive() && drawnLines == 0) {
      draw();
    }
    terminal.flush();
  }

  /** Lets go of the frame: it stays where it is, and what follows is written below it. */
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
      // Both streams may lead to one pipe or file.
      terminal.flush();
      lastWasOut = toOut;
    }
    Terminal.write(toOut ? terminal.out() : terminal.err(), bytes);
    if (toOut ? terminal.outIsTerminal() : terminal.errIsTerminal()) {
      midLine = bytes[bytes.length - 1] != '\n';
      if (terminal.outIsTerminal() && terminal.errIsTerminal()) {
        // Two buffers feed one screen: what is written first must be seen first.
        terminal.flush();
      }
    }
  }

  /** Our own lines never start in the middle of another's on a screen; files are left exact. */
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
      // The window may have become narrower, and a line that wraps would not be erased.
      control(WRAP_OFF + String.join("\n", frame) + WRAP_ON + "\n");
      drawnLines = frame.size();
      terminal.flush();
    }
  }
}
