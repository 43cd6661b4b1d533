package dev.signalbox.server.service.file;

import dev.signalbox.api.v1.Column;
import dev.signalbox.api.v1.FileServiceGrpc;
import dev.signalbox.api.v1.ParquetPreview;
import dev.signalbox.api.v1.PreviewParquetRequest;
import dev.signalbox.api.v1.PreviewTableRequest;
import dev.signalbox.api.v1.Row;
import dev.signalbox.api.v1.TablePreview;
import dev.signalbox.core.access.TaskSecrets;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.job.FileKind;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.warning.LogWarning;
import dev.signalbox.files.Archives;
import dev.signalbox.files.Download;
import dev.signalbox.rows.output.Value;
import dev.signalbox.rows.sql.TableSample;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.tabular.FirstRows;
import dev.signalbox.tabular.TableFileException;
import dev.signalbox.worker.user.TableSampler;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.Semaphore;

/** Previews of the artifacts that hold tables. A browser reads all other formats itself. */
final class TablePreviews {
  private static final long FILE_MIB_MAX = 256;
  private static final int PROCESSES_MAX = 2;

  private final FileService files;
  private final Semaphore processes = new Semaphore(PROCESSES_MAX);

  TablePreviews(FileService files) {
    this.files = files;
  }

  void register(OperationTable table) {
    table.blocking(FileServiceGrpc.getPreviewParquetMethod(), this::previewParquet);
    table.blocking(FileServiceGrpc.getPreviewTableMethod(), this::preview);
  }

  private ParquetPreview previewParquet(Caller caller, PreviewParquetRequest request) {
    Run run = files.runs().found(caller, Role.VIEWER, request.getRun());
    TablePreview preview =
        message(inProcess(run, request.getTask(), request.getPath(), FileKind.PARQUET));
    return ParquetPreview.newBuilder()
        .addAllColumns(preview.getColumnsList())
        .addAllRows(preview.getRowsList())
        .setRowCount(preview.getRowCount())
        .setColumnCount(preview.getColumnCount())
        .build();
  }

  private TablePreview preview(Caller caller, PreviewTableRequest request) {
    Run run = files.runs().found(caller, Role.VIEWER, request.getRun());
    String path = request.getPath();
    Blob archive = files.archiveWith(run, request.getTask(), path);
    FileKind kind = FileKind.of(path).orElseThrow(() -> noPreview(path, "it is not a table"));
    return message(
        switch (kind) {
          case PARQUET, XLSX -> inProcess(run, request.getTask(), path, kind);
          case CSV, TSV, JSON_LINES, JSON -> ofText(archive, path, kind);
        });
  }

  private TableSample ofText(Blob archive, String path, FileKind kind) {
    try (InputStream download = new Download(files.permits().blobs(), archive)) {
      byte[] start = Archives.start(download, path, FirstRows.TEXT_BYTES_MAX + 1);
      return FirstRows.ofText(kind, start, start.length <= FirstRows.TEXT_BYTES_MAX);
    } catch (IOException | TableFileException e) {
      throw noPreview(path, String.valueOf(e.getMessage()));
    }
  }

  private TableSample inProcess(Run run, String task, String path, FileKind kind) {
    Blob archive = files.archiveWith(run, task, path);
    if (files.index(archive).getOrDefault(path, 0L) > FILE_MIB_MAX << 20) {
      throw noPreview(path, "it is larger than " + FILE_MIB_MAX + " MiB");
    }
    String namespace = TaskSecrets.namespaceOf(run, run.spec().indexOf(task));
    NamespacePolicy policy =
        files.runs().replica().read(state -> NamespacePolicy.effective(state.auth(), namespace));
    var reader = new TableSampler(System.getProperty("signalbox.launcher", "signalbox"));
    if (!processes.tryAcquire()) {
      throw new ServiceException(
          ErrorCode.FILE_PREVIEWS_BUSY,
          "this server is reading "
              + PROCESSES_MAX
              + " other Parquet or Excel files; try again in a moment");
    }
    try {
      return reader.read(
          policy,
          kind,
          to -> Archives.copy(new Download(files.permits().blobs(), archive), path, to));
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

  private static TablePreview message(TableSample sample) {
    var preview =
        TablePreview.newBuilder()
            .setColumnCount(sample.columnCount())
            .addAllNotes(sample.notes().stream().map(LogWarning::shown).toList());
    if (sample.rowCount() != TableSample.UNCOUNTED) {
      preview.setRowCount(sample.rowCount());
    }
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
