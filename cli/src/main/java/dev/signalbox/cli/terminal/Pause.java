package dev.signalbox.cli.terminal;

import dev.signalbox.core.error.ErrorCode;

/** Waits between two polls or retries. An interrupt ends the command. */
public final class Pause {
  private Pause() {}

  public static void millis(long ms) {
    try {
      Thread.sleep(ms);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CliException(
          ExitCode.INTERRUPTED, ErrorCode.CLI_INTERRUPTED.message("interrupted; run it again"), e);
    }
  }
}
