package dev.signalbox.cli.source;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.jobfile.ProjectAssets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the files of a project with those that git lists. */
class GitIgnoreTest {
  private static final long SEED = Long.getLong("signalbox.seed", 0);
  private static final List<String> DIRECTORIES = List.of("a", "b", "ab", "é");
  private static final List<String> FILES =
      List.of(".env", "a.py", "B.py", "c", "1", "#c", "!c", "c ", "[c]", "-", "ü", "*", "+");
  private static final List<String> GLOBS =
      List.of(
          "a",
          "b",
          "project",
          "*",
          "*",
          "**",
          "**",
          "?",
          "??",
          "a*",
          "*.py",
          ".env",
          "c",
          "é",
          "[a-c]",
          "[!a]*",
          "[^b]",
          "[^/]*",
          "[]-]",
          "[c-a]",
          "[c",
          "\\[c]",
          "#c",
          "\\#c",
          "\\!c",
          "c\\ ",
          "\\*",
          "[[:upper:][:digit:]]*",
          "[[:punct:]]",
          "*b*");

  @TempDir Path repository;

  @Test
  @Tag("slow")
  @Tag("exhaustive")
  void seededTreesAgreeWithGit() throws Exception {
    compareWithGit(200);
  }

  @Test
  void seededTreesAgreeWithGitInASample() throws Exception {
    compareWithGit(30);
  }

  private void compareWithGit(int seeds) throws Exception {
    git("init", "-q");
    Set<String> ours = new TreeSet<>();
    for (long seed = SEED; seed < SEED + seeds; seed++) {
      Path root = generate(seed);
      AssetFiles files = new AssetFiles(root);
      files.enter(new ProjectAssets(".", List.of(), List.of(), false));
      files.read("");
      files.names().forEach(name -> ours.add(repository.relativize(root.resolve(name)).toString()));
    }
    Set<String> theirs =
        Stream.of(git("ls-files", "-z", "--others", "--exclude-standard").split("\0", -1))
            .filter(name -> name.contains("/project/"))
            .collect(Collectors.toSet());
    assertThat(ours.stream().filter(name -> !theirs.contains(name)))
        .as("sent, but ignored")
        .isEmpty();
    assertThat(theirs.stream().filter(name -> !ours.contains(name))).as("not sent").isEmpty();
  }

  private Path generate(long seed) throws IOException {
    Random random = new Random(seed);
    Path root = Files.createDirectories(repository.resolve(seed + "/project"));
    for (int i = 0; i < 15; i++) {
      Path directory = root;
      for (int depth = random.nextInt(4); depth > 0; depth--) {
        directory = directory.resolve(pick(random, DIRECTORIES));
      }
      Files.writeString(Files.createDirectories(directory).resolve(pick(random, FILES)), "");
      if (i % 5 == 0) {
        Files.writeString(directory.resolve(".gitignore"), rules(random));
      }
    }
    Files.writeString(root.resolveSibling(".gitignore"), rules(random) + "!/project\n");
    Files.writeString(root.resolve(".gitignore"), rules(random) + "!/.gitignore\n");
    return root;
  }

  private static String rules(Random random) {
    StringBuilder text = new StringBuilder();
    for (int line = 0; line < 4; line++) {
      text.append(pick(random, List.of("", "", "", "!", "/", "!/")));
      text.append(
          Stream.generate(() -> pick(random, GLOBS))
              .limit(1L + random.nextInt(3))
              .collect(Collectors.joining("/")));
      text.append(pick(random, List.of("\n", "\n", "/\n", "  \n", "\r\n")));
    }
    return text.toString();
  }

  /** Falls back to ASCII where the locale allows no other file names. */
  private static String pick(Random random, List<String> items) {
    String item = items.get(random.nextInt(items.size()));
    return "UTF-8".equals(System.getProperty("sun.jnu.encoding"))
        ? item
        : item.replace('é', 'e').replace('ü', 'u');
  }

  private String git(String... words) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder(Stream.concat(Stream.of("git"), Stream.of(words)).toList());
    builder.environment().keySet().retainAll(Set.of("PATH"));
    Process git = builder.directory(repository.toFile()).redirectErrorStream(true).start();
    String output = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(git.waitFor()).as(output).isZero();
    return output;
  }
}
