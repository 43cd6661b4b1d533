package dev.signalbox.cli.render;

import dev.signalbox.api.v1.ApplyJobsResponse;
import dev.signalbox.api.v1.JobChange;
import dev.signalbox.api.v1.JobVersion;
import dev.signalbox.api.v1.KeptJob;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.UpcomingJob;
import dev.signalbox.cli.terminal.Style;
import dev.signalbox.cli.terminal.Terminal;
import dev.signalbox.cli.text.Cells;
import dev.signalbox.cli.text.Durations;
import dev.signalbox.cli.text.Table;
import dev.signalbox.cli.text.Table.Cell;
import dev.signalbox.cli.text.Times;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Formats registered jobs and their changes as text. */
public final class JobText {
  /** In a narrower terminal, the OWNER and TAGS columns would leave no room for the schedule. */
  private static final int LABELS_WIDTH_MIN = 130;

  private final Style style;
  private final int width;
  private final Clock clock;

  public JobText(Terminal terminal, Clock clock) {
    this.style = terminal.outStyle();
    this.width = terminal.outWidth();
    this.clock = clock;
  }

  /** Formats a line for each changed job, its differences below it, and the totals. */
  public String changes(ApplyJobsResponse response, boolean done) {
    StringBuilder text = new StringBuilder();
    int[] counts = new int[3];
    for (JobChange change : response.getChangesList()) {
      int version = change.getVersion();
      switch (change.getAction()) {
        case "CREATE" -> {
          counts[0]++;
          text.append(style.green("+ " + change.getJob()))
              .append(
                  change.getRenamedFrom().isEmpty()
                      ? ": new"
                      : ": renamed from "
                          + change.getRenamedFrom()
                          + ", with its state and history")
              .append(change.getPaused() ? ", paused\n" : "\n");
          change.getDifference().lines().forEach(line -> text.append(difference(line)));
        }
        case "UPDATE" -> {
          counts[1]++;
          text.append(style.yellow("~ " + change.getJob()))
              .append(": version " + (version - 1) + " → " + version + "\n");
          change.getDifference().lines().forEach(line -> text.append(difference(line)));
        }
        default -> {
          counts[2]++;
          text.append(style.red("- " + change.getJob())).append(": deleted\n");
        }
      }
      if (!change.getWebhookUrl().isEmpty()) {
        text.append("    webhook: " + change.getWebhookUrl() + "\n");
      }
    }
    List<String> words = new ArrayList<>();
    String[] names = {"new", "changed", "deleted"};
    for (int i = 0; i < counts.length; i++) {
      if (counts[i] > 0) {
        words.add(counts[i] + " " + names[i]);
      }
    }
    words.add(response.getUnchanged() + " unchanged");
    String note = done || response.getChangesCount() == 0 ? "" : "; nothing has been applied";
    response
        .getWarningsList()
        .forEach(warning -> text.append(style.yellow("! " + warning)).append('\n'));
    return text + String.join(", ", words) + note + "\n";
  }

  private String difference(String line) {
    String shown = "    " + Cells.printable(line);
    return (line.startsWith("-")
            ? style.red(shown)
            : line.startsWith("+") ? style.green(shown) : shown)
        + "\n";
  }

  /**
   * Formats the job table. A terminal gets the main columns. Piped output gets all, with new ones
   * last, because scripts may read them by position.
   *
   * @param lastRuns each job's latest run, by job name
   */
  public String list(List<KeptJob> jobs, Map<String, Run> lastRuns) {
    List<String> columns =
        new ArrayList<>(
            width > 0
                ? List.of("JOB", "STATE", "LAST RUN", "NEXT", "SCHEDULE", "OWNER", "TAGS")
                : List.of(
                    "JOB",
                    "VERSION",
                    "TASKS",
                    "QUEUE",
                    "STATE",
                    "NEXT",
                    "CHANGED",
                    "BY",
                    "OWNER",
                    "TAGS",
                    "LAST RUN",
                    "SCHEDULE"));
    if ((width > 0 && width < LABELS_WIDTH_MIN)
        || jobs.stream().allMatch(job -> job.getOwner().isEmpty() && job.getTagsCount() == 0)) {
      columns.removeAll(List.of("OWNER", "TAGS"));
    }
    Table table = new Table(columns);
    List.of("JOB", "LAST RUN", "NEXT").forEach(table::keepWhole);
    for (KeptJob job : jobs) {
      Run last = lastRuns.getOrDefault(job.getName(), Run.getDefaultInstance());
      table.row(columns.stream().map(column -> cell(column, job, last)).toArray());
    }
    return table.text(width, style);
  }

