package dev.signalbox.server.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

final class LeadershipChecksTest {
  private static final long TERM = 4;

  private List<List<String>> voters = List.of(List.of("a", "b", "c"));
  private final LeadershipChecks checks = new LeadershipChecks("a", () -> voters);

  LeadershipChecksTest() {
    checks.applied(10);
    checks.lead(TERM);
  }

  private CompletableFuture<Void> start() {
    return checks.start(TERM, 10).toCompletableFuture();
  }

  private void heartbeat(String follower) {
    checks.accepted(follower, TERM, checks.latest());
  }

  @Test
  void requestThatWasSentBeforeTheCheckDoesNotCount() {
    long inFlight = checks.latest();
    CompletableFuture<Void> check = start();
    checks.accepted("b", TERM, inFlight);
    assertThat(check).isNotDone();
    heartbeat("b");
    assertThat(check).isCompleted();
  }

  @Test
  void concurrentChecksShareARequestButALaterOneNeedsItsOwn() {
    List<CompletableFuture<Void>> together = List.of(start(), start(), start());
    heartbeat("c");
    assertThat(together).allMatch(CompletableFuture::isDone);
    assertThat(start()).isNotDone();
  }

  @Test
  void checkWaitsUntilTheCommitIndexIsApplied() {
    CompletableFuture<Void> check = checks.start(TERM, 12).toCompletableFuture();
    heartbeat("b");
    checks.applied(11);
    assertThat(check).isNotDone();
    checks.applied(12);
    assertThat(check).isCompleted();
  }

  @Test
  void leaderOfANewTermFailsChecksUntilItHasAppliedTheLog() {
    assertThat(checks.start(TERM + 1, 10)).isCompletedExceptionally();
    checks.lead(TERM + 1);
    CompletableFuture<Void> check = checks.start(TERM + 1, 10).toCompletableFuture();
    heartbeat("b");
    assertThat(check).as("after a response of the earlier term").isNotDone();
  }

  @Test
  void steppingDownFailsPendingAndLaterChecks() {
    CompletableFuture<Void> check = start();
    checks.stepDown();
    assertThat(check).isCompletedExceptionally();
    assertThat(start()).isCompletedExceptionally();
  }

  @Test
  void membershipChangeNeedsAQuorumOfBothSetsAndLearnersDoNotCount() {
    voters = List.of(List.of("a"), List.of("a", "b", "c", "d", "e"));
    CompletableFuture<Void> check = start();
    heartbeat("b");
    heartbeat("learner");
    assertThat(check).isNotDone();
    heartbeat("e");
    assertThat(check).isCompleted();
  }

  @Test
  void leaderThatIsBeingRemovedDoesNotCountItself() {
    voters = List.of(List.of("b", "c"));
    CompletableFuture<Void> check = start();
    heartbeat("b");
    assertThat(check).isNotDone();
  }

  @Test
  void onlyVoterNeedsNoRequest() {
    voters = List.of(List.of("a"));
    assertThat(start()).isCompleted();
  }

  @Test
  void onlyTheLastQuorumIsAskedAgainButAnyFollowerConfirms() {
    var three = new LeadershipChecks("a", () -> List.of(List.of("a", "b", "c")));
    three.lead(1);
    CompletionStage<Void> first = three.start(1, 0);
    assertThat(List.of("b", "c")).allMatch(three::isInQuorum);
    three.accepted("b", 1, three.latest());
    assertThat(first).isCompleted();

    CompletionStage<Void> second = three.start(1, 0);
    assertThat(List.of("b", "c")).filteredOn(three::isInQuorum).containsExactly("b");
    three.accepted("c", 1, three.latest());
    assertThat(second).isCompleted();
    assertThat(List.of("b", "c")).filteredOn(three::isInQuorum).containsExactly("c");
  }
}
