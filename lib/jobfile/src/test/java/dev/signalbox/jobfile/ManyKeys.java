package dev.signalbox.jobfile;

import dev.signalbox.core.dataset.ChangeDatasets;
import dev.signalbox.core.dataset.DatasetRequest;
import dev.signalbox.core.dataset.Datasets;
import dev.signalbox.core.dataset.Part;
import dev.signalbox.core.dataset.Parts;
import dev.signalbox.core.dataset.TriggeredRuns;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.report.Announcement;
import dev.signalbox.core.schedule.DataWindow;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The loop {@code import} writes the keys of {@code sales}, and {@code each} joins them with the
 * snapshot {@code rates}, which has no keys. Their history is stored directly, which is faster.
 */
final class ManyKeys {
  static final String IMPORT =
      "{name: import, tasks: {find: {script: x}, t: {needs: find, for-each: '${tasks.find.all}', script: x, produces: sales, dataset-key: '${each}'}}}";
  static final String EACH =
      "{name: each, on: {all: [sales, rates]}, key: customer, script: x, produces: totals}";

  /** A single command that concerns every key. */
  enum Change {
    LOOP_WITHOUT_THE_KEYS,
    SNAPSHOT_WITHOUT_A_WINDOW,
    UPDATE_WITHOUT_A_KEY;

    void applyTo(ManyKeys keys) {
      switch (this) {
        case LOOP_WITHOUT_THE_KEYS -> {
          keys.data.run("import", 3);
          keys.driver.output("find", "all", "[\"new\"]");
          keys.driver.succeed(keys.driver.running().getFirst());
        }
        case SNAPSHOT_WITHOUT_A_WINDOW -> keys.data.update("rates");
        case UPDATE_WITHOUT_A_KEY -> keys.data.update("sales", 2);
      }
    }
  }

  final JobDriver driver;
  final DatasetDriver data;

  ManyKeys(FeatureLevel level) {
    driver = new JobDriver(level);
    data = new DatasetDriver(driver);
    driver.restores = false;
    driver.register(IMPORT);
    driver.register("{name: rates, script: x, produces: rates, dataset-kind: snapshot}");
    data.update("rates", 1);
    data.update("sales", 1);
    driver.register(EACH);
  }

  static String key(int number) {
    return "k" + (100_000 + number);
  }

  static DataWindow day(int day) {
    return new DataWindow(DatasetDriver.day(1)).shifted(day - 1L);
  }

  Datasets datasets() {
    return driver.state.datasets();
  }

  /** Adds the keys from {@code from} on, with runs for the ten days up to {@code lastDay}. */
  ManyKeys add(int from, int count, int lastDay) {
    List<Part> parts =
        IntStream.rangeClosed(lastDay - 9, lastDay)
            .mapToObj(day -> new Part(day(day), 1, 1, false))
            .toList();
    Parts all = Parts.of("", "", "", parts);
    var runs = new TriggeredRuns(List.of(), all.coverage());
    for (int number = from; number < from + count; number++) {
      String key = key(number);
      datasets()
          .change(new Parts("sales", key, "import", all.coverage(), all.log(), null, 1), false);
      datasets().change(new Parts("", key, "each", all.coverage(), all.log(), null, 0), false);
      datasets().change(datasets().inbox("each", key).with(runs), false);
    }
    return this;
  }

  void update(String dataset, String key, int day) {
    var content = new Announcement(dataset, day(day), Map.of());
    driver.apply(new ChangeDatasets(new DatasetRequest.Announce(content, "test", "", key)));
  }

  void delete(String job) {
    driver.apply(new RegistryCommand.ChangeJobs(List.of(deletion(job)), "test"));
  }

  JobChange deletion(String job) {
    return new JobChange(job, driver.state.jobs().get(job).orElseThrow().latest().number(), null);
  }

  boolean isDue() {
    return driver.state.nextDueMs().orElse(Long.MAX_VALUE) <= driver.state.timeMs();
  }

  /** Proposes entries while work is due, as a leader would. */
  void settle() {
    while (isDue()) {
      driver.pass(0);
    }
  }
}
