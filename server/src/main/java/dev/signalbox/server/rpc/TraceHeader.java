package dev.signalbox.server.rpc;

import dev.signalbox.api.v1.RunManyRequest;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.core.run.TraceContext;
import java.util.Optional;
import java.util.function.Function;

/** Copies a call's header {@code traceparent} into the submissions that have none of their own. */
public final class TraceHeader {
  private TraceHeader() {}

  /** {@code header} looks up a header by its name. Other requests are returned unchanged. */
  @SuppressWarnings("unchecked") // Each copy has the class of the request.
  public static <A> A addTo(A request, Function<String, Optional<String>> header) {
    if (request instanceof RunRequest run) {
      return (A) header.apply(TraceContext.HEADER).map(value -> with(run, value)).orElse(run);
    }
    if (request instanceof RunManyRequest batch && header.apply(TraceContext.HEADER).isPresent()) {
      String value = header.apply(TraceContext.HEADER).orElseThrow();
      return (A)
          RunManyRequest.newBuilder()
              .addAllRequests(
                  batch.getRequestsList().stream().map(run -> with(run, value)).toList())
              .build();
    }
    return request;
  }

  private static RunRequest with(RunRequest run, String value) {
    return run.getTraceparent().isEmpty() ? run.toBuilder().setTraceparent(value).build() : run;
  }
}
