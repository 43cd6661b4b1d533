package dev.signalbox.importers;

import com.fasterxml.jackson.databind.cfg.EnumFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.signalbox.cli.text.Cells;
import dev.signalbox.importers.AirflowTranslation.Finding;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The result of an import. The names of the components are the keys of {@code --json}. */
record AirflowReport(
    String directory,
    boolean dryRun,
    List<AirflowFiles.Item> jobs,
    List<String> gone,
    List<Finding> problems,
    List<Finding> notes,
    List<AirflowNeeds.Item> needs) {
  String json() {
    return JsonMapper.builder()
            .enable(EnumFeature.WRITE_ENUMS_TO_LOWERCASE)
            .build()
            .valueToTree(this)
            .toPrettyString()
        + "\n";
  }

  String text() {
    String all =
        Stream.of(
                jobs.stream().map(this::job).collect(Collectors.joining()),
                section(
                    "Imported earlier, but the DAG is gone or failed to load (files kept):",
                    gone.stream().map(this::path)),
                section("Differences from Airflow:", grouped(notes)),
                section("Not imported:", grouped(problems)),
                section("The jobs need:", needs.stream().map(AirflowReport::need)),
                summary())
            .filter(part -> !part.isEmpty())
            .collect(Collectors.joining("\n"));
    return all.lines().map(line -> Cells.printable(line) + "\n").collect(Collectors.joining());
  }

  private String job(AirflowFiles.Item job) {
    String file = path(job.file());
    String line =
        switch (job.status()) {
          case NEW ->
              "+ %s: new, %s (%d native)\n"
                  .formatted(file, count(job.tasks(), "task"), job.nativeTasks());
          case UPDATED -> "~ " + file + ": updated\n";
          case UNCHANGED -> "";
          case EDITED -> "= " + file + ": edited, kept\n";
          case CONFLICT -> "! " + file + ": conflict, kept\n";
          case INVALID -> "! " + file + ": invalid\n";
        };
    return job.diff().isEmpty()
        ? line
        : "%s--- %s\n+++ %s\n%s".formatted(line, file, file, job.diff());
  }

  private String path(String file) {
    return Path.of(directory).resolve(file).toString();
  }

  private static String section(String heading, Stream<String> items) {
    String body = items.map(item -> item.indent(2)).collect(Collectors.joining());
    return body.isEmpty() ? "" : heading + "\n" + body;
  }

  /** Lists each message once, followed by a line for each affected DAG and its tasks. */
  private static Stream<String> grouped(List<Finding> findings) {
    Map<String, Map<String, Set<String>>> places = new LinkedHashMap<>();
    for (Finding each : findings) {
      places
          .computeIfAbsent(each.message().strip(), _ -> new TreeMap<>())
          .computeIfAbsent(each.dag(), _ -> new TreeSet<>())
          .add(each.task());
    }
    return places.entrySet().stream()
        .map(group -> group.getKey() + "\n" + places(group.getValue()));
  }

  private static String places(Map<String, Set<String>> tasksOfDags) {
    StringBuilder text = new StringBuilder();
    tasksOfDags.forEach(
        (dag, tasks) -> {
          String named =
              tasks.stream().filter(task -> !task.isEmpty()).collect(Collectors.joining(", "));
          text.append((named.isEmpty() ? dag : dag + ": " + named).indent(2));
        });
    return text.toString();
  }

  private static String need(AirflowNeeds.Item need) {
    String users =
        need.dags().size() == 1 ? need.dags().getFirst() : count(need.dags().size(), "DAG");
    String action =
        switch (need.status()) {
          case NEEDED -> need.command();
          case EXPORTED -> need.command() + "   # or import with --store";
          case STORED -> "stored as the " + word(need.kind()) + " " + need.name();
          case EXISTS ->
              "the " + word(need.kind()) + " " + need.name() + " exists, and was not changed";
        };
    return need.source() + (need.dags().isEmpty() ? "" : ", for " + users) + "\n  " + action;
  }

  private String summary() {
    Map<AirflowFiles.Status, Integer> counts = new EnumMap<>(AirflowFiles.Status.class);
    jobs.forEach(job -> counts.merge(job.status(), 1, Integer::sum));
    List<String> parts = new ArrayList<>();
    counts.forEach((status, count) -> parts.add(count + " " + word(status)));
    return "%s%s, %s (%d native), %s%s\n"
        .formatted(
            count(jobs.size(), "job"),
            parts.isEmpty() ? "" : " (" + String.join(", ", parts) + ")",
            count(jobs.stream().mapToInt(AirflowFiles.Item::tasks).sum(), "task"),
            jobs.stream().mapToInt(AirflowFiles.Item::nativeTasks).sum(),
            count(problems.size(), "problem"),
            dryRun ? "; nothing was written or stored" : "");
  }

  private static String count(int number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }

  private static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
