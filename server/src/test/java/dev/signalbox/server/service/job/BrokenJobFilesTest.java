package dev.signalbox.server.service.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.api.v1.ListJobsRequest;
import dev.signalbox.jobfile.AssetSource;
import dev.signalbox.jobfile.JobFile;
import dev.signalbox.jobfile.JobFile.Result.Bad;
import dev.signalbox.jobfile.yaml.Problem;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.rpc.ServiceLimits;
import dev.signalbox.server.service.FakeReplica;
import dev.signalbox.server.service.Services;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the example jobs, each with one typical mistake injected. */
final class BrokenJobFilesTest {
  private static final long SEED = Long.getLong("signalbox.seed", 20_261_217);
  private static final int COUNT = 300;
  private static final String ASSET = "seattle-weather.csv";
  private static final Path EXAMPLES =
      Path.of(System.getProperty("signalbox.test.root", "..")).resolve("examples/jobs");

  /**
   * A mistake to inject: a pattern and its replacement, which may use groups such as {@code $1}.
   */
  private record Mistake(Pattern right, String wrong) {
    Mistake(String right, String wrong) {
      this(Pattern.compile("(?m)" + right), wrong);
    }
  }

  private static final String KEY =
      "^( *)(schedule|params|defaults|tasks|hooks|script|sql|command|needs|when|if|for-each"
          + "|retries|timeout|priority):";

  private static final List<Mistake> SLIPS =
      List.of(
          new Mistake(KEY, "$1$2s:"),
          new Mistake(KEY, "$1x$2:"),
          new Mistake(KEY, "$1$2"),
          new Mistake(KEY, "$1- $2:"),
          new Mistake("^( +)(needs|when|if|for-each): .*$", "$0\n$0"),
          new Mistake("needs: ([a-z]+)", "needs: $1-gone"),
          new Mistake("needs: ([a-z-]+)", "needs: [$1, $1]"),
          new Mistake("^  ([a-z-]+):\n    needs: .*$", "  $1:\n    needs: $1"),
          new Mistake("^  ([a-z-]+):\n", "  $1 it:\n"),
          new Mistake("when: ([a-z]+)-", "when: $1 "),
          new Mistake("if: (.*)$", "if: $1 &&"),
          new Mistake("if: tasks\\.([a-z]+)", "if: tasks.gone.$1"),
          new Mistake("timeout: [0-9]+m", "timeout: soon"),
          new Mistake("timeout: ([0-9]+)m", "timeout: -$1m"),
          new Mistake("count: [0-9]+", "count: 1000"),
          new Mistake("multiplier: [0-9]+", "multiplier: twice"),
          new Mistake("type: [a-z]+", "type: day"),
          new Mistake("default: \"?[0-9-]+\"?", "default: []"),
          new Mistake("^( *[a-z-]+: )\\[([^\\]\n]+)\\]$", "$1[$2"),
          new Mistake("^( *[a-z-]+: )\\{([^}\n]+)\\}$", "$1{$2"),
          new Mistake("cron: \"[0-9]+", "cron: \"99"),
          new Mistake("timezone: [A-Za-z/_]+", "timezone: Europe/Berln"),
          new Mistake("overlap: [a-z]+", "overlap: maybe"),
          new Mistake("priority: -?[0-9]+", "priority: high"),
          new Mistake("\\$\\{params\\.([a-z]+)}", "\\${tasks.nobody.$1}"));

  private static List<String> examples() throws IOException {
    List<String> texts = new ArrayList<>();
    try (Stream<Path> files = Files.list(EXAMPLES)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".yaml")).sorted().toList()) {
        texts.add(Files.readString(file));
      }
    }
    return texts;
  }

  private static Set<String> broken(int count) throws IOException {
    Random random = new Random(SEED);
    List<String> examples = examples();
    Set<String> broken = new LinkedHashSet<>();
    while (broken.size() < count) {
      String good = examples.get(random.nextInt(examples.size()));
      Mistake slip = SLIPS.get(random.nextInt(SLIPS.size()));
      List<MatchResult> places = slip.right().matcher(good).results().toList();
      if (!places.isEmpty()) {
        MatchResult place = places.get(random.nextInt(places.size()));
        String wrong = slip.right().matcher(place.group()).replaceFirst(slip.wrong());
        broken.add(good.substring(0, place.start()) + wrong + good.substring(place.end()));
      }
    }
    return broken;
  }

  @Test
  @Tag("slow")
  @Tag("exhaustive")
  void mistakeIsReportedWithItsPositionAndNothingIsApplied() throws IOException {
    checkBrokenFiles(COUNT);
  }

  @Test
  void mistakeIsReportedWithItsPositionAndNothingIsAppliedInASample() throws IOException {
    checkBrokenFiles(40);
  }

  private void checkBrokenFiles(int count) throws IOException {
    Services runs = new FakeReplica().service(ServiceLimits.DEFAULT, Thread::startVirtualThread);
    for (String text : broken(count)) {
      byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
      assertThat(
              JobFile.parse(
                  bytes,
                  new JobFile.Defaults("bad", "/d", AssetSource.of(Map.of(ASSET, new byte[0])))))
          .as(text)
          .isInstanceOfSatisfying(
              Bad.class, bad -> assertThat(bad.problems()).allSatisfy(p -> isClear(p, text)));
      ApplyJobsRequest request =
          ApplyJobsRequest.newBuilder()
              .addDocuments(JobDocument.newBuilder().setName("first").setText("script: x"))
              .addDocuments(
                  JobDocument.newBuilder()
                      .setName("bad")
                      .setText(text)
                      .putAssets(ASSET, ByteString.EMPTY))
              .addDocuments(JobDocument.newBuilder().setName("last").setText("script: x"))
              .build();
      ServiceException rejected =
          catchThrowableOfType(
              ServiceException.class, () -> runs.jobs().apply(Caller.ANONYMOUS, request));
      assertThat(rejected.getMessage()).as(text).matches("(?s)SB-JOB-4[0-9]{2}: bad:[0-9]+:.*");
    }
    assertThat(
            runs.jobs()
                .list(Caller.ANONYMOUS, ListJobsRequest.getDefaultInstance(), () -> {})
                .getJobsCount())
        .isZero();
  }

  /** Asserts that the problem has a code, a message, and a position within the file. */
  private static void isClear(Problem problem, String text) {
    List<String> lines = text.lines().toList();
    int line = problem.place().line();
    assertThat(line).as(problem.show("f") + "\n" + text).isBetween(1, lines.size() + 1);
    int length = line > lines.size() ? 0 : lines.get(line - 1).length();
    assertThat(problem.place().column()).as(problem.show("f")).isBetween(1, length + 1);
    assertThat(problem.show("f"))
        .matches("f:[0-9]+:[0-9]+: SB-JOB-4[0-9]{2}: .{10,}")
        .doesNotContain("Exception");
  }
}
