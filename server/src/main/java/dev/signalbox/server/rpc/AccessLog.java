package dev.signalbox.server.rpc;

import dev.signalbox.core.text.Quoting;
import io.grpc.Status;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs calls at DEBUG level. Frequent probes and internal calls are logged only on failure. */
public final class AccessLog {
  private static final Logger LOG = LoggerFactory.getLogger(AccessLog.class);
  private static final int NAMES_MAX = 5;

  private AccessLog() {}

  public static void write(Dispatcher.Call call) {
    if (LOG.isDebugEnabled()
        && (call.operation().isForUsers() || call.outcome() != Status.Code.OK)) {
      Resource resource = call.resource();
      LOG.debug(
          "event=call operation={} protocol={} caller={} peer={} resource={} names={} outcome={} ms={}",
          call.operation().name(),
          call.arrival().protocol(),
          call.caller().name(),
          call.arrival().peer(),
          resource.kind(),
          shown(resource.names()),
          call.outcome(),
          call.durationNs() / 1_000_000);
    }
  }

  private static String shown(List<String> names) {
    String first =
        names.stream().limit(NAMES_MAX).map(Quoting::quote).collect(Collectors.joining(","));
    return "[" + first + (names.size() > NAMES_MAX ? ",+" + (names.size() - NAMES_MAX) : "") + "]";
  }
}
