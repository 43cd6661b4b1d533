package dev.signalbox.server.service.output;

import com.google.protobuf.ByteString;
import dev.signalbox.api.v1.Column;
import dev.signalbox.api.v1.ExportChunk;
import dev.signalbox.api.v1.ListResultsResponse.Result;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.output.FrameCodec;
import dev.signalbox.core.output.JsonText;
import dev.signalbox.server.rpc.Handler;
import dev.signalbox.server.rpc.OutputUnavailableException;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.wire.CsvRows;
import java.io.IOException;
import java.io.OutputStream;

/** Sends one result as chunks of a CSV file. */
final class CsvExport extends OutputStream {
  private static final int CHUNK_BYTES_MAX = 256 * 1024;

  private final Handler.Sink<ExportChunk> out;
  private boolean open = true;

  CsvExport(Handler.Sink<ExportChunk> out) {
    this.out = out;
  }

  /** Throws if rows are missing, so that the client does not take the file as complete. */
  void write(Result result, ResultRows rows) throws IOException, InterruptedException {
    CsvRows csv = new CsvRows(this, CsvRows.Dialect.DOWNLOAD, JsonText.TRUSTING);
    csv.header(result.getColumnsList().stream().map(Column::getName).toList());
    for (var next = rows.next(); open && next.isPresent(); next = rows.next()) {
      FrameCodec.visitRows(next.get().packed(), Long.MAX_VALUE, csv);
      csv.flush();
    }
    if (open && !rows.ended()) {
      throw ServiceException.of(
          ErrorCode.Status.UNAVAILABLE, OutputUnavailableException.MORE_ELSEWHERE);
    }
    csv.flush();
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int count) throws IOException {
    try {
      for (int at = 0; open && at < count; at += CHUNK_BYTES_MAX) {
        ByteString data =
            ByteString.copyFrom(bytes, offset + at, Math.min(CHUNK_BYTES_MAX, count - at));
        open = out.put(ExportChunk.newBuilder().setData(data).build());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new java.io.InterruptedIOException("the server is stopping");
    }
  }
}
