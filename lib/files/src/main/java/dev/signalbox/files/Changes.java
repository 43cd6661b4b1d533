package dev.signalbox.files;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/**
 * Records how a task's artifacts differ from those of its upstream tasks. This is a stored format:
 * the archive's first entry, with a keyword and a name on each line.
 *
 * @param upstream the tasks whose files this task may replace
 * @param deleted files that the task received and deleted
 * @param unchanged files in the archive that the task received and did not change
 * @param replaced the upstream tasks whose archives are now redundant
 * @param named files that the task declares by name, if it wrote them to a shared directory
 */
public record Changes(
    Set<String> upstream,
    Set<String> deleted,
    Set<String> unchanged,
    Set<String> replaced,
    Set<String> named) {
  public static final String ENTRY = ".signalbox-changes";
  public static final Changes NONE = new Changes(Set.of(), Set.of(), Set.of(), Set.of(), Set.of());

  public String toText() {
    return lines("upstream", upstream)
        + lines("deleted", deleted)
        + lines("unchanged", unchanged)
        + lines("replaced", replaced)
        + lines("named", named);
  }

  private static String lines(String word, Set<String> names) {
    return names.stream()
        .sorted()
        .map(name -> word + " " + name + "\n")
        .collect(Collectors.joining());
  }

  /** Returns {@link #NONE} if the archive's first entry is an ordinary file. */
  public static Changes read(InputStream archive) throws IOException {
    var tar = new TarArchiveInputStream(archive, StandardCharsets.UTF_8.name());
    TarArchiveEntry first = tar.getNextEntry();
    if (first == null || !first.getName().equals(ENTRY)) {
      return NONE;
    }
    String text = new String(tar.readAllBytes(), StandardCharsets.UTF_8);
    return new Changes(
        names("upstream ", text),
        names("deleted ", text),
        names("unchanged ", text),
        names("replaced ", text),
        names("named ", text));
  }

  private static Set<String> names(String prefix, String text) {
    return text.lines()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
