package dev.signalbox.importers.optimus;

import dev.signalbox.core.text.Spans;
import dev.signalbox.core.text.Times;
import dev.signalbox.jobfile.schedule.CronSyntax;
import dev.signalbox.jobfile.schedule.GoDuration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Converts an Optimus job's schedule, data window, dependencies and alerts. */
final class OptimusSchedule {
  private static final String NO_RULE =
      "is not a valid cron expression, so the job only runs manually";
  private static final Map<String, String> EVENTS =
      Map.of("failure", "failure", "job_success", "success", "sla_miss", "late");

  private final OptimusFields spec;
  private final OptimusProject project;
  private final Map<String, Object> job;

  /** The converted keys are added to {@code job}. */
  OptimusSchedule(OptimusFields spec, OptimusProject project, Map<String, Object> job) {
    this.spec = spec;
    this.project = project;
    this.job = job;
  }

  /** Whether the job has scheduled runs after this time. */
  static boolean isDue(OptimusFields spec, long startMs) {
    OptimusFields schedule = spec.map("schedule");
    return isRule(schedule.text("interval"))
        && Times.parse(schedule.text("end_date"), ZoneOffset.UTC).orElse(Long.MAX_VALUE) > startMs;
  }

  private static boolean isRule(String text) {
    return !times(text).isEmpty();
  }

  /** Converts an Optimus interval to job file schedule keys; empty if Optimus would reject it. */
  private static Map<String, String> times(String interval) {
    List<String> fields = CronSyntax.fields(interval);
    try {
      if (fields.size() == 2 && fields.getFirst().equals("@every")) {
        return Map.of("every", Spans.text(GoDuration.everyMs(fields.getLast())));
      }
      String rule = CronSyntax.withEitherDay(interval, false);
      CronSyntax.normalize(rule, "");
      return fields.size() <= 5 ? Map.of("cron", rule) : Map.of();
    } catch (IllegalArgumentException e) {
      return Map.of();
    }
  }

  void write() {
    OptimusFields schedule = spec.map("schedule");
    String rule = schedule.text("interval");
    String start = schedule.text("start_date");
    String end = schedule.text("end_date");
    boolean due = isDue(spec, project.startMs());
    boolean catchUp = spec.map("behavior").flag("catch_up");
    List<String> after = after(due);
    Object window = window();
    if (due) {
      Map<String, Object> rules = new LinkedHashMap<>(times(rule));
      boolean later = Times.parse(start, ZoneOffset.UTC).orElse(0) > project.startMs();
      rules.put("start", later ? start : Instant.ofEpochMilli(project.startMs()).toString());
      if (!end.isEmpty()) {
        rules.put("end", end);
      }
      if (catchUp) {
        rules.put("catchup", "all");
      }
      job.put("schedule", rules);
      if (!window.equals("")) {
        job.put("window", window);
      }
      if (!after.isEmpty()) {
        job.put("after", after);
      }
    } else if (rule.isEmpty()) {
      if (!spec.map("task").map("window").text("size").isEmpty()) {
        schedule.note(
            "interval",
            "is missing, so the job has no window: pass -p window_start=… -p window_end=… to each"
                + " run");
      }
    } else {
      schedule.note(
          isRule(rule) ? "end_date" : "interval",
          isRule(rule) ? end + " has passed, so the job only runs manually" : rule + " " + NO_RULE);
    }
    alerts();
  }

  private List<String> after(boolean due) {
    Set<String> jobs = new LinkedHashSet<>();
    if (spec.map("behavior").flag("depends_on_past")) {
      jobs.add(spec.text("name"));
    }
    for (OptimusFields dependency : spec.items("dependencies")) {
      String other = dependency.text("job");
      dependency.text("type");
      String own = other.startsWith(project.name() + "/") ? "" : project.name();
      String name = own.isEmpty() ? other.substring(other.indexOf('/') + 1) : other;
      if (due && project.scheduled().containsKey(name)) {
        jobs.add(project.scheduled().getOrDefault(name, name));
      } else if (!other.isEmpty()) {
        dependency.note(
            "job",
            due
                ? "is not a scheduled job in this import; add it to \"after\" once it is registered"
                : "is ignored, because only scheduled runs wait for other jobs");
      }
    }
    return List.copyOf(jobs);
  }

