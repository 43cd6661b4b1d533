package dev.signalbox.copy.task;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Check;
import dev.signalbox.core.job.Replication;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.Values;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/** A cluster whose tasks only report what a copy would. */
abstract class ReportedCopies {
  static final String SHOP =
      "name: shop\ndatasource: shop\nreplicate: {tables: '*'}\ninto: {datasource: w}\n";
  static final String REVENUE =
      "name: revenue\non: {all: [w.orders]}\ncommand: [model]\nproduces: revenue\n";

  final List<String> ran = new ArrayList<>();
  final Map<String, Outcome> outcomes = new HashMap<>();
  final SimulatedCluster cluster =
      new SimulatedCluster(Instant.parse("2026-03-01T12:00:00Z"), new Random(1), this::run);

  private Outcome run(Run run, int task) {
    TaskSpec spec = run.taskSpec(task);
    Replication copy = Replication.of(spec);
    if (copy.lists()) {
      return outcomes.getOrDefault(
          "list",
          Outcome.exited(0)
              .with(Values.NONE.with("tables", TypedValue.ofJson("[\"orders\", \"stock\"]"))));
    } else if (copy.copies()) {
      return outcomes.getOrDefault(copy.tables().getFirst(), Outcome.exited(0));
    } else if (spec.action() instanceof Action.Checks) {
      return outcomes.getOrDefault(
          "checks", Outcome.exited(0).with(Map.of(Check.COUNT_OUTPUT + 0, "0")));
    }
    Map<String, String> params = run.submission().params();
    ran.add(
        run.spec().name()
            + " "
            + params.getOrDefault("window_date", "2026-03-00").substring(8)
            + params.getOrDefault("shop", ""));
    return outcomes.getOrDefault(run.spec().name(), Outcome.exited(0));
  }

  void register(String... jobs) {
    Stream.of(jobs).forEach(job -> cluster.register("version: 2\n" + job));
  }

  /** The models that have run until noon of this day of March. */
  List<String> until(int day) throws Exception {
    cluster.settle();
    cluster.passUntil(Instant.parse("2026-03-%02dT12:00:00Z".formatted(day)), true);
    List<String> all = ran.stream().sorted().toList();
    ran.clear();
    return all;
  }

  void changes(int sequence, String days) {
    outcomes.put(
        "orders", Outcome.exited(0).with(Map.of("sequence", "" + sequence, "changed", days)));
  }

  static String query(String name, String keys, String table) {
    return "name: %s\ndatasource: w\nsql: select * from %s\n%s\n".formatted(name, table, keys);
  }
}
