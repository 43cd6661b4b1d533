package dev.signalbox.server.transport.http;

import com.google.protobuf.Message;
import dev.signalbox.api.v1.FetchResponse;
import dev.signalbox.api.v1.ListResponse;
import dev.signalbox.api.v1.Response;
import dev.signalbox.server.rpc.Sizing;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;

/**
 * A response page in JSON. A part's size is known only once it is printed, so parts are printed
 * while the page is filled, and cached until it is sent. Serves one client, one page at a time.
 */
final class PrintedPage implements Sizing {
  private final Answers answers;
  private final IdentityHashMap<Message, byte[]> parts = new IdentityHashMap<>();

  PrintedPage(Answers answers) {
    this.answers = answers;
  }

  /** The item's JSON size with its comma. An oversized row is estimated, and printed when sent. */
  @Override
  public int bytes(Message part) {
    if (part instanceof Response response && LongRowJson.isLong(response)) {
      return response.getSerializedSize();
    }
    byte[] printed = utf8(answers.json(part));
    parts.put(part, printed);
    return printed.length + 1;
  }

  /** Whether the page is too large to buffer. */
  static boolean isLong(FetchResponse page) {
    return page.getResponsesList().stream().anyMatch(LongRowJson::isLong);
  }

  /** Writes the page. Each of its responses must have been passed to {@link #bytes}. */
  void write(FetchResponse page, OutputStream out) throws IOException {
    write(page.toBuilder().clearResponses(), "responses", page.getResponsesList(), out);
  }

  /** Sends any response. The parts of a page or list must have been passed to {@link #bytes}. */
  void send(Exchange exchange, Message response) throws IOException {
    switch (response) {
      case FetchResponse page when isLong(page) -> {
        answers.guard(exchange);
        exchange.setHeader("Content-Type", Answers.JSON);
        // Closed only on success: closing tells the client that the body is complete.
        OutputStream out = exchange.stream();
        write(page, out);
        out.close();
      }
      case FetchResponse page -> answers.send(exchange, take(page));
      case ListResponse list -> answers.send(exchange, take(list));
      default -> answers.send(exchange, response);
    }
  }

  byte[] take(FetchResponse page) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    write(page, bytes);
    return bytes.toByteArray();
  }

  /** Returns the list as JSON. Each of its runs must have been passed to {@link #bytes}. */
  byte[] take(ListResponse list) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    write(list.toBuilder().clearRuns(), "runs", list.getRunsList(), bytes);
    return bytes.toByteArray();
  }

  private void write(
      Message.Builder rest, String name, List<? extends Message> sized, OutputStream page)
      throws IOException {
    String frame = answers.json(rest);
    // Splice the items into the empty array. No string can match: its quotes are escaped.
    int at = frame.indexOf("\"" + name + "\":[]") + name.length() + 4;
    page.write(utf8(frame.substring(0, at)));
    for (int i = 0; i < sized.size(); i++) {
      if (i > 0) {
        page.write(',');
      }
      if (sized.get(i) instanceof Response response && LongRowJson.isLong(response)) {
        LongRowJson.write(response, page);
      } else {
        page.write(Objects.requireNonNull(parts.get(sized.get(i)), "a part is not sized"));
      }
    }
    page.write(utf8(frame.substring(at)));
    parts.clear();
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
