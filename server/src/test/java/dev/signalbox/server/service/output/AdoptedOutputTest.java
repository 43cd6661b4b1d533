package dev.signalbox.server.service.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.FetchResponse;
import dev.signalbox.api.v1.Response;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.run.Adoption;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.token.Token;
import dev.signalbox.core.token.TokenCodec;
import dev.signalbox.core.validation.Engines;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.rows.output.Value;
import dev.signalbox.server.rpc.Presence;
import dev.signalbox.server.rpc.ServiceLimits;
import dev.signalbox.server.rpc.Sizing;
import dev.signalbox.server.service.FakeReplica;
import dev.signalbox.server.service.common.RunFinder;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a pod's output is delivered once, however many attempts take the pod over. */
final class AdoptedOutputTest {
  private static final long SEED = Long.getLong("signalbox.seed", 0);
  private static final int ITEMS = 30;
  private static final int STATEMENT_ITEMS = 10;

  private static final class Scenario {
    private final FakeReplica engine = new FakeReplica();
    private final TokenCodec tokens = new TokenCodec(new byte[32]);
    private final Fetching fetching =
        new Fetching(new RunFinder(engine, engine, tokens), engine, ServiceLimits.DEFAULT);
    private final List<Response> seen = new ArrayList<>();
    private final Random random;
    private final RunId id;
    private final int tasks;
    private String token;
    private int attempt = 1;

    Scenario(long seed, int tasks) {
      this.tasks = tasks;
      random = new Random(seed);
      Action sql = new Action.Sql("select 1", "duckdb::memory:");
      TaskSpec[] specs =
          IntStream.range(0, tasks)
              .mapToObj(i -> TaskSpec.of("t" + i, sql).withRunsOn(Engines.ARGO))
              .toArray(TaskSpec[]::new);
      id = engine.submitted(Submission.of(JobSpec.of("job", specs)));
      token = tokens.encode(Token.start(engine.run(id), FeatureLevel.CURRENT));
      IntStream.range(0, tasks).forEach(task -> engine.assign(id, task));
    }

    void log(String text) {
      for (int task = 0; task < tasks; task++) {
        engine.write(id, task, attempt, new Frame.Log(StreamKind.STDOUT, text.getBytes(UTF_8)));
      }
    }

    /**
     * Writes numbered items. Every tenth is a result header; the rest are rows in random batches.
     */
    void results(int count) {
      for (int at = 0; at < count; ) {
        int left = Math.min(count - at, STATEMENT_ITEMS - at % STATEMENT_ITEMS);
        int size = at % STATEMENT_ITEMS == 0 ? 1 : 1 + random.nextInt(left);
        Frame frame =
            at % STATEMENT_ITEMS == 0
                ? new Frame.Head(at, List.of(new Frame.Column("n", "INT")))
                : new Frame.Rows(
                    IntStream.range(at, at + size)
                        .mapToObj(n -> List.<Value>of(new Value.Int(n)))
                        .toList());
        engine.write(id, 0, attempt, frame);
        at += size;
      }
    }

    void adopt() {
      for (int task = 0; task < tasks; task++) {
        engine.end(id, task, Adoption.handedOver(new WorkerId("n1")), true);
      }
      IntStream.range(0, tasks).forEach(task -> engine.assign(id, task));
      attempt++;
    }

    void succeed() {
      IntStream.range(0, tasks).forEach(task -> engine.end(id, task, Outcome.exited(0), false));
      engine.finish(id, RunState.SUCCEEDED, "");
    }

    FetchRequest request() {
      return FetchRequest.newBuilder()
          .setToken(token)
          .setPackedRows(random.nextBoolean())
          .setPageBytes(random.nextBoolean() ? 0 : 1 + random.nextInt(200))
          .build();
    }

    boolean fetch() throws InterruptedException {
      FetchResponse page = fetching.fetch(request(), new Presence(), Sizing.PROTOBUF);
      token = page.getToken();
      seen.addAll(page.getResponsesList());
      return page.getEnd();
    }

    List<String> finish() throws InterruptedException {
      succeed();
      boolean end = false;
      while (!end) {
        end = fetch();
      }
      return seen.stream().filter(Response::hasLog).map(each -> each.getLog().getText()).toList();
    }
  }

  private static Stream<Long> items(Response response) {
    if (response.hasPackedRows()) {
      return FrameCodec.unpackRows(response.getPackedRows().getData().toByteArray()).stream()
          .map(row -> ((Value.Int) row.getFirst()).value());
    }
    if (response.hasRow()) {
      return Stream.of(response.getRow().getValues(0).getInt());
    }
    return response.hasHead()
        ? Stream.of((long) response.getHead().getStatement())
        : Stream.empty();
  }

