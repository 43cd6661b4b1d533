package dev.signalbox.sql.database;

import dev.signalbox.core.error.ErrorCode;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The working directory for a program's relative paths. Databases open files natively, so the
 * process's real working directory must change. Java has no API for that.
 */
public final class Workdir {
  private String current;

  public Workdir() {
    try {
      current = Files.readSymbolicLink(Path.of("/proc/self/cwd")).toString();
    } catch (IOException e) {
      current = "";
    }
  }

  public String current() {
    return current;
  }

  public void change(String directory) throws RejectedException {
    if (directory.equals(current)) {
      return;
    }
    if (Native.change(directory) != 0) {
      throw new RejectedException(
          ErrorCode.SQL_DATA_SOURCE_NOT_FOUND,
          "cannot change to the working directory " + directory);
    }
    current = directory;
  }

  /** Resolves against the real working directory, because the JVM still uses the initial one. */
  static String resolve(String path) {
    try {
      return Files.readSymbolicLink(Path.of("/proc/self/cwd")).resolve(path).toString();
    } catch (IOException e) {
      return path;
    }
  }

  /** A separate class, so that a process that never changes its directory need not load it. */
  private static final class Native {
    // The restricted call is safe: the launcher script enables native access, and the path's native
    // memory stays allocated for the whole call.
    @SuppressWarnings("restricted")
    static int change(String directory) {
      Linker linker = Linker.nativeLinker();
      try (Arena arena = Arena.ofConfined()) {
        return (int)
            linker
                .downcallHandle(
                    linker.defaultLookup().findOrThrow("chdir"),
                    FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS))
                .invokeExact(arena.allocateFrom(directory));
      } catch (Throwable e) {
        throw new IllegalStateException("chdir cannot be called", e);
      }
    }
  }
}
