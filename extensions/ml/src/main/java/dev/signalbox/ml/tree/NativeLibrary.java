package dev.signalbox.ml.tree;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.sql.extended.ExtendedException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import ml.dmlc.xgboost4j.java.XGBoostJNI;

/**
 * Loads XGBoost's native library. XGBoost4J's own loader logs to the console, and leaves an 18 MB
 * file behind if the process is killed.
 */
public final class NativeLibrary {
  private NativeLibrary() {}

  /**
   * Loads the library in the background, which takes a few tenths of a second. A failure is ignored
   * here, and reported when the library is first used.
   */
  public static CompletableFuture<Void> preload() {
    return CompletableFuture.runAsync(
            NativeLibrary::load, task -> Thread.ofPlatform().name("xgboost-load").start(task))
        .exceptionally(reportedLater -> null);
  }

  /** Does nothing after it has succeeded once. */
  static synchronized void load() {
    try {
      Field loaded =
          Class.forName("ml.dmlc.xgboost4j.java.NativeLibLoader").getDeclaredField("initialized");
      loaded.setAccessible(true);
      if (!loaded.getBoolean(null)) {
        unpackAndLoad();
        loaded.setBoolean(null, true);
        check(XGBoostJNI.XGBSetGlobalConfig("{\"verbosity\":0}"));
      }
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("unsupported version of XGBoost4J", e);
    } catch (IOException | UnsatisfiedLinkError e) {
      throw unavailable(e);
    }
  }

  static ExtendedException unavailable(Throwable cause) {
    String advice =
        String.valueOf(cause.getMessage()).contains("libgomp")
            ? "Install the OpenMP runtime where the SQL program runs: the package libgomp1 on"
                + " Debian and Ubuntu, or libgomp on Fedora and RHEL."
            : "It needs glibc, libstdc++, and a writable temporary directory that allows execution.";
    return new ExtendedException(
        ErrorCode.MODEL_LIBRARY_UNAVAILABLE,
        "cannot load XGBoost's native library (" + cause + "). " + advice);
  }

  // System.load is restricted; the launcher enables native access.
  @SuppressWarnings("restricted")
  private static void unpackAndLoad() throws IOException {
    String architecture = System.getProperty("os.arch").replace("amd64", "x86_64");
    String resource = "/lib/linux/" + architecture + "/libxgboost4j.so";
    Path file = Files.createTempFile("signalbox-xgboost", ".so");
    try (InputStream library = NativeLibrary.class.getResourceAsStream(resource)) {
      if (library == null) {
        throw new IOException("there is none for " + architecture);
      }
      try (OutputStream out = Files.newOutputStream(file)) {
        library.transferTo(out);
      }
      System.load(file.toString());
    } finally {
      Files.delete(file);
    }
  }

  /** Throws XGBoost's last error, without its source position and stack trace, if a call failed. */
  static void check(int status) {
    if (status != 0) {
      String message =
          XGBoostJNI.XGBGetLastError()
              .replaceFirst("(?s)\\s*Stack trace:.*", "")
              .replaceFirst("^\\[[\\d:]+] \\S+:\\d+: ", "")
              .replaceAll("\\s+", " ");
      throw new ExtendedException(
          ErrorCode.MODEL_INVALID_ROWS, "XGBoost failed: " + message.strip());
    }
  }
}
