package dev.signalbox.sim;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.dataset.Announcement;
import dev.signalbox.core.dataset.DatasetReport;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.jobfile.JobFile;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Generates jobs that write and read datasets. Data flows only to later jobs, to avoid cycles. */
final class DatasetJobs {
  static final List<String> SOURCES = List.of("a", "b", "c");

  /** The jobs that write the source datasets. Only producer0's backfills trigger other jobs. */
  static final List<String> PRODUCERS = List.of("producer0", "producer1");

  static final List<String> CONSUMERS = List.of("consumer0", "consumer1", "consumer2");

  /** The task that reports a dataset update at run time. */
  static final String ANNOUNCER = "announce";

  static final String ANNOUNCED = "c";
  private final World world;

  DatasetJobs(World world) {
    this.world = world;
  }

  /**
   * Adds a dataset update to the end report of {@link #ANNOUNCER}, even after a failure, because
   * the fake engine reports no updates.
   */
  static Command withAnnouncement(Command command) {
    return (command instanceof AttemptCommand.ReportEnded end && end.key().task().equals(ANNOUNCER))
        ? new AttemptCommand.ReportEnded(
            end.key(),
            end.outcome(),
            end.startedMs(),
            end.random(),
            new DatasetReport(List.of(), List.of(Announcement.of(ANNOUNCED))),
            List.of())
        : command;
  }

  JobDefinition job(String name) {
    String text = PRODUCERS.contains(name) ? producer() : consumer(CONSUMERS.indexOf(name));
    world.trace("job", name, text);
    JobFile.Result parsed =
        JobFile.parse(text.getBytes(StandardCharsets.UTF_8), new JobFile.Defaults(name, ""));
    if (parsed instanceof JobFile.Result.Good good) {
      return new JobDefinition(good.spec(), 0, good.schedule(), text, "");
    }
    throw new IllegalStateException(text + parsed);
  }

  private String producer() {
    return "tasks:\n"
        + task("load", program())
        + maybe(0.5, task(ANNOUNCER, program()))
        + maybe(0.4, task("loop", program() + ", for-each: [x, y]" + maybe(0.5, ", at-most: 1")))
        + maybe(0.5, task("wait", "wait-for: {dataset: " + world.pick(SOURCES) + "}, timeout: 3s"));
  }

  private String task(String name, String action) {
    return "  %s: {%s, produces: [%s]}\n"
        .formatted(name, action, world.pick(List.of("a", "b", "c", "a, b")));
  }

  private String consumer(int index) {
    List<String> names = new ArrayList<>(SOURCES);
    IntStream.range(0, index).forEach(earlier -> names.add("out" + earlier));
    String condition =
        world.pick(
            List.of(
                "all: [?]",
                "all: [?, ?]",
                "any: [?, ?]",
                "all: [?, {any: [?, ?]}]",
                "any: [?, {all: [?, ?]}]"));
    while (condition.contains("?")) {
      condition = condition.replaceFirst("\\?", names.remove(world.below(names.size())));
    }
    return "on: {%s%s}\n".formatted(condition, maybe(0.3, ", windows: false"))
        + (index == 1 ? "concurrency: {at-most: 2}\n" : "")
        // The false condition sometimes skips the only task. That covers runs that start and end
        // within one state machine command.
        + "tasks: {use: {%s, produces: [out%s]%s}}\n"
            .formatted(program(), index, maybe(0.1, ", if: 1 > 2"));
  }

  private String program() {
    String end = world.chance(0.8) ? "exit 0" : world.pick(List.of("exit 1", "exit 99", "lost"));
    return "fake: \"wait %sms\\n%s\", exit-codes: {skip: 99}".formatted(world.below(300), end)
        + maybe(0.5, ", retries: {count: 2, delay: 100ms}");
  }

  private String maybe(double probability, String text) {
    return world.chance(probability) ? text : "";
  }
}
