package dev.signalbox.armada;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Duration;
import dev.signalbox.api.v1.ArmadaGrpc;
import dev.signalbox.api.v1.ArmadaJob;
import dev.signalbox.api.v1.ArmadaJobSet;
import dev.signalbox.api.v1.ArmadaJobsQuery;
import dev.signalbox.api.v1.ArmadaJobsRequest;
import dev.signalbox.api.v1.ArmadaJobsResponse;
import dev.signalbox.api.v1.ForgetArmadaJobSetRequest;
import dev.signalbox.api.v1.ListArmadaJobSetsRequest;
import dev.signalbox.armada.scripted.Events;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class JobQueriesTest {
  private static final Duration LONG = Duration.newBuilder().setSeconds(30).build();

  @TempDir Path dir;
  private Fixture fixture;

  @BeforeEach
  void begin() throws Exception {
    fixture = new Fixture(dir);
  }

  @AfterEach
  void end() throws Exception {
    fixture.close();
  }

  private static ArmadaJobsQuery.Builder query(String set) {
    return ArmadaJobsQuery.newBuilder().setQueue("etl").setJobSet(set);
  }

  private ArmadaJobsResponse ask(String token, Duration wait, ArmadaJobsQuery.Builder... queries) {
    ArmadaJobsRequest.Builder request =
        ArmadaJobsRequest.newBuilder().setToken(token).setWait(wait);
    List.of(queries).forEach(request::addQueries);
    return ArmadaGrpc.newBlockingStub(fixture.channel()).getJobs(request.build());
  }

  private ArmadaJobsResponse ask(ArmadaJobsQuery.Builder... queries) {
    return ask("", Duration.getDefaultInstance(), queries);
  }

  private static List<String> states(ArmadaJobsResponse response) {
    return response.getAnswersList().stream()
        .flatMap(answer -> answer.getJobsList().stream())
        .map(job -> (job.getKey().isEmpty() ? job.getId() : job.getKey()) + " " + job.getState())
        .sorted()
        .toList();
  }

  @Test
  void oneCallQueriesSeveralSetsByIdAndKey() {
    fixture.armada.say("etl", "one", Events.running("a"));
    fixture.armada.say("etl", "one", Events.running("other"));
    fixture.armada.say("etl", "two", Events.submitted("b", "my-key"));
    ArmadaJobsQuery.Builder one = query("one").addIds("a").addIds("missing");
    ArmadaJobsQuery.Builder two = query("two").addKeys("my-key").addKeys("missing");
    Fixture.until(() -> states(ask(one, two)).size() == 3);
    Fixture.until(
        () ->
            states(ask(one, two))
                .equals(List.of("a RUNNING", "missing UNKNOWN", "my-key SUBMITTED")));
  }

  @Test
  void longPollReturnsOnlyTheNextChange() throws Exception {
    fixture.armada.say("etl", "one", Events.running("a"));
    fixture.armada.say("etl", "one", Events.running("b"));
    ArmadaJobsQuery.Builder query = query("one").addIds("a");
    Fixture.until(() -> states(ask(query)).equals(List.of("a RUNNING")));
    String token = ask(query).getToken();
    CompletableFuture<ArmadaJobsResponse> next =
        CompletableFuture.supplyAsync(() -> ask(token, LONG, query));
    fixture.armada.say("etl", "one", Events.succeeded("b"));
    fixture.armada.say("etl", "one", Events.failed("a", "exit code 3"));
    ArmadaJob job = next.get().getAnswers(0).getJobs(0);
    assertThat(job.getState()).isEqualTo("FAILED");
    assertThat(job.getReason()).isEqualTo("exit code 3");
    assertThat(states(next.get())).hasSize(1);
    // Nothing more has changed since.
    assertThat(states(ask(next.get().getToken(), Duration.getDefaultInstance(), query))).isEmpty();
  }

  @Test
  void tokenFromBeforeARestartReturnsAllJobs() throws Exception {
    fixture.armada.say("etl", "one", Events.running("a"));
    Fixture.until(() -> states(ask(query("one"))).equals(List.of("a RUNNING")));
    String token = ask(query("one")).getToken();
    fixture.end();
    fixture.begin();
    assertThat(states(ask(token, LONG, query("one")))).containsExactly("a RUNNING");
  }

  @Test
  void aLargeJobSetComesInPiecesAlsoAfterARestart() throws Exception {
    int jobs = 25_000;
    IntStream.range(0, jobs)
        .forEach(i -> fixture.armada.say("etl", "big", Events.running("j" + i)));
    Fixture.until(() -> fixture.state("etl", "big", "j" + (jobs - 1)).getNumber() == 2);
    fixture.end();
    fixture.begin();
    Set<String> seen = new HashSet<>();
    ArmadaJobsResponse page = ask(query("big"));
    seen.addAll(states(page));
    while (page.getMore()) {
      assertThat(states(page)).hasSize(10_000);
      page = ask(page.getToken(), Duration.getDefaultInstance(), query("big"));
      seen.addAll(states(page));
    }
    assertThat(seen).hasSize(jobs);
  }

  @Test
  void rejectsOversizedRequests() {
    ArmadaJobsQuery.Builder query = query("one");
    IntStream.range(0, 10_001).forEach(i -> query.addIds("j" + i));
    assertThatThrownBy(() -> ask(query))
        .hasMessageContaining("SB-ARMADA-413: the request names 1 job sets and 10,001");
  }

  @Test
  void jobSetsComeInPages() {
    for (String set : List.of("b", "c", "a")) {
      fixture.armada.say("etl", set, Events.running("job"));
      Fixture.until(() -> states(ask(query(set))).size() == 1);
    }
    ArmadaGrpc.ArmadaBlockingStub stub = ArmadaGrpc.newBlockingStub(fixture.channel());
    var request = ListArmadaJobSetsRequest.newBuilder().setPageSize(2);

    var first = stub.listJobSets(request.build());
    var last = stub.listJobSets(request.setPageToken(first.getNextPageToken()).build());

    assertThat(first.getSetsList()).map(ArmadaJobSet::getJobSet).containsExactly("a", "b");
    assertThat(last.getSetsList()).map(ArmadaJobSet::getJobSet).containsExactly("c");
    assertThat(last.getNextPageToken()).isEmpty();
  }

  @Test
  void jobSetsAreListedAndForgotten() {
    fixture.armada.say("etl", "one", Events.running("a"));
    fixture.armada.say("etl", "one", Events.succeeded("b"));
    Fixture.until(() -> states(ask(query("one"))).size() == 2);
    ArmadaGrpc.ArmadaBlockingStub stub = ArmadaGrpc.newBlockingStub(fixture.channel());
    ArmadaJobSet set = stub.listJobSets(ListArmadaJobSetsRequest.getDefaultInstance()).getSets(0);
    assertThat(set)
        .isEqualTo(
            ArmadaJobSet.newBuilder()
                .setQueue("etl")
                .setJobSet("one")
                .setJobs(2)
                .setLiveJobs(1)
                .build());
    ForgetArmadaJobSetRequest forget =
        ForgetArmadaJobSetRequest.newBuilder().setQueue("etl").setJobSet("one").build();
    stub.forgetJobSet(forget);
    assertThat(stub.listJobSets(ListArmadaJobSetsRequest.getDefaultInstance()).getSetsList())
        .isEmpty();
    Fixture.until(() -> fixture.armada.streams() == 0);
    assertThatThrownBy(() -> stub.forgetJobSet(forget)).hasMessageContaining("SB-ARMADA-404");
    // The evicted job set is fetched from Armada again.
    Fixture.until(() -> states(ask(query("one"))).size() == 2);
  }
}
