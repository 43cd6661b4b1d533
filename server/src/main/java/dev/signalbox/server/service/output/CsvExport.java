package dev.signalbox.server.service.output;

import com.google.protobuf.ByteString;
import dev.signalbox.api.v1.Column;
import dev.signalbox.api.v1.ExportChunk;
import dev.signalbox.api.v1.ListResultsResponse.Result;
import dev.signalbox.files.ChunkedOutput;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.rows.output.JsonText;
import dev.signalbox.server.rpc.Handler;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.store.output.OutputSource;
import dev.signalbox.wire.CsvRows;
import java.io.IOException;

/** Sends one result as chunks of a CSV file. */
final class CsvExport {

  private final Handler.Sink<ExportChunk> out;
  private boolean open = true;

  CsvExport(Handler.Sink<ExportChunk> out) {
    this.out = out;
  }

  /** Throws if rows are missing, so that the client does not take the file as complete. */
  void write(Result result, ResultRows rows) throws IOException, InterruptedException {
    CsvRows csv =
        new CsvRows(new ChunkedOutput(this::send), CsvRows.Dialect.DOWNLOAD, JsonText.TRUSTING);
    csv.header(result.getColumnsList().stream().map(Column::getName).toList());
    for (var next = rows.next(); open && next.isPresent(); next = rows.next()) {
      FrameCodec.visitRows(next.get().packed(), Long.MAX_VALUE, csv);
      csv.flush();
    }
    if (open && !rows.ended()) {
      throw ServiceException.of(OutputSource.MORE_ELSEWHERE);
    }
    csv.flush();
  }

  private void send(byte[] chunk) throws IOException {
    try {
      open = open && out.put(ExportChunk.newBuilder().setData(ByteString.copyFrom(chunk)).build());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new java.io.InterruptedIOException("the server is stopping");
    }
  }
}
