package dev.signalbox.cli.command.auth;

import com.google.protobuf.Timestamp;
import dev.signalbox.api.v1.ListAuditRequest;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.text.Times;
import dev.signalbox.core.text.Spans;
import java.time.Instant;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select audit entries. */
final class AuditFilter {
  private static final String TIME_FORM =
      "a duration, date or time, such as 24h, 2026-01-31 or 2026-01-31T12:00:00Z";

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description =
          "Only entries since this time, such as 24h, 2026-01-31 or 2026-01-31T12:00:00Z.")
  private @Nullable String since;

  @Option(
      names = "--until",
      paramLabel = "TIME",
      description = "Only entries before this time. A date means the start of that day.")
  private @Nullable String until;

  @Option(names = "--caller", paramLabel = "NAME", description = "Only this caller's entries.")
  private String caller = "";

  // Does not default to $SIGNALBOX_NAMESPACE, which would silently narrow an export.
  @Option(
      names = {"-n", "--namespace"},
      paramLabel = "NAME",
      description = "Only this namespace's entries. Required unless you are a cluster admin.")
  private String namespace = "";

  @Option(
      names = "--operation",
      paramLabel = "NAME",
      description = "Only this operation, such as JobService/Apply.")
  private String operation = "";

  @Option(names = "--denied", description = "Only denials.")
  private boolean denied;

  ListAuditRequest.Builder request(ProcessContext context) {
    var request =
        ListAuditRequest.newBuilder()
            .setCaller(caller)
            .setNamespace(namespace)
            .setOperation(operation)
            .setDenied(denied);
    if (since != null) {
      request.setSince(time(context, "--since", since));
    }
    if (until != null) {
      request.setUntil(time(context, "--until", until));
    }
    return request;
  }

  private static Timestamp time(ProcessContext context, String option, String text) {
    OptionalLong agoMs = Spans.parse(text, context.clock().millis());
    long ms =
        agoMs.isPresent()
            ? context.clock().millis() - agoMs.getAsLong()
            : dev.signalbox.core.text.Times.parse(text, context.clock().getZone())
                .orElseThrow(() -> CliException.invalid(option, text, TIME_FORM));
    return Times.timestamp(Instant.ofEpochMilli(ms));
  }
}
