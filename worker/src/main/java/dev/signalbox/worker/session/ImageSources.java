package dev.signalbox.worker.session;

import dev.signalbox.core.error.CodedIOException;
import dev.signalbox.core.error.ErrorCode;
import java.io.IOException;
import java.util.List;

/** Tells the container of a TO RUN statement how to connect to its program's data source. */
@FunctionalInterface
public interface ImageSources {
  /** For workers without a server. */
  ImageSources NONE =
      _ -> {
        throw new CodedIOException(
            ErrorCode.SQL_DATA_SOURCE_NOT_FOUND, "only a server's worker knows data sources");
      };

  /**
   * A URL with its password.
   *
   * @param secrets what must be masked in the container's output
   */
  record Login(String url, List<String> secrets) {
    @Override
    public String toString() {
      return "the login of a data source";
    }
  }

  /**
   * Reads the password of a data source.
   *
   * @throws IOException if it is not available; the message is for users, with its code
   */
  Login login(String datasource) throws IOException;
}
