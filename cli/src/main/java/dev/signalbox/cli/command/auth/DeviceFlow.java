package dev.signalbox.cli.command.auth;

import dev.signalbox.api.v1.DeviceLogin;
import dev.signalbox.api.v1.PollDeviceLoginResponse;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.ExitCode;
import dev.signalbox.cli.text.Cells;
import dev.signalbox.cli.text.Times;
import dev.signalbox.core.text.Spans;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Waits for the user to approve a device login in a browser.
 *
 * @param pause sleeps for a number of milliseconds
 * @param notices shows a line to the user
 */
record DeviceFlow(
    Supplier<PollDeviceLoginResponse> poll, LongConsumer pause, Consumer<String> notices) {
  /** How much the polling interval grows after slow_down, as RFC 8628 requires. */
  private static final long SLOW_DOWN_MS = 5_000;

  /** Returns the session's token. The server reports a denied or expired login as an error. */
  String await(DeviceLogin login) {
    long intervalMs = Times.duration(login.getInterval()).toMillis();
    long leftMs = Times.duration(login.getExpiresIn()).toMillis();
    notices.accept(
        "to log in, open %s and enter or confirm the code %s (valid for %s)"
            .formatted(
                Cells.printable(login.getUrl()),
                Cells.printable(login.getUserCode()),
                Spans.text(leftMs)));
    boolean notified = false;
    while (true) {
      pause.accept(intervalMs);
      leftMs -= intervalMs;
      try {
        PollDeviceLoginResponse response = poll.get();
        if (response.hasSession()) {
          return response.getSession().getToken();
        }
        intervalMs += response.getSlowDown() ? SLOW_DOWN_MS : 0;
      } catch (CliException e) {
        // Keep polling: the login code stays valid while the server or provider is briefly down.
        if (e.exitCode() != ExitCode.UNREACHABLE || leftMs <= 0) {
          throw e;
        }
        if (!notified) {
          notices.accept(e.line() + "; still waiting");
          notified = true;
        }
        intervalMs += SLOW_DOWN_MS;
      }
    }
  }
}
