package dev.signalbox.cli.command.auth;

import dev.signalbox.api.v1.NewToken;
import dev.signalbox.api.v1.TokenInfo;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.session.TargetOptions;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.text.Times;
import dev.signalbox.core.text.Spans;
import dev.signalbox.wire.GrantMessages;
import java.time.Duration;

/** Formats tokens for display. */
final class TokenText {
  private TokenText() {}

  static String roles(TokenInfo token) {
    return GrantMessages.grants(token.getGrantsList()).text();
  }

  static String expiry(TokenInfo token, ProcessContext process) {
    return token.hasExpireTime()
        ? Times.full(token.getExpireTime(), process.clock().getZone())
        : "never";
  }

  /** Prints only the token on standard output, so that a script can save it. */
  static void print(NewToken created, ProcessContext process, TargetOptions target) {
    TokenInfo info = created.getInfo();
    target.printer(process).line(created, created.getToken());
    if (!target.json) {
      Session.say(
          process,
          "created token %s (%s; expires: %s). It will not be shown again"
              .formatted(
                  info.getId(),
                  info.getGrantsCount() == 0 ? info.getKind() : roles(info),
                  expiry(info, process)));
    }
  }

  static com.google.protobuf.Duration lifetime(String text, String form) {
    long ms =
        Spans.parse(text, Long.MAX_VALUE)
            .orElseThrow(() -> CliException.invalid("--expires", text, form));
    return Times.duration(Duration.ofMillis(ms));
  }
}
