package dev.signalbox.e2e.age;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.signalbox.bench.OldCluster;
import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.dataset.ChangeDatasets;
import dev.signalbox.core.dataset.DatasetRequest;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.registry.RunKeys;
import dev.signalbox.core.report.Announcement;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/**
 * The cases of {@link AgeCostTest} on the bare state machine: commands that no user sends, and
 * those that use up a part of the old state.
 *
 * @param warmUp runs a command first, so that the others do not pay for loading its classes
 */
record CommandCases(OldCluster warmUp, OldCluster young, OldCluster old) {
  private static final int ROUNDS = 3;
  private static final int KEYS_MAX = 2 * RunKeys.COUNT_MAX;

  Stream<DynamicTest> all() {
    // Writing a data directory removes the worker.
    Stream.of(young, old).forEach(CommandCases::registerWorker);
    return Stream.of(frequent(), eviction(), renamesAndDeletions()).flatMap(cases -> cases);
  }

  private Stream<DynamicTest> frequent() {
    return Stream.of(
        constant("a day of keys", (cluster, round) -> cluster.sell(round, () -> false)),
        constant("a scheduled run", (cluster, _) -> cluster.poll(false)),
        constant("a scheduled run that fails", (cluster, _) -> cluster.poll(true)),
        constant("a timer", (cluster, _) -> cluster.apply(new ClusterCommand.PassTime())),
        constant(
            "a step of the clock",
            (cluster, round) -> cluster.apply(new ClusterCommand.SetClock(round + 1))),
        constant(
            "a run that triggers another",
            (cluster, round) -> {
              cluster.submit("load-2" + round);
              cluster.endRuns(() -> false);
            }),
        constant("a lost worker", CommandCases::loseWorker),
        constant(
            "an update of a keyed dataset without a key",
            (cluster, round) -> announce(cluster, "bills", -1 - round, "")));
  }

  private Stream<DynamicTest> eviction() {
    for (int key = 0; key < KEYS_MAX; key++) {
      announce(old, "wide", -1, "k" + key);
      if (key % 10 == 0) {
        announce(young, "wide", -1, "k" + key);
      }
    }
    return Stream.of(
        constant(
            "a new key, which evicts one in the old cluster",
            (cluster, round) -> announce(cluster, "wide", -1, "new" + round)),
        dynamicTest(
            "the oldest keys are evicted",
            () ->
                assertThat(old.state.datasets().parts().keys("wide").toList())
                    .hasSize(KEYS_MAX)
                    .doesNotContain("k0")));
  }

  private Stream<DynamicTest> renamesAndDeletions() {
    return Stream.of(
        once("renaming one of many jobs", cluster -> rename(cluster, "mail-1", "name: fetch")),
        once(
            "renaming a job with many keys",
            cluster ->
                rename(
                    cluster,
                    "bill",
                    "name: invoice, on: {all: sales}, key: customer, produces: bills")),
        once("deleting a job with many failures", cluster -> deleteJob(cluster, "poll")),
        once("deleting a job with many keys", cluster -> deleteJob(cluster, "invoice")),
        once("deleting a dataset with many gaps", cluster -> deleteDataset(cluster, "raw")),
        // It reads every key, although it removes them in a few events.
        once("deleting a dataset with many keys", 10, cluster -> deleteDataset(cluster, "sales")));
  }

  private static void loseWorker(OldCluster cluster, int round) {
    cluster.submit("listener-2" + round);
    cluster.assign();
    cluster.apply(new AttemptCommand.LoseWorker(OldCluster.WORKER, 0.5, true));
    registerWorker(cluster);
  }

  private static void registerWorker(OldCluster cluster) {
    cluster.apply(new QueueCommand.RegisterWorker(OldCluster.WORKER, 100));
  }

  private static void announce(OldCluster cluster, String dataset, int day, String key) {
    var content = new Announcement(dataset, cluster.day(day), Map.of());
    cluster.apply(new ChangeDatasets(new DatasetRequest.Announce(content, "test", "", key)));
  }

  private static void rename(OldCluster cluster, String job, String keys) {
    JobChange renamed = OldCluster.newJob(keys + ", script: exit, renamed-from: " + job);
    cluster.apply(
        new RegistryCommand.ChangeJobs(List.of(new JobChange(job, 1, null), renamed), "test"));
  }

  private static void deleteJob(OldCluster cluster, String job) {
    int version = cluster.state.jobs().get(job).orElseThrow().latest().number();
    cluster.apply(
        new RegistryCommand.ChangeJobs(List.of(new JobChange(job, version, null)), "test"));
  }

  private static void deleteDataset(OldCluster cluster, String dataset) {
    cluster.apply(new ChangeDatasets(new DatasetRequest.Delete(dataset)));
  }

  private DynamicTest constant(String name, ObjIntConsumer<OldCluster> commands) {
    return dynamicTest(
        name,
        () -> {
          Work few = Work.UNKNOWN;
          Work many = Work.UNKNOWN;
          for (int round = 0; round < ROUNDS; round++) {
            few = few.min(work(young, commands, round));
            many = many.min(work(old, commands, round));
          }
          // More events would justify more work, so they do not count here.
          new Work(many.bytes(), 0).assertWithin(1, few, name);
        });
  }

  private DynamicTest once(String name, Consumer<OldCluster> command) {
    return once(name, 1, command);
  }

  private DynamicTest once(String name, int growth, Consumer<OldCluster> command) {
    return dynamicTest(
        name,
        () -> {
          command.accept(warmUp);
          Work few = work(young, (cluster, _) -> command.accept(cluster), 0);
          Work many = work(old, (cluster, _) -> command.accept(cluster), 0);
          many.assertWithin(growth, few, name);
        });
  }

  private static Work work(OldCluster cluster, ObjIntConsumer<OldCluster> commands, int round)
      throws Exception {
    return Work.ofThisThread(
        () -> {
          long before = cluster.events();
          commands.accept(cluster, round);
          return cluster.events() - before;
        });
  }
}