  /** The value of {@code window}; empty for the default window. */
  private Object window() {
    OptimusFields own = spec.map("task").map("window");
    String version = spec.integer("version");
    String preset = own.text("preset").replaceFirst("^@", "").toLowerCase(Locale.ROOT);
    if (!preset.isEmpty() && !project.presets().containsKey(preset)) {
      own.note("preset", "is not in the file that project.preset_path names; set a \"window\"");
    }
    OptimusFields window = project.presets().getOrDefault(preset, own);
    boolean first = version.matches("[01]?");
    boolean calendar = !preset.isEmpty() || (!first && !version.equals("2"));
    String size = window.text("size");
    String offset = window.text(calendar ? "shift_by" : "offset");
    String truncate = truncate(window.text("truncate_to"));
    String location = window.text("location");
    if (calendar && !location.isEmpty() && !location.equals("UTC")) {
      own.note(
          "location",
          "windows use the schedule's \"timezone\", which also applies to its cron expression");
    }
    String ignored = calendar ? "offset" : "shift_by";
    if (!isNothing(own.text(ignored))) {
      own.note(ignored, "is ignored in this version of the specification, as in Optimus");
    }
    if (calendar && (size.isEmpty() || (truncate.isEmpty() && isNothing(offset)))) {
      return size;
    }
    Map<String, Object> written = new LinkedHashMap<>();
    written.put("size", size.isEmpty() ? "24h" : size);
    if (!isNothing(offset)) {
      written.put("shift", offset);
    }
    if (!truncate.isEmpty() || !calendar) {
      written.put("truncate", truncate.isEmpty() ? first ? "day" : "none" : truncate);
    }
    if (!calendar) {
      written.put("model", first ? "optimus-1" : "optimus-2");
    }
    return written;
  }

  private static boolean isNothing(String offset) {
    return offset.matches("[-+]?(0[hdwMy]?)?");
  }

  private static String truncate(String unit) {
    return switch (unit) {
      case "h" -> "hour";
      case "d" -> "day";
      case "w" -> "week";
      case "M" -> "month";
      case "y" -> "year";
      case "None" -> "none";
      default -> unit;
    };
  }

  private void alerts() {
    Set<String> events = new LinkedHashSet<>();
    Set<String> channels = new LinkedHashSet<>();
    for (OptimusFields notify : spec.map("behavior").items("notify")) {
      String event = notify.text("on");
      List<String> to = new ArrayList<>(notify.list("channels"));
      String ours = EVENTS.get(event);
      if (ours == null) {
        notify.note("on", "Signalbox has no alert for " + event);
        continue;
      }
      events.add(ours);
      to.forEach(channel -> channels.add(channel(channel)));
      if (ours.equals("late")) {
        deadline(notify.map("config"));
      }
    }
    if (events.size() > 1 && channels.size() > 1) {
      spec.map("behavior")
          .note(
              "notify", "every channel receives all of these alerts: " + String.join(", ", events));
    }
    if (!channels.isEmpty()) {
      Map<String, Object> alerts = new LinkedHashMap<>();
      alerts.put("on", List.copyOf(events));
      alerts.put("to", List.copyOf(channels));
      job.put("alerts", alerts);
    }
  }

  private void deadline(OptimusFields config) {
    String duration = config.duration("duration");
    if (Spans.parse(duration).isPresent()) {
      job.put("deadline", duration);
    } else {
      config.note("duration", "set it as the job's \"deadline\", such as 2h");
    }
  }

  /** The channel name for an alert target: {@code slack://#data} becomes {@code slack-data}. */
  private static String channel(String text) {
    return text.replaceAll("[^A-Za-z0-9_.]+", "-").replaceAll("^-|-$", "");
  }
}
