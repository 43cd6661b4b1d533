package dev.signalbox.armada;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.armada.EventMessage;
import dev.signalbox.api.armada.EventStreamMessage;
import dev.signalbox.api.jobservice.JobServiceResponse;
import dev.signalbox.api.jobservice.JobServiceResponse.State;
import dev.signalbox.armada.scripted.Events;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the known bugs of Armada's own Job Service do not occur here. */
final class OldFaultsTest {
  private static final String Q = "etl";
  private static final String SET = "nightly";

  @TempDir Path dir;
  private Fixture fixture;

  @BeforeEach
  void begin() throws IOException {
    fixture = new Fixture(dir);
  }

  @AfterEach
  void end() throws Exception {
    fixture.close();
  }

  private void await(State state, String job) {
    Fixture.until(() -> fixture.state(Q, SET, job) == state);
  }

  @Test
  void aJobThatRunsForLongIsNotPurged() {
    long retention = 3_600_000;
    Subscription subscription = new Subscription(Fixture.TIMEOUTS, 0);
    JobSet set = new JobSet(new JobSet.Key(Q, SET), subscription, new AtomicLong(), 0);
    set.submitted(JobId.of("a"), 0, 0);
    set.submitted(JobId.of("b"), 0, 0);
    assertThat(set.expired(1_000 * retention, retention)).isFalse();
    set.onReceived(message("1", Events.succeeded("a")), 5);
    assertThat(set.expired(1_000 * retention, retention)).isFalse();
    set.onReceived(message("2", Events.succeeded("b")), 1_000 * retention);
    assertThat(set.expired(1_001 * retention, retention)).isFalse();
    assertThat(set.expired(1_001 * retention + 1, retention)).isTrue();
  }

  private static EventStreamMessage message(String id, EventMessage event) {
    return EventStreamMessage.newBuilder().setId(id).setMessage(event).build();
  }

  @Test
  void aRestartForgetsNothing() throws Exception {
    fixture.armada.say(Q, SET, Events.submitted("done"));
    fixture.armada.say(Q, SET, Events.succeeded("done"));
    fixture.armada.say(Q, SET, Events.running("runs"));
    await(State.RUNNING, "runs");
    fixture.end();
    fixture.armada.stop();

    fixture.begin();
    assertThat(fixture.state(Q, SET, "done")).isEqualTo(State.SUCCEEDED);
    assertThat(fixture.state(Q, SET, "runs")).isEqualTo(State.RUNNING);

    fixture.armada.begin();
    fixture.armada.say(Q, SET, Events.failed("runs", "exit code 3"));
    await(State.FAILED, "runs");
    assertThat(fixture.ask(Q, SET, "runs").getError()).isEqualTo("exit code 3");
    // The stream resumed from the saved cursor.
    assertThat(fixture.armada.cursors().getLast()).endsWith(":3:0:1");
  }

  @Test
  void aFileThatIsDamagedInTheMiddleIsMadeAnew() throws Exception {
    for (int i = 0; i < 500; i++) {
      fixture.armada.say(Q, SET, Events.failed("job" + i, "exit code 3 of the program".repeat(5)));
    }
    await(State.FAILED, "job499");
    fixture.end();
    try (FileChannel file = FileChannel.open(dir.resolve("armada.db"), StandardOpenOption.WRITE)) {
      long damaged = 4 * 4_096;
      assertThat(file.size()).isGreaterThan(3 * damaged);
      file.write(ByteBuffer.allocate((int) (file.size() - damaged)), damaged);
    }

    fixture.begin();
    await(State.FAILED, "job0");
    await(State.FAILED, "job499");
    fixture.end();

    fixture.armada.stop();
    fixture.begin();
    assertThat(fixture.state(Q, SET, "job250")).isEqualTo(State.FAILED);
  }

  @Test
  void manyPollersAtOnceGetTheStateAndNoError() throws Exception {
    fixture.armada.say(Q, SET, Events.running("runs"));
    await(State.RUNNING, "runs");
    try (ExecutorService pollers = Executors.newFixedThreadPool(16)) {
      List<Future<Long>> polls =
          IntStream.range(0, 16)
              .mapToObj(
                  i ->
                      pollers.submit(
                          () ->
                              IntStream.range(0, 200)
                                  .filter(n -> fixture.state(Q, SET, "runs") == State.RUNNING)
                                  .count()))
              .toList();
      IntStream.range(0, 5_000).forEach(i -> fixture.armada.say(Q, SET, Events.running("job" + i)));
      for (Future<Long> poll : polls) {
        assertThat(poll.get()).isEqualTo(200);
      }
    }
    await(State.RUNNING, "job4999");
  }

  @Test
  void aRepeatedEventDoesNotBringAJobBack() {
    fixture.armada.say(Q, SET, Events.running("a"));
    fixture.armada.say(Q, SET, Events.succeeded("a"));
    await(State.SUCCEEDED, "a");
    fixture.armada.say(Q, SET, Events.running("a"));
    fixture.armada.repeat(Q, SET);
    fixture.armada.say(Q, SET, Events.running("marker"));
    await(State.RUNNING, "marker");
    assertThat(fixture.state(Q, SET, "a")).isEqualTo(State.SUCCEEDED);
  }

