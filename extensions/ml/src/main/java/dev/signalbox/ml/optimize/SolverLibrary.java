package dev.signalbox.ml.optimize;

import com.google.ortools.init.CppBridge;
import com.google.ortools.init.CppFlags;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.sql.extended.ExtendedException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.SymbolLookup;
import java.net.JarURLConnection;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

/**
 * Loads the native libraries of OR-Tools. Its own loader needs JNA, and leaves 70 MB of files
 * behind if the process is killed. This one deletes them as soon as they are loaded.
 */
final class SolverLibrary {
  private static final String ENTRY_POINT = "libjniortools.so";
  private static final int ONLY_FATAL_MESSAGES = 3;
  private static final String ANY_SYMBOL =
      "Java_com_google_ortools_init_mainJNI_CppBridge_1initLogging";

  private SolverLibrary() {}

  /** Does nothing after it has succeeded once. */
  static synchronized void load() {
    if (SymbolLookup.loaderLookup().find(ANY_SYMBOL).isPresent()) {
      return;
    }
    try {
      unpackAndLoad(locate(System.getProperty("os.name"), System.getProperty("os.arch")));
    } catch (IOException | UnsatisfiedLinkError e) {
      throw new ExtendedException(
          ErrorCode.SOLVER_LIBRARY_UNAVAILABLE,
          "cannot load the solver's native library ("
              + e
              + "). It needs glibc, libstdc++, and 80 MB in a temporary directory that allows execution.");
    }
    CppBridge.initLogging("signalbox");
    CppFlags flags = new CppFlags();
    flags.setStderrthreshold(ONLY_FATAL_MESSAGES);
    CppBridge.setFlags(flags);
    flags.delete();
  }

  static URL locate(String system, String architecture) {
    String platform =
        system.toLowerCase(Locale.ROOT) + "-" + architecture.replace("amd64", "x86-64");
    URL library = SolverLibrary.class.getResource("/ortools-" + platform + "/" + ENTRY_POINT);
    if (library == null) {
      throw new ExtendedException(
          ErrorCode.SOLVER_LIBRARY_UNAVAILABLE,
          "this build has no solver for %s on %s. Use a build for this machine; the solver runs on Linux on x86-64 and arm64."
              .formatted(system, architecture));
    }
    return library;
  }

  // System.load is restricted; the launcher enables native access.
  @SuppressWarnings("restricted")
  private static void unpackAndLoad(URL library) throws IOException {
    JarURLConnection connection = (JarURLConnection) library.openConnection();
    connection.setUseCaches(false);
    String prefix = connection.getEntryName().replace(ENTRY_POINT, "");
    Path directory = Files.createTempDirectory("signalbox-ortools");
    List<Path> files = new ArrayList<>();
    try (JarFile jar = connection.getJarFile()) {
      for (JarEntry entry : Collections.list(jar.entries())) {
        if (entry.getName().startsWith(prefix) && !entry.isDirectory()) {
          files.add(directory.resolve(Path.of(entry.getName()).getFileName()));
          try (InputStream content = jar.getInputStream(entry)) {
            Files.copy(content, files.getLast());
          }
        }
      }
      // The entry point finds the other libraries in its own directory.
      System.load(directory.resolve(ENTRY_POINT).toAbsolutePath().toString());
    } finally {
      for (Path file : files) {
        Files.deleteIfExists(file);
      }
      Files.delete(directory);
    }
  }
}
