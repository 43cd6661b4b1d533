package dev.signalbox.bench;

import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.JobSpec;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.TaskSpec;
import dev.signalbox.bench.BenchBrowser.Painted;
import dev.signalbox.bench.BenchBrowser.Tab;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** The size of the web UI's scripts, and its load times with large and with tiny data. */
final class WebUi {
  private static final int ROUNDS = Integer.getInteger("signalbox.webRounds", 15);
  private static final int GRAPH_TASKS = Integer.getInteger("signalbox.graphTasks", 1_000);
  private static final int LAYER_TASKS = 40;
  private static final int GRAPH_MS_MAX = 1_000;
  private static final int WARM_UP_LOADS = 3;
  private static final long POLL_MS = 100;

  /**
   * Enough lines to fill the log viewer, so that the tiny and the large log cost the same to draw.
   */
  private static final int TINY_LOG_LINES = 250;

  private static final String LAST_LINE = "INFO this is the last line";

  private final BenchBrowser browser;

  private WebUi(BenchBrowser browser) {
    this.browser = browser;
  }

  static List<Figure> all() throws Exception {
    List<Figure> figures = new ArrayList<>(WebScripts.sizes());
    Optional<Path> chromium = BenchBrowser.executable();
    if (chromium.isEmpty()) {
      System.err.println("web: skipping the page loads, because chromium is not in the PATH");
      return figures;
    }
    try (BenchBrowser browser = new BenchBrowser(chromium.get())) {
      WebUi ui = new WebUi(browser);
      // The graph is first, so that no comparison includes the browser's own start-up.
      figures.add(ui.graph());
      figures.addAll(HistoryQueries.withHistories(ui::histories));
      figures.addAll(ui.logs());
    }
    return figures;
  }

  /** Times two run pages until their graphs are drawn. Empty if no browser is installed. */
  static Optional<Figure> compareRuns(String name, BenchServer server, String large, String small)
      throws Exception {
    Optional<Path> chromium = BenchBrowser.executable();
    if (chromium.isEmpty()) {
      return Optional.empty();
    }
    try (BenchBrowser browser = new BenchBrowser(chromium.get());
        Tab tab = browser.newTab(WebPage.run(large).probe())) {
      return Optional.of(
          figure(
              name,
              medians(
                  ROUNDS,
                  () -> loadMs(tab, WebPage.run(large), server),
                  () -> loadMs(tab, WebPage.run(small), server)),
              true));
    }
  }

  private Figure graph() throws Exception {
    try (BenchServer server = BenchServer.start(BenchServer.newDataDir()).afterWarmUp()) {
      WebPage page = WebPage.graph(finish(server, layeredJob()), GRAPH_TASKS);
      try (Tab tab = browser.newTab(page.probe())) {
        double ms = medians(ROUNDS, () -> loadMs(tab, page, server))[0];
        String aim = "<= " + GRAPH_MS_MAX + " ms";
        return new Figure("web_graph", ms, "ms", 0, "none", aim, ms <= GRAPH_MS_MAX);
      }
    }
  }

  /** Each task needs one or two random tasks of the layer before its own. */
  private static RunRequest layeredJob() {
    SplittableRandom random = new SplittableRandom(1);
    JobSpec.Builder job = JobSpec.newBuilder().setName("graph");
    for (int i = 0; i < GRAPH_TASKS; i++) {
      TaskSpec.Builder task = Jobs.task("task-" + i);
      int layer = i / LAYER_TASKS * LAYER_TASKS;
      if (layer > 0) {
        random
            .ints(layer - LAYER_TASKS, layer)
            .distinct()
            .limit(1 + i % 2)
            .forEach(need -> task.addNeeds("task-" + need));
      }
      job.addTasks(task);
    }
    return RunRequest.newBuilder().setSpec(job).build();
  }

  private List<Figure> histories(Path large, Path tiny) throws Exception {
    List<Figure> figures = new ArrayList<>(compare(WebPage.overview(), large, tiny));
    figures.addAll(compare(WebPage.runList(), large, tiny));
    return figures;
  }

