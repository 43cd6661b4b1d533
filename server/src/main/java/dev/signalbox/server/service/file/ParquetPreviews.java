package dev.signalbox.server.service.file;

import dev.signalbox.api.v1.Column;
import dev.signalbox.api.v1.FileServiceGrpc;
import dev.signalbox.api.v1.ParquetPreview;
import dev.signalbox.api.v1.PreviewParquetRequest;
import dev.signalbox.api.v1.Row;
import dev.signalbox.core.access.TaskSecrets;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.files.Archives;
import dev.signalbox.files.Download;
import dev.signalbox.rows.output.Value;
import dev.signalbox.rows.sql.TableSample;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.worker.user.ParquetReader;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Semaphore;

/** Previews of Parquet artifacts. A browser reads all other formats itself. */
final class ParquetPreviews {
  private static final long FILE_MIB_MAX = 256;
  private static final int PROCESSES_MAX = 2;

  private final FileService files;
  private final Semaphore processes = new Semaphore(PROCESSES_MAX);

  ParquetPreviews(FileService files) {
    this.files = files;
  }

  void register(OperationTable table) {
    table.blocking(FileServiceGrpc.getPreviewParquetMethod(), this::preview);
  }

  private ParquetPreview preview(Caller caller, PreviewParquetRequest request) {
    Run run = files.runs().found(caller, Role.VIEWER, request.getRun());
    String path = request.getPath();
    Blob archive = files.archiveWith(run, request.getTask(), path);
    if (files.index(archive).getOrDefault(path, 0L) > FILE_MIB_MAX << 20) {
      throw noPreview(path, "it is larger than " + FILE_MIB_MAX + " MiB");
    }
    String namespace = TaskSecrets.namespaceOf(run, run.spec().indexOf(request.getTask()));
    NamespacePolicy policy =
        files.runs().replica().read(state -> NamespacePolicy.effective(state.auth(), namespace));
    var reader = new ParquetReader(System.getProperty("signalbox.launcher", "signalbox"));
    if (!processes.tryAcquire()) {
      throw new ServiceException(
          ErrorCode.FILE_PREVIEWS_BUSY,
          "this server is reading "
              + PROCESSES_MAX
              + " other Parquet files; try again in a moment");
    }
    try {
      return message(
          reader.read(
              policy,
              to -> Archives.copy(new Download(files.permits().blobs(), archive), path, to)));
    } catch (IOException e) {
      throw noPreview(path, String.valueOf(e.getMessage()));
    } finally {
      processes.release();
    }
  }

  private static ServiceException noPreview(String path, String reason) {
    return new ServiceException(
        ErrorCode.FILE_NO_PREVIEW, "cannot preview " + Quoting.quote(path) + ": " + reason);
  }

  private static ParquetPreview message(TableSample sample) {
    var preview =
        ParquetPreview.newBuilder()
            .setRowCount(sample.rowCount())
            .setColumnCount(sample.columnCount());
    sample
        .columns()
        .forEach(
            column ->
                preview.addColumns(
                    Column.newBuilder().setName(column.name()).setType(column.type())));
    for (List<Value> values : sample.rows()) {
      Row.Builder row = preview.addRowsBuilder();
      for (Value value : values) {
        if (value instanceof Value.Text text) {
          row.addValuesBuilder().setString(text.value());
        } else {
          row.addValuesBuilder().setNull(true);
        }
      }
    }
    return preview.build();
  }
}
