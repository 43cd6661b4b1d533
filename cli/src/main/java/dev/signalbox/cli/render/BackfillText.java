package dev.signalbox.cli.render;

import dev.signalbox.api.v1.Backfill;
import dev.signalbox.api.v1.BackfillRun;
import dev.signalbox.api.v1.Tick;
import dev.signalbox.cli.terminal.Style;
import dev.signalbox.cli.text.Cells;
import dev.signalbox.cli.text.Table;
import dev.signalbox.cli.text.Table.Cell;
import dev.signalbox.cli.text.Times;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

public final class BackfillText {
  private final Style style;
  private final ZoneId zone;

  public BackfillText(Style style, ZoneId zone) {
    this.style = style;
    this.zone = zone;
  }

  public String wouldRun(Backfill backfill) {
    return with(backfill, this::wouldRunOne);
  }

  public String begun(Backfill backfill) {
    return with(backfill, each -> begunOne(each) + windows(each));
  }

  /** A range selects scheduled times, so its windows are often not the days that it names. */
  private String windows(Backfill backfill) {
    List<Tick> ticks = new ArrayList<>(backfill.getWaitingList());
    backfill.getRunningList().forEach(run -> ticks.add(run.getTick()));
    ticks.sort(Comparator.comparing(tick -> Times.instant(tick.getTime())));
    // The response omits the times whose runs have already ended.
    if (ticks.isEmpty() || ticks.size() < backfill.getRuns()) {
      return "";
    }
    return "  for the data from %s until %s (%s)\n"
        .formatted(
            time(ticks.getFirst().getWindowStart()), time(ticks.getLast().getWindowEnd()), zone);
  }

  /** Describes the jobs that the backfill's datasets can trigger; empty if there are none. */
  public static String triggered(Backfill backfill, boolean downstream) {
    List<String> started =
        downstream ? backfill.getTriggeredJobsList() : backfill.getWaitingJobsList();
    List<String> others =
        backfill.getTriggeredJobsList().stream().filter(job -> !started.contains(job)).toList();
    String names = DatasetText.names(started);
    String starts =
        downstream
            ? "its dataset updates also start " + names + "\n"
            : "its dataset updates can start "
                + names
                + ", for the windows that are already pending\n";
    return (started.isEmpty() ? "" : starts)
        + (others.isEmpty()
            ? ""
            : "its dataset updates do not start "
                + DatasetText.names(others)
                + "; that needs --downstream\n");
  }

  /** A line about the scheduled times whose inputs are not ready, if there are any. */
  public static String unready(Backfill backfill) {
    return backfill.getUnready() == 0
        ? ""
        : "%d of its times will wait for their inputs, the first for %s; --ignore-inputs does not wait\n"
            .formatted(backfill.getUnready(), Cells.printable(backfill.getFirstUnready()));
  }

  private static String with(Backfill backfill, Function<Backfill, String> text) {
    StringBuilder all = new StringBuilder(text.apply(backfill));
    backfill.getDownstreamList().forEach(each -> all.append(text.apply(each)));
    return all.toString();
  }

  private String wouldRunOne(Backfill backfill) {
    Table table = new Table("TIME (" + zone + ")", "DATA SINCE", "UNTIL", "LAST RUN");
    for (Tick tick : backfill.getWaitingList()) {
      String last =
          tick.getLastState().isEmpty()
              ? "none"
              : (tick.getLastRun().isEmpty() ? "deleted" : tick.getLastRun())
                  + " "
                  + tick.getLastState();
      table.row(time(tick), time(tick.getWindowStart()), time(tick.getWindowEnd()), last);
    }
    int excluded = backfill.getExcludedCount();
    return table.text(0, style)
        + runs(backfill.getRuns())
        + " of "
        + backfill.getJob()
        + (excluded == 0 ? "" : ", without " + excluded + " that --only excludes")
        + "; none started (dry run)\n";
  }

  private static String begunOne(Backfill backfill) {
    String id = backfill.getId();
    if (id.isEmpty()) {
      return "no scheduled time of " + backfill.getJob() + " matches --only; nothing started\n";
    }
    return id
        + " runs "
        + backfill.getJob()
        + " for "
        + backfill.getRuns()
        + " past scheduled times; see signalbox backfill status "
        + id
        + "\n";
  }

  public String status(Backfill backfill) {
    StringBuilder text = new StringBuilder(backfill.getId()).append(' ').append(backfill.getJob());
    text.append(' ').append(backfill.getState()).append(": ");
    text.append(done(backfill)).append(" of ").append(runs(backfill.getRuns())).append(" done");
    if (backfill.getFailures() > 0) {
      text.append(", ").append(backfill.getFailures()).append(" unsuccessful");
    }
    if (!backfill.getStartedBy().isEmpty()) {
      text.append("; started by ").append(Cells.printable(backfill.getStartedBy()));
    }
    text.append('\n');
    if (!backfill.getMessage().isEmpty()) {
      text.append("  ").append(Cells.printable(backfill.getMessage())).append('\n');
    }
    if (!backfill.getWaitsFor().isEmpty()) {
      text.append("  its next run waits for ")
          .append(Cells.printable(backfill.getWaitsFor()))
          .append('\n');
    }
    backfill.getRunningList().forEach(run -> text.append(line("running", run)));
    backfill.getFailedList().forEach(run -> text.append(line("failed", run)));
    if (backfill.getFailedCount() > 0) {
      text.append("to repeat a failed time: signalbox retry ")
          .append(backfill.getFailed(0).getRun())
          .append(" --failed\n");
    }
    if (backfill.getState().equals("PAUSED")) {
      text.append("to resume: signalbox backfill resume ").append(backfill.getId()).append('\n');
    }
    return text.toString();
  }

  private String line(String what, BackfillRun run) {
    return "  " + what + ": " + run.getRun() + " for " + time(run.getTick()) + "\n";
  }

  private String time(Tick tick) {
    return (time(tick.getTime()) + " " + Cells.printable(tick.getKey())).strip();
  }

  public String list(List<Backfill> all) {
    Table table = new Table("BACKFILL", "JOB", "STATE", "DONE", "FAILED", "STARTED");
    for (Backfill backfill : all) {
      table.row(
          backfill.getId(),
          backfill.getJob(),
          backfill.getState(),
          Cell.right(done(backfill) + "/" + backfill.getRuns()),
          backfill.getFailures(),
          time(backfill.getCreateTime()));
    }
    return table.text(0, style);
  }

  private static int done(Backfill backfill) {
    return backfill.getBegun() - backfill.getRunningCount();
  }

  private static String runs(int count) {
    return count + (count == 1 ? " run" : " runs");
  }

  private String time(com.google.protobuf.Timestamp time) {
    return Times.full(time, zone);
  }
}
