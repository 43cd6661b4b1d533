package dev.signalbox.tabular;

import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The records of a file, read forward once. Its methods throw {@link TableFileException}. */
public interface Lines extends Closeable {
  /** Null after the last record. */
  @Nullable Line next() throws IOException;

  /** Opens the file from its start. May be called repeatedly. */
  @FunctionalInterface
  interface Opener {
    Lines open() throws IOException;
  }
}