  private static List<Long> upTo(int count) {
    return IntStream.range(0, count).mapToObj(n -> (long) n).toList();
  }

  @Test
  @Tag("slow")
  @Tag("exhaustive")
  void rowsAndLinesComeOnceUnderOneAttemptNumber() throws Exception {
    checkRowsAndLines(200);
  }

  @Test
  void rowsAndLinesComeOnceUnderOneAttemptNumberInASample() throws Exception {
    checkRowsAndLines(20);
  }

  private void checkRowsAndLines(int seeds) throws Exception {
    for (long seed = SEED; seed < SEED + seeds; seed++) {
      Scenario run = new Scenario(seed, 1);
      for (int adoptions = 0; adoptions < 2; adoptions++) {
        run.results(run.random.nextInt(ITEMS));
        run.log("a\nb\nb\nc\n".substring(0, 2 * run.random.nextInt(5)));
        run.fetch();
        run.adopt();
      }
      run.log("a\nb");
      run.results(ITEMS);
      run.log("\nb\nc\n");
      // A line that is split across two writes arrives in two parts.
      assertThat(String.join("", run.finish())).as("SEED=%d", seed).isEqualTo("abbc");
      assertThat(run.seen.stream().flatMap(AdoptedOutputTest::items))
          .as("SEED=%d", seed)
          .isEqualTo(upTo(ITEMS));
      assertThat(run.seen).allMatch(each -> each.getAttempt() <= 1);
      assertThat(run.seen.stream().filter(each -> each.getAttempt() == 1 && each.hasStatus()))
          .extracting(each -> each.getStatus().getState())
          .doesNotHaveDuplicates()
          .doesNotContain("LOST")
          .endsWith("SUCCEEDED");
    }
  }

  @Test
  @Tag("slow")
  @Tag("exhaustive")
  void pagesOfOneResultHaveTheHeadOfTheirRows() throws Exception {
    checkPages(200);
  }

  @Test
  void pagesOfOneResultHaveTheHeadOfTheirRowsInASample() throws Exception {
    checkPages(20);
  }

  private void checkPages(int seeds) throws Exception {
    for (long seed = SEED; seed < SEED + seeds; seed++) {
      Scenario run = new Scenario(seed, 1);
      var sources = FakeReplica.rules(ServiceLimits.DEFAULT).dataSources();
      RowPages pages =
          new RowPages(
              run.fetching, new RunFinder(run.engine, run.engine, run.tokens), run.engine, sources);
      run.results(run.random.nextInt(ITEMS));
      run.adopt();
      run.results(ITEMS);
      run.succeed();
      List<Long> rows = new ArrayList<>();
      for (boolean end = false; !end; ) {
        RowPage page = pages.fetch(run.request(), new Presence());
        run.token = page.token();
        end = page.end();
        RowPage.Result result = page.result();
        if (result != null) {
          List<Long> some = result.rows().stream().flatMap(AdoptedOutputTest::items).toList();
          assertThat(some)
              .as("SEED=%d", seed)
              .allMatch(n -> n - n % STATEMENT_ITEMS == result.head().getStatement());
          rows.addAll(some);
        }
      }
      assertThat(rows)
          .as("SEED=%d", seed)
          .isEqualTo(upTo(ITEMS).stream().filter(n -> n % STATEMENT_ITEMS > 0).toList());
    }
  }

  @Test
  void noLineOfARotatedLogIsSkipped() throws Exception {
    Scenario run = new Scenario(0, 1);
    run.log("a\nb\n");
    run.adopt();
    run.log("y\nz\n");
    assertThat(run.finish()).containsExactly("a", "b", "y", "z");
  }

  @Test
  void morePodsThanATokenCanCountAreAdoptedWithoutRepeats() throws Exception {
    Scenario run = new Scenario(0, 300);
    run.log("a\n");
    run.fetch();
    run.adopt();
    run.log("a\nb\n");
    run.fetch();
    assertThat(run.finish()).hasSize(600).filteredOn("a"::equals).hasSize(300);
  }

  @Test
  void aTokenOfAnEarlierReleaseShowsBothAttemptsAsBefore() throws Exception {
    Scenario run = new Scenario(0, 1);
    run.token = run.tokens.encode(Token.start(run.id, run.engine.run(run.id).index()));
    run.log("a\n");
    run.adopt();
    run.log("a\nb\n");
    assertThat(run.finish()).containsExactly("a", "a", "b");
    assertThat(run.seen).anyMatch(each -> each.getStatus().getState().equals("LOST"));
  }
}