  @Test
  void aBrokenConnectionHidesNoState() throws Exception {
    fixture.armada.say(Q, SET, Events.succeeded("done"));
    fixture.armada.say(Q, SET, Events.running("runs"));
    await(State.RUNNING, "runs");
    fixture.armada.stop();
    Fixture.until(() -> fixture.ask(Q, SET, "runs").getError().contains("Connection refused"));
    assertThat(fixture.state(Q, SET, "done")).isEqualTo(State.SUCCEEDED);
    JobServiceResponse old = fixture.ask(Q, SET, "runs");
    assertThat(old.getState()).isEqualTo(State.RUNNING);
    assertThat(old.getError()).startsWith("as of 20");
    assertThat(fixture.state(Q, SET, "never seen")).isEqualTo(State.CONNECTION_ERR);
  }

  @Test
  void aNameInTwoQueuesIsTwoJobSets() {
    fixture.armada.say("etl", SET, Events.succeeded("a"));
    fixture.armada.say("ml", SET, Events.failed("a", "no"));
    fixture.armada.say("ml", SET, Events.running("b"));
    assertThat(fixture.state("etl", SET, "a")).isEqualTo(State.SUCCEEDED);
    assertThat(fixture.state("ml", SET, "a")).isEqualTo(State.FAILED);
    assertThat(fixture.state("ml", SET, "b")).isEqualTo(State.RUNNING);
    assertThat(fixture.state("etl", SET, "b")).isEqualTo(State.JOB_ID_NOT_FOUND);
  }

  @Test
  void streamResumesAfterDisconnect() {
    for (int i = 0; i < 20; i++) {
      fixture.armada.say(Q, SET, Events.succeeded("job" + i));
      await(State.SUCCEEDED, "job" + i);
      // Wait for the live stream, which opens only after the past events have been read.
      Fixture.until(() -> fixture.armada.streams() == 1);
      fixture.armada.cut();
    }
    // Each stream resumed from a new cursor, so no message was read twice.
    assertThat(fixture.armada.cursors()).doesNotHaveDuplicates().hasSizeGreaterThanOrEqualTo(20);
  }

  @Test
  void aSilentStreamIsFoundAndRenewed() throws Exception {
    fixture.end();
    fixture.begin(new Subscription.Timeouts(600_000, 100, 20, 200, 60_000, 200));
    fixture.armada.say(Q, SET, Events.running("a"));
    await(State.RUNNING, "a");
    fixture.armada.fallSilent();
    fixture.armada.say(Q, SET, Events.succeeded("a"));
    await(State.SUCCEEDED, "a");
  }

  @Test
  void allClientsShareOneStream() throws Exception {
    fixture.armada.say(Q, SET, Events.running("a"));
    try (ExecutorService pollers = Executors.newFixedThreadPool(16)) {
      List<Future<State>> polls =
          IntStream.range(0, 64)
              .mapToObj(i -> pollers.submit(() -> fixture.state(Q, SET, "a")))
              .toList();
      for (Future<State> poll : polls) {
        assertThat(poll.get()).isEqualTo(State.RUNNING);
      }
    }
    assertThat(fixture.armada.cursors()).hasSize(1);
  }

  @Test
  void hundredsOfJobSetsLiveAtATime() {
    int sets = 300;
    for (int i = 0; i < sets; i++) {
      fixture.armada.say(Q, "set" + i, Events.running("a" + i));
      assertThat(fixture.state(Q, "set" + i, "a" + i)).isEqualTo(State.RUNNING);
    }
    Fixture.until(() -> fixture.armada.streams() == sets);
    for (int i = 0; i < sets; i++) {
      fixture.armada.say(Q, "set" + i, Events.succeeded("a" + i));
    }
    for (int i = 0; i < sets; i++) {
      String set = "set" + i;
      String job = "a" + i;
      Fixture.until(() -> fixture.state(Q, set, job) == State.SUCCEEDED);
    }
  }

  @Test
  @Tag("slow")
  void aParkedStreamKeepsItsCursor() throws Exception {
    fixture.end();
    fixture.begin(new Subscription.Timeouts(500, 60_000, 20, 200, 60_000, 200));
    fixture.armada.say(Q, SET, Events.running("a"));
    // Keep querying, or the stream could close as idle while this thread is paused.
    Fixture.until(
        () -> fixture.state(Q, SET, "a") == State.RUNNING && fixture.armada.streams() == 1);
    Fixture.until(() -> fixture.armada.streams() == 0);
    int opened = fixture.armada.cursors().size();
    fixture.armada.say(Q, SET, Events.succeeded("a"));
    await(State.SUCCEEDED, "a");
    assertThat(fixture.armada.cursors().get(opened)).endsWith(":1:0:1");
  }

  @Test
  @Tag("slow")
  void closingAnIdleStreamReleasesWaitingQueries() throws Exception {
    fixture.end();
    fixture.begin(new Subscription.Timeouts(100, 600_000, 20, 200, 600_000, 200));
    fixture.armada.hold();
    try (ExecutorService caller = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<State> answer = caller.submit(() -> fixture.state(Q, SET, "a"));
      try {
        Fixture.until(answer::isDone);
      } finally {
        answer.cancel(true);
      }
      assertThat(answer.get()).isEqualTo(State.CONNECTION_ERR);
    }
  }
}
