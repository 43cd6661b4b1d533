package dev.signalbox.server.transport.http;

import dev.signalbox.api.v1.Error;
import dev.signalbox.api.v1.FetchResponse;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Presence;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.service.output.Following;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * Streams a run as server-sent events, one page per event. An event's id is the token for the next
 * page, so a client can resume with the last id.
 */
final class EventStream {
  static final String MEDIA_TYPE = "text/event-stream";

  private static final byte[] STILL_HERE = utf8(": still here\n\n");

  /** The delay before probing a client; longer than an intercontinental round trip. */
  private static final long PROBE_MS = 500;

  private final Answers answers;

  EventStream(Answers answers) {
    this.answers = answers;
  }

  /**
   * Sends all pages until the run ends. An error before the first page is an HTTP error, and a
   * later one is an event. A reconnecting ({@code resumed}) client that has everything is asked to
   * stop.
   */
  void send(Exchange response, Following following, PrintedPage printed, boolean resumed)
      throws IOException, InterruptedException {
    Presence client = response.client();
    FetchResponse page = following.first(client);
    answers.guard(response);
    if (resumed && page.getEnd() && page.getResponsesCount() == 0) {
      answers.sendNothing(response);
      return;
    }
    response.setHeader("Content-Type", MEDIA_TYPE);
    OutputStream out = response.stream();
    boolean end = page.getEnd();
    write(out, page, printed);
    while (!end) {
      try {
        page = following.next(client);
        response.checkInterrupted();
      } catch (RuntimeException e) {
        response.interrupt(null);
        write(out, ApiErrors.from(e));
        break;
      }
      // Read getEnd() before writing, so that the page can be garbage-collected during the write.
      end = page.getEnd();
      write(out, page, printed);
      if (client.left()) {
        probe(out);
        client = new Presence();
      }
    }
    out.close();
  }

  /**
   * Probes a client that has stopped sending. If it has disconnected, this write causes a reset and
   * the next write fails. If it still reads, a later write detects the disconnect.
   */
  private static void probe(OutputStream out) throws IOException, InterruptedException {
    TimeUnit.MILLISECONDS.sleep(PROBE_MS);
    out.write(STILL_HERE);
    out.flush();
  }

  private void write(OutputStream out, ServiceException e) throws IOException {
    Error error = Error.newBuilder().setCode(e.code().id()).setMessage(e.text()).build();
    out.write(utf8("event: error\ndata: " + answers.json(error) + "\n\n"));
    out.flush();
  }

  private static void write(OutputStream out, FetchResponse page, PrintedPage printed)
      throws IOException {
    if (page.getEnd() || page.getResponsesCount() > 0) {
      ByteArrayOutputStream event = new ByteArrayOutputStream();
      event.writeBytes(utf8("event: response\nid: " + page.getToken() + "\ndata: "));
      if (PrintedPage.isLong(page)) {
        event.writeTo(out);
        printed.write(page, out);
        out.write(utf8("\n\n"));
      } else {
        printed.write(page, event);
        event.writeBytes(utf8("\n\n"));
        event.writeTo(out);
      }
    } else {
      out.write(STILL_HERE);
    }
    out.flush();
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
