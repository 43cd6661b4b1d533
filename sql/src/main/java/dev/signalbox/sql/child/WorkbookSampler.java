package dev.signalbox.sql.child;

import dev.signalbox.rows.sql.TableSample;
import dev.signalbox.sql.database.StderrLog;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;

/** Reads the first rows of an Excel workbook. Implemented in the module {@code copy}. */
public interface WorkbookSampler {
  TableSample sample(Path file) throws IOException;

  /** Writes a {@link TableSample}, and returns the exit code. */
  static int run(String file, OutputStream out, StderrLog log) {
    try {
      WorkbookSampler sampler =
          Class.forName("dev.signalbox.copy.file.WorkbookPreview")
              .asSubclass(WorkbookSampler.class)
              .getConstructor()
              .newInstance();
      out.write(sampler.sample(Path.of(file)).toBytes());
      return 0;
    } catch (ReflectiveOperationException | IOException e) {
      log.line(String.valueOf(e.getMessage()));
      return 1;
    }
  }
}
