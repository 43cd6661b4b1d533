package dev.signalbox.worker.engine.probe;

import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.PathPattern;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.files.FileProblem;
import dev.signalbox.worker.user.OsUser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Checks for files that match {@code *} and {@code ?}. As in a shell, these do not match a leading
 * dot, which upload tools give to unfinished files.
 *
 * @param user whose permissions apply; empty for the worker's own
 */
record PatternCheck(Path pattern, String user) implements ProbeCheck {
  private static final int LIST_BYTES_MAX = 8 * 1024;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final String LIST =
      "IFS=; for f in $1; do if [ -e \"$f\" ]; then printf '%s\\0' \"$f\"; fi; done | head -c "
          + 2 * LIST_BYTES_MAX;

  static boolean isPattern(String text) {
    return text.contains("*") || text.contains("?");
  }

  @Override
  public Seen look() throws InterruptedException {
    List<String> matches;
    try {
      matches = user.isEmpty() ? matches() : matchesAsUser();
    } catch (FileProblem e) {
      return FileCheck.as(user, pattern).look();
    } catch (IOException | UncheckedIOException e) {
      return Seen.notYet(pattern + " cannot be accessed: " + e);
    }
    if (matches.isEmpty()) {
      return Seen.notYet("no file matches " + pattern);
    }
    Seen first = FileCheck.as(user, Path.of(matches.getFirst())).look();
    String all = JsonArray.of(matches);
    if (Bounds.bytes(all) > LIST_BYTES_MAX) {
      return new Seen(
          first.text() + "; there are too many matches for the output \"paths\"", first.end());
    }
    return new Seen(
        first.text(),
        first.end().map(end -> end.with(end.values().with("paths", TypedValue.ofJson(all)))));
  }

  private List<String> matches() throws IOException {
    List<Path> found = List.of(Path.of("/"));
    for (Path name : pattern) {
      List<Path> next = new ArrayList<>();
      for (Path directory : found) {
        next.addAll(matchesIn(directory, name.toString()));
      }
      found = next;
    }
    return found.stream().filter(Files::exists).map(Path::toString).sorted().toList();
  }

  private static List<Path> matchesIn(Path directory, String name) throws IOException {
    if (!isPattern(name)) {
      return List.of(directory.resolve(name));
    }
    if (!Files.isDirectory(directory) || !Files.isReadable(directory)) {
      return List.of();
    }
    PathPattern wanted = PathPattern.of(name);
    try (Stream<Path> entries = Files.list(directory)) {
      return entries
          .filter(
              entry -> {
                String own = String.valueOf(entry.getFileName());
                return wanted.matches(own) && own.startsWith(".") == name.startsWith(".");
              })
          .toList();
    }
  }

  /** Cuts the shell's output at twice {@code LIST_BYTES_MAX}: such lists are too long anyway. */
  private List<String> matchesAsUser() throws IOException, FileProblem {
    String glob = pattern.toString().replace("[", "[[]");
    byte[] output = OsUser.resolve(user).requireSwitch().shell(TIMEOUT, LIST, glob).run().output();
    List<String> parts = List.of(new String(output, StandardCharsets.UTF_8).split("\0", -1));
    return parts.subList(0, parts.size() - 1);
  }
}
