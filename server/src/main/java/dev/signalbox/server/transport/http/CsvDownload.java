package dev.signalbox.server.transport.http;

import dev.signalbox.api.v1.ExportChunk;
import dev.signalbox.api.v1.ExportRowsRequest;
import dev.signalbox.server.rpc.Handler;
import dev.signalbox.server.rpc.OperationTable;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Sends the chunks of an export as one attachment. A failure aborts the connection. */
final class CsvDownload implements Handler.Sink<ExportChunk> {
  static final String MEDIA_TYPE = "text/csv";

  private final Exchange exchange;
  private @Nullable OutputStream body;

  private CsvDownload(Exchange exchange) {
    this.exchange = exchange;
  }

  @SuppressWarnings("unchecked") // The cast is safe, because only ExportRows has this route.
  static Route.Work of(OperationTable.Entry<?, ?> entry, Answers answers) {
    var handler = (Handler.Streaming<ExportRowsRequest, ExportChunk>) entry.handler();
    return (exchange, call, request) -> {
      answers.guard(exchange);
      CsvDownload download = new CsvDownload(exchange);
      handler.handle(call, (ExportRowsRequest) request, download);
      // Closed only on success: closing tells the client that the body is complete.
      Objects.requireNonNull(download.body).close();
    };
  }

  @Override
  public boolean put(ExportChunk chunk) {
    if (body == null) {
      String name = chunk.getFileName().replaceAll("[^A-Za-z0-9._-]", "_");
      exchange.setHeader("Content-Type", MEDIA_TYPE + "; charset=utf-8");

      exchange.setHeader("Content-Disposition", "attachment; filename=\"" + name + "\"");
      body = exchange.stream();
    }
    try {
      chunk.getData().writeTo(body);
      return true;
    } catch (IOException e) {
      throw new Exchange.Aborted("the client has left");
    }
  }

  @Override
  public void awaitReady() {
    // Nothing to wait for: put() blocks until its data is sent.
  }
}
