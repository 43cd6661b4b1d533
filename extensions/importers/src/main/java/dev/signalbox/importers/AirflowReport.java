package dev.signalbox.importers;

import com.fasterxml.jackson.databind.cfg.EnumFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.signalbox.cli.command.importer.ImportExtension;
import dev.signalbox.cli.text.Cells;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.importers.AirflowTranslation.Finding;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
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
    List<AirflowNeeds.Item> needs,
    List<AirflowSwitch.Item> switched) {
  private static final int SCREEN_LINES = 40;
  private static final int SUMMARY_LINES = 7;
  private static final int LINE_CHARS = 118;

  String json() {
    JsonMapper mapper = JsonMapper.builder().enable(EnumFeature.WRITE_ENUMS_TO_LOWERCASE).build();
    ObjectNode tree = mapper.valueToTree(this);
    tree.set("verdicts", mapper.valueToTree(verdicts()));
    return tree.toPrettyString() + "\n";
  }

  /** The DAGs, and the files that failed to load, by verdict. */
  private Map<String, Set<String>> verdicts() {
    Set<String> blocked = new TreeSet<>();
    problems.forEach(each -> blocked.add(each.dag()));
    Set<String> check = new TreeSet<>();
    notes.stream().filter(each -> !each.harmless()).forEach(each -> check.add(each.dag()));
    needs.stream()
        .filter(each -> each.status() == AirflowNeeds.Status.NEEDED)
        .forEach(each -> check.addAll(each.dags()));
    Set<String> ready = new TreeSet<>();
    jobs.forEach(job -> ready.add(job.dag()));
    blocked.remove("");
    ready.removeAll(blocked);
    check.retainAll(ready);
    ready.removeAll(check);
    Map<String, Set<String>> all = new LinkedHashMap<>();
    all.put("blocked", blocked);
    all.put("check", check);
    all.put("ready", ready);
    return all;
  }

  /** A report that does not fit a screen is summarized, unless it is {@code whole}. */
  String text(boolean whole) {
    String all =
        joined(
            jobs.stream().map(this::job).collect(Collectors.joining()),
            section(
                "Imported earlier, but the DAG is gone or failed to load (files kept):",
                gone.stream().map(this::path)),
            section("Not imported:", grouped(problems)),
            section("Differences from Airflow:", grouped(notes(false))),
            section("Notes:", grouped(notes(true))),
            section("The jobs need:", needs.stream().map(AirflowReport::need)),
            section("Switched over:", switched.stream().map(AirflowSwitch.Item::text)),
            verdictLines(whole) + summary());
    if (!whole && all.lines().count() > SCREEN_LINES) {
      all =
          joined(
              section("Not imported:", commonest(problems)),
              section("Differences from Airflow:", commonest(notes(false)).map(AirflowReport::cut)),
              section(
                  "Notes:",
                  commonest(notes(true).stream().filter(each -> each.dag().isEmpty()).toList())
                      .map(AirflowReport::cut)),
              section("Values:", valueCounts()),
              switched.isEmpty() ? "" : "Switched over: " + count(switched.size(), "job") + "\n",
              verdictLines(false) + "For all details, add --verbose.\n" + summary());
    }
    return all.lines().map(line -> Cells.printable(line) + "\n").collect(Collectors.joining());
  }

  private static String joined(String... parts) {
    return Stream.of(parts).filter(part -> !part.isEmpty()).collect(Collectors.joining("\n"));
  }

  private List<Finding> notes(boolean harmless) {
    return notes.stream().filter(each -> each.harmless() == harmless).toList();
  }

  private String verdictLines(boolean whole) {
    StringBuilder text = new StringBuilder();
    verdicts()
        .forEach(
            (verdict, dags) -> {
              if (!dags.isEmpty()) {
                String line =
                    "%-7s %3d  %s".formatted(verdict, dags.size(), String.join(", ", dags));
                text.append(whole ? line : cut(line)).append('\n');
              }
            });
    return dryRun || jobs.isEmpty() || directory.equals(ImportExtension.SYNCED_JOBS)
        ? text.toString()
        : text
            + "To load every task on a worker without running it: signalbox run "
            + path(AirflowTranslation.REHEARSAL)
            + "\n";
  }

  /** A line for each of the messages that concern the most DAGs. */
  private static Stream<String> commonest(List<Finding> findings) {
    Map<String, Set<String>> dags = new LinkedHashMap<>();
    findings.forEach(
        each -> dags.computeIfAbsent(each.message().strip(), _ -> new TreeSet<>()).add(each.dag()));
    Stream<String> lines =
        dags.entrySet().stream()
            .sorted(Comparator.comparingInt(each -> -each.getValue().size()))
            .limit(SUMMARY_LINES)
            .map(
                each -> {
                  Set<String> own = each.getValue();
                  String where = own.size() == 1 ? own.iterator().next() : count(own.size(), "DAG");
                  return where.isEmpty() ? each.getKey() : where + ": " + each.getKey();
                });
    int more = dags.size() - SUMMARY_LINES;
    return more > 0 ? Stream.concat(lines, Stream.of("and " + more + " more")) : lines;
  }

  private Stream<String> valueCounts() {
    Map<String, Integer> counts = new TreeMap<>();
    for (AirflowNeeds.Item need : needs) {
      String status =
          switch (need.status()) {
            case NEEDED -> "to set by hand";
            case EXPORTED -> "to store with --store";
            case STORED -> "stored";
            case EXISTS -> "in the namespace already";
          };
      counts.merge(status, 1, Integer::sum);
    }
    return counts.entrySet().stream().map(each -> each.getValue() + " " + each.getKey());
  }

  private static String cut(String line) {
    return Bounds.cut(line.lines().findFirst().orElse(""), LINE_CHARS);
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
