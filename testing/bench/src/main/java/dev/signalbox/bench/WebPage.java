package dev.signalbox.bench;

import com.google.protobuf.util.Timestamps;
import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.api.v1.RunCounts;
import dev.signalbox.api.v1.RunStatisticsGrpc;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A page of the web UI, and how to tell that it is complete and correct.
 *
 * @param path relative to {@code /ui/}
 * @param probe see {@link BenchBrowser#newTab}
 */
record WebPage(String name, String path, String probe, Content expected) {
  /** What the probe must return for a page that is loaded at a given time. */
  @FunctionalInterface
  interface Content {
    String at(BenchServer server, long nowMs);
  }

  private static final long PERIOD_STEP_MS = Duration.ofMinutes(5).toMillis();
  private static final int FAILURES_LISTED = 7;
  private static final int RUNS_LISTED = 50;

  static WebPage overview() {
    String probe =
        """
        const figures = texts('.figure strong');
        if (!figures.length || figures.includes('–') || all('.loading').length) return;
        return all('.activity > a').length && [...figures.slice(1), ...texts('.run-list .id')].join(' ');
        """;
    return new WebPage("overview", "", probe, WebPage::overviewContent);
  }

  /** The overview page's expected text: its run counts, and each job's latest failure. */
  private static String overviewContent(BenchServer server, long nowMs) {
    long sinceMs = nowMs / PERIOD_STEP_MS * PERIOD_STEP_MS - Duration.ofDays(1).toMillis();
    var lastDay = ListRequest.newBuilder().setEndedAfter(Timestamps.fromMillis(sinceMs));
    RunCounts counts = count(server, lastDay);
    Map<String, String> latest = new LinkedHashMap<>();
    ListRequest unresolved = lastDay.setUnresolved(true).setPageSize(1_000).build();
    for (var run : server.blocking().list(unresolved).getRunsList()) {
      latest.putIfAbsent(run.getName(), run.getId());
    }
    String failures = String.join(" ", latest.values().stream().limit(FAILURES_LISTED).toList());
    return String.format(
            Locale.US, "%,d 0 0 0 %,d %s", counts.getFailed(), counts.getSucceeded(), failures)
        .strip();
  }

  static WebPage runList() {
    String probe =
        """
        const [total] = texts('.card-footer .muted');
        return total && [total, ...texts('tbody .id')].join(' ');
        """;
    return new WebPage("runs", "runs", probe, (server, _) -> runListContent(server));
  }

  private static String runListContent(BenchServer server) {
    RunCounts counts = count(server, ListRequest.newBuilder());
    long total = counts.getSucceeded() + counts.getFailed() + counts.getCancelled();
    String rows = ids(server, ListRequest.newBuilder().setPageSize(RUNS_LISTED));
    return String.format(Locale.US, "%,d runs %s", total, rows);
  }

  /** A task's log page, which counts as loaded once its last line is scrolled into view. */
  static WebPage logEnd(String run, String task, String lastLine) {
    String probe =
        """
        const last = all('.log.full .line').at(-1);
        const bottom = (element) => element.getBoundingClientRect().bottom;
        return last && bottom(last) <= bottom(last.closest('.log')) + 1 && last.textContent.trim();
        """;
    return new WebPage("log", "runs/" + run + "?task=" + task, probe, (_, _) -> lastLine);
  }

  static WebPage run(String run) {
    String probe =
        "return all('.graph .node').length && !all('.loading').length && texts('h1 .id')[0];";
    return new WebPage("run", "runs/" + run, probe, (_, _) -> run);
  }

  static WebPage graph(String run, int tasks) {
    String probe =
        """
        const nodes = all('.graph .node').length;
        return nodes >= %d && all('.graph .edges[d^=M]').length && String(nodes);
        """
            .formatted(tasks);
    return new WebPage("graph", "runs/" + run, probe, (_, _) -> String.valueOf(tasks));
  }

  private static RunCounts count(BenchServer server, ListRequest.Builder filter) {
    return RunStatisticsGrpc.newBlockingStub(server.channel()).count(filter.build());
  }

  private static String ids(BenchServer server, ListRequest.Builder filter) {
    return server.blocking().list(filter.build()).getRunsList().stream()
        .map(run -> run.getId())
        .collect(Collectors.joining(" "));
  }
}