  private Object cell(String column, KeptJob job, Run last) {
    return switch (column) {
      case "JOB" -> job.getName();
      case "VERSION" -> job.getVersion();
      case "TASKS" -> job.getTasks();
      case "QUEUE" -> job.getQueue();
      case "STATE" -> state(job);
      case "NEXT" -> job.hasNextTime() ? Times.full(job.getNextTime(), clock.getZone()) : "";
      case "CHANGED" -> Times.full(job.getTime(), clock.getZone());
      case "BY" -> Cells.printable(job.getAuthor());
      case "OWNER" -> Cells.printable(job.getOwner());
      case "TAGS" -> Cells.printable(String.join(",", job.getTagsList()));
      case "LAST RUN" -> {
        Cell outcome = Cell.left((last.getState() + " " + last.getId()).strip());
        yield last.getState().equals("FAILED") ? outcome.with(style::red) : outcome;
      }
      // Fall back to the raw schedule, because an older server sends no description of it.
      case "SCHEDULE" ->
          Cells.printable(
              job.getScheduleDescription().isEmpty()
                  ? job.getSchedule()
                  : job.getScheduleDescription());
      default -> throw new IllegalArgumentException(column);
    };
  }

  public String upcoming(List<UpcomingJob> jobs) {
    Table table = new Table("NEXT (" + clock.getZone() + ")", "IN", "JOB", "RUNS", "SCHEDULE");
    table.keepWhole("JOB");
    for (UpcomingJob job : jobs) {
      Duration until = Duration.between(clock.instant(), Times.instant(job.getTimes(0)));
      table.row(
          Times.full(job.getTimes(0), clock.getZone()),
          Cell.right(until.isNegative() ? "now" : Durations.show(until)),
          job.getJob(),
          Cell.right(job.getTimesCount() + (job.hasLastTime() ? "+" : "")),
          Cells.printable(job.getScheduleDescription()));
    }
    return table.text(width, style);
  }

  public String details(KeptJob job) {
    return detail("job", job.getName())
        + detail("description", job.getDescription())
        + detail("owner", job.getOwner())
        + detail("tags", String.join(", ", job.getTagsList()))
        + detail("version", Integer.toString(job.getVersion()))
        + detail("rules", job.getRules())
        + detail("commit", job.getCommit())
        + detail("synced by", job.getSyncedBy())
        + detail(
            "behind",
            job.getBehind()
                ? "the last sync has failed; see: signalbox status " + job.getSyncedBy()
                : "")
        + detail("state", state(job).text())
        + detail("queue", job.getQueue())
        + detail("schedule", job.getSchedule())
        + detail("webhook", job.getWebhookUrl())
        + detail("next", job.hasNextTime() ? Times.full(job.getNextTime(), clock.getZone()) : "")
        + detail("waits for", job.getWaitsFor())
        + detail("warning", job.getCalendarWarning());
  }

  /** Formats a label and its value, aligning further lines of the value under the first. */
  public static String detail(String name, String value) {
    StringBuilder text = new StringBuilder();
    value
        .lines()
        .forEach(
            line ->
                text.append(
                    "%-13s%s\n".formatted(text.isEmpty() ? name : "", Cells.printable(line))));
    return text.toString();
  }

  private Cell state(KeptJob job) {
    // A job that datasets or events trigger may have no due time, so it is never "late".
    String delayed = job.getSchedule().matches("(.*, or )?on .*") ? "waiting" : "late";
    String state =
        job.getPaused()
            ? "paused"
            : !job.getWaitsFor().isEmpty() ? delayed : job.hasSkippedTime() ? "skipped" : "active";
    state += job.getBehind() ? ", behind" : "";
    return state.equals("active") ? Cell.left(state) : Cell.left(state).with(style::yellow);
  }

  /** Lists the exported jobs' working directories, which applying the export would change. */
  public static String elsewhere(Map<String, List<String>> jobs) {
    if (jobs.isEmpty()) {
      return "";
    }
    StringBuilder text =
        new StringBuilder(
            "These jobs run in the directories that they were applied from. If you apply the"
                + " exported files, the jobs run in the export directory: copy their input files"
                + " there, or set a workdir.\n");
    jobs.forEach(
        (directory, names) ->
            text.append(
                "  %s: %s\n".formatted(Cells.printable(directory), String.join(", ", names))));
    return text.toString();
  }

  public String history(KeptJob job) {
    int columns =
        job.getVersionsList().stream().allMatch(each -> each.getCommit().isEmpty()) ? 3 : 6;
    Table table =
        new Table(
            Arrays.copyOf(
                new String[] {"VERSION", "TIME", "BY", "COMMIT", "AUTHOR", "SUBJECT"}, columns));
    for (JobVersion version : job.getVersionsList()) {
      Object[] row = {
        version.getNumber(),
        Times.full(version.getTime(), clock.getZone()),
        Cells.printable(version.getAuthor()),
        "%.12s".formatted(version.getCommit()),
        Cells.printable(version.getCommitAuthor()),
        Cells.printable(version.getCommitSubject())
      };
      table.row(Arrays.copyOf(row, columns));
    }
    return table.text(width, style);
  }
}
