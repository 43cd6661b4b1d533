package dev.signalbox.server.service.output;

import com.google.protobuf.util.Durations;
import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.FetchResponse;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Presence;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.rpc.Sizing;

/** Fetches pages until the run ends. Used by one thread; close after sending the last page. */
public final class Following implements AutoCloseable {
  /** After this idle time an empty response is returned, so that the connection can be probed. */
  private static final long STEP_SECONDS = 15;

  private final Fetching fetching;
  private final RowPages rowPages;
  private final Sizing sizing;
  private FetchRequest request;

  /** The client that received the last page. */
  private Presence served = new Presence();

  Following(Fetching fetching, RowPages rowPages, FetchRequest request, Sizing sizing) {
    this.fetching = fetching;
    this.rowPages = rowPages;
    this.sizing = sizing;
    this.request = request.toBuilder().setWait(Durations.fromSeconds(STEP_SECONDS)).build();
  }

  /** Returns the first page, which may be empty, without waiting for new data. */
  public FetchResponse first(Presence client) throws InterruptedException {
    served = client;
    FetchResponse response = page(request.toBuilder().clearWait().build(), client);
    request = request.toBuilder().setToken(response.getToken()).clearRepeatHeads().build();
    return response;
  }

  /** Waits for the next page, which is empty on a timeout. Do not call after the end. */
  public FetchResponse next(Presence client) throws InterruptedException {
    served.served();
    served = client;
    FetchResponse response = page(request, client);
    boolean news = response.getEnd() || response.getResponsesCount() > 0;
    if (!news && fetching.closing()) {
      throw new ServiceException(
          ErrorCode.SERVER_UNAVAILABLE, "this server is stopping; follow again with the token");
    }
    if (!news && fetching.cutOff() && !client.left()) {
      throw ApiErrors.cutOff();
    }
    request = request.toBuilder().setToken(response.getToken()).clearRepeatHeads().build();
    return response;
  }

  private FetchResponse page(FetchRequest asked, Presence client) throws InterruptedException {
    return rowPages.encode(asked, fetching.stream(RowPages.source(asked), client, sizing));
  }

  @Override
  public void close() {
    served.served();
  }
}
