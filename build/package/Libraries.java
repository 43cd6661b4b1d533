import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Prepares the jars of a package: unpacks SQLite's native library, and prints
 * the licence and notice files of third-party jars. Arguments: the directory of the jars, and the
 * machine as {@code uname -m} prints it.
 */
final class Libraries {
  private static final String SQLITE = "libsqlitejdbc.so";

  /** Also matches Jackson's licence files for embedded code, such as Schubfach-LICENSE. */
  private static final String NOTICE = "(?i)(.*-)?(LICEN[CS]E|NOTICE)(?!.*\\.class).*";

  public static void main(String[] args) throws IOException {
    Path directory = Path.of(args[0]);
    Map<String, TreeSet<String>> jarsByNotice = new LinkedHashMap<>();
    for (Path file : matching(directory, ".*\\.jar")) {
      String name = file.getFileName().toString();
      try (FileSystem jar = FileSystems.newFileSystem(file)) {
        if (name.startsWith("sqlite-jdbc-")) {
          Files.copy(
              jar.getPath("org/sqlite/native/Linux", args[1], SQLITE), directory.resolve(SQLITE));
        }
        for (Path notice : matching(jar.getPath("/"), NOTICE)) {
          String text = new String(Files.readAllBytes(notice), StandardCharsets.UTF_8).strip();
          jarsByNotice.computeIfAbsent(text, _ -> new TreeSet<>()).add(name);
        }
      }
    }
    jarsByNotice.forEach(
        (text, jars) ->
            System.out.printf(
                "%n%s%nFrom %s:%n%n%s%n", "=".repeat(80), String.join(", ", jars), text));
  }

  private static List<Path> matching(Path directory, String name) throws IOException {
    try (Stream<Path> paths = Files.walk(directory)) {
      return paths
          .filter(path -> Files.isRegularFile(path) && path.getFileName().toString().matches(name))
          .sorted()
          .toList();
    }
  }


}