  private List<Figure> logs() throws Exception {
    Path large = BenchServer.newDataDir();
    Path tiny = BenchServer.newDataDir();
    try {
      // Both logs have the same run id, because each belongs to its server's first run.
      String run = writeLog(large, LogTails.LINES);
      writeLog(tiny, TINY_LOG_LINES);
      return compare(WebPage.logEnd(run, "main", LAST_LINE), large, tiny);
    } finally {
      BenchServer.delete(large);
      BenchServer.delete(tiny);
    }
  }

  private static String writeLog(Path directory, long lines) throws Exception {
    BenchServer server = BenchServer.start(directory, "--output.max", "2GiB");
    try {
      String script = LogTails.script(lines) + "; echo " + LAST_LINE;
      return finish(server, BenchServer.command("default", "sh", "-c", script));
    } finally {
      server.stop();
    }
  }

  /** Submits a run, waits for its end without reading its output, and returns its id. */
  private static String finish(BenchServer server, RunRequest request) throws InterruptedException {
    String run = server.blocking().run(request).getId();
    while (!server.blocking().get(GetRequest.newBuilder().setRun(run).build()).hasEndTime()) {
      Thread.sleep(POLL_MS);
    }
    return run;
  }

  /** Times a page with large and tiny data. Restarts both servers to include a cold first load. */
  private List<Figure> compare(WebPage page, Path largeDir, Path tinyDir) throws Exception {
    List<BenchServer> started = new ArrayList<>();
    try (Tab tab = browser.newTab(page.probe())) {
      double[] firstMs = new double[2];
      for (Path directory : List.of(largeDir, tinyDir)) {
        BenchServer server = BenchServer.start(directory);
        started.add(server);
        tab.clearCache();
        firstMs[started.size() - 1] = loadMs(tab, page, server);
      }
      for (BenchServer server : started) {
        server.afterWarmUp();
      }
      Timed large = () -> loadMs(tab, page, started.get(0));
      Timed tiny = () -> loadMs(tab, page, started.get(1));
      double[] cachedMs = medians(ROUNDS, large, tiny);
      double[] uncachedMs = medians(ROUNDS / 2 + 1, uncached(tab, large), uncached(tab, tiny));
      String name = "web_" + page.name();
      return List.of(
          figure(name, cachedMs, true),
          figure(name + "_uncached", uncachedMs, true),
          figure(name + "_first", firstMs, false));
    } finally {
      started.forEach(BenchServer::stop);
    }
  }

  /** Only medians get a target, because a single page load varies too much. */
  private static Figure figure(String name, double[] largeAndTinyMs, boolean median) {
    double ms = largeAndTinyMs[0];
    double tinyMs = largeAndTinyMs[1];
    String aim = median ? "<= 2x" : "none";
    return new Figure(name, ms, "ms", tinyMs, "with tiny data", aim, !median || ms <= 2 * tinyMs);
  }

  @FunctionalInterface
  private interface Timed {
    double ms() throws IOException;
  }

  private static Timed uncached(Tab tab, Timed load) {
    return () -> {
      tab.clearCache();
      return load.ms();
    };
  }

  /** Alternates between the loads, so that other work on the machine affects all alike. */
  private static double[] medians(int rounds, Timed... loads) throws IOException {
    double[][] ms = new double[loads.length][rounds];
    for (int round = -WARM_UP_LOADS; round < rounds; round++) {
      for (int i = 0; i < loads.length; i++) {
        ms[i][Math.max(0, round)] = loads[i].ms();
      }
    }
    return Arrays.stream(ms).mapToDouble(LogTails::median).toArray();
  }

  /** Times a page load. Queries the expected content afterwards, to avoid warming the server. */
  private static double loadMs(Tab tab, WebPage page, BenchServer server) throws IOException {
    long beganMs = System.currentTimeMillis();
    Painted painted = tab.load(server.uiUrl() + page.path());
    String expected = page.expected().at(server, beganMs);
    // The overview page's 24-hour window may have advanced during the load.
    if (!painted.content().equals(expected)
        && !painted.content().equals(page.expected().at(server, System.currentTimeMillis()))) {
      throw new IllegalStateException(
          "the page %s shows \"%s\" instead of \"%s\""
              .formatted(page.name(), painted.content(), expected));
    }
    return painted.ms();
  }
}
