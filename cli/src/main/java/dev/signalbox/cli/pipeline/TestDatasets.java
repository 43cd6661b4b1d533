package dev.signalbox.cli.pipeline;

import dev.signalbox.core.dataset.Announcement;
import dev.signalbox.core.dataset.DataWindow;
import dev.signalbox.core.dataset.Dataset;
import dev.signalbox.core.dataset.DatasetsChanged;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.machine.Event;
import dev.signalbox.core.registry.DatasetEdge;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.text.Nearest;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.jobfile.schedule.WindowText;
import dev.signalbox.jobfile.testing.JobTest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Records and checks one test's dataset updates and the data intervals of its runs. */
final class TestDatasets {
  private static final String NO_WINDOW = "none";
  private final JobTest test;
  private final String namespace;
  private final Set<String> jobNames = new TreeSet<>();
  private final Set<String> known = new TreeSet<>();
  private final Map<String, Integer> produced = new HashMap<>();

  /** The data windows of each job's runs, recorded only if the test checks them. */
  private final Map<String, List<Optional<DataWindow>>> windows = new HashMap<>();

  TestDatasets(List<JobDefinition> jobs, JobTest test) {
    this.test = test;
    namespace = FullName.namespace(jobs.getFirst().spec().name());
    for (JobDefinition job : jobs) {
      jobNames.add(job.spec().name());
      DatasetEdge.of(job.spec()).forEach(edge -> known.add(edge.dataset()));
      DatasetEdge.of(job.spec().name(), job.schedule().datasets())
          .forEach(edge -> known.add(edge.dataset()));
    }
    test.expected()
        .windows()
        .keySet()
        .forEach(job -> windows.put(FullName.in(namespace, job), new ArrayList<>()));
  }

  /** The dataset updates that the test supplies, by time. */
  NavigableMap<Long, List<Announcement>> given() {
    NavigableMap<Long, List<Announcement>> all = new TreeMap<>();
    for (JobTest.Update update : test.updates()) {
      all.computeIfAbsent(update.atMs(), _ -> new ArrayList<>())
          .add(new Announcement(dataset(update.dataset()), update.window(), update.fields()));
    }
    return all;
  }

  void observe(Event event) {
    if (event instanceof DatasetsChanged(Dataset dataset, boolean removed)
        && !removed
        && dataset.last().producer().run() > 0) {
      produced(dataset.name());
    } else if (event instanceof Event.OfRun(RunEvent.RunSubmitted(Run run))) {
      List<Optional<DataWindow>> ofJob = windows.get(run.spec().name());
      if (ofJob != null) {
        ofJob.add(DataWindow.of(run.submission().params()));
      }
    }
  }

  /** Counts an update. A real task may update a dataset that its job does not declare. */
  void produced(String dataset) {
    known.add(dataset);
    produced.merge(dataset, 1, Integer::sum);
  }

  List<String> differences() {
    List<String> differences = new ArrayList<>();
    test.expected()
        .datasets()
        .forEach(
            (name, count) -> {
              String was = produced.getOrDefault(dataset(name), 0).toString();
              if (!was.equals(count)) {
                differences.add("updates of " + name + ": expected " + count + ", was " + was);
              }
            });
    test.expected()
        .windows()
        .forEach((job, expected) -> firstDifference(job, expected).ifPresent(differences::add));
    return differences;
  }

  private Optional<String> firstDifference(String job, List<String> expected) {
    List<Optional<DataWindow>> was =
        windows.getOrDefault(require("unknown job ", job, jobNames), List.of());
    return IntStream.range(0, Math.max(expected.size(), was.size()))
        .filter(
            i ->
                i >= expected.size()
                    || i >= was.size()
                    || !matches(expected.get(i), was.get(i).orElse(null)))
        .mapToObj(
            i ->
                "window %d of %s: expected %s, was %s"
                    .formatted(
                        i + 1,
                        job,
                        i < expected.size() ? expected.get(i) : "no run",
                        i < was.size()
                            ? was.get(i)
                                .map(window -> WindowText.of(window.start(), window.end()))
                                .orElse(NO_WINDOW)
                            : "no run"))
        .findFirst();
  }

  /** Timestamps must match exactly. Dates are compared as dataset triggers compare them. */
  private static boolean matches(String text, @Nullable DataWindow was) {
    if (text.equals(NO_WINDOW)) {
      return was == null;
    }
    DataWindow expected =
        WindowText.parse(text)
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        Quoting.quote(text) + " is not a window; write none, " + WindowText.FORM));
    if (was == null) {
      return false;
    }
    return text.contains(":")
        ? (expected.tick().fromMs() == was.tick().fromMs()
            && expected.tick().toMs() == was.tick().toMs())
        : (expected.includes(was) && was.includes(expected));
  }

  private String dataset(String written) {
    return require("no job names the dataset ", written, known);
  }

  private String require(String missing, String written, Set<String> names) {
    String name = FullName.in(namespace, written);
    if (!names.contains(name)) {
      throw new IllegalArgumentException(
          missing + Quoting.quote(name) + "." + Nearest.hint(name, names));
    }
    return name;
  }
}
