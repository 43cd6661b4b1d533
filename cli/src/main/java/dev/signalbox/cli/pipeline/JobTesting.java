package dev.signalbox.cli.pipeline;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskGroups;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.StateKey;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.SubmissionCheck;
import dev.signalbox.core.run.TaskFiles;
import dev.signalbox.core.text.Nearest;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.text.Times;
import dev.signalbox.core.validation.Variables;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.jobfile.testing.JobTest;
import dev.signalbox.jobfile.testing.JobTest.Expected;
import dev.signalbox.jobfile.testing.ServerPlan;
import dev.signalbox.jobfile.testing.Stubs;
import dev.signalbox.jobfile.testing.TestSetup;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** Runs a job test and reports its unmet expectations. */
public final class JobTesting {

  private static final int TIMES_SHOWN = 5;

  private final List<JobDefinition> jobs;
  private final JobTest test;
  private final Coverage coverage;
  private final TestDatasets datasets;
  private final Map<String, String> environment;
  private final List<String> differences = new ArrayList<>();
  private List<Warning> warnings = List.of();

  /** A message for each unmet expectation, and the warnings of the test's runs. */
  public record Result(List<String> differences, List<Warning> warnings) {}

  private JobTesting(
      List<JobDefinition> jobs, JobTest test, Coverage coverage, Map<String, String> environment) {
    this.environment = environment;
    this.coverage = coverage;
    Stubs stubs = new Stubs(test.given(), test.cases());
    this.jobs =
        Stubs.withStartedJobs(
            jobs.stream().map(test.real() ? IdleJobs::withoutEvent : stubs::adapt).toList());
    this.test =
        jobs.stream()
            .filter(job -> job.spec().name().equals(fullName(test.job())))
            .findFirst()
            .map(job -> new TestSubmission(job, test).withLocalTick())
            .orElse(test);
    datasets = new TestDatasets(this.jobs, this.test);
  }

  public static Result resultOf(
      List<JobDefinition> jobs,
      JobTest test,
      Coverage coverage,
      Map<String, String> environment,
      Function<ServerPlan, JobTestServer> servers) {
    jobs.forEach(job -> coverage.add(job.spec()));
    JobTesting testing = new JobTesting(jobs, test, coverage, environment);
    try {
      if (test.job().isEmpty()) {
        testing.schedules();
      } else {
        testing.run(servers);
      }
    } catch (IllegalArgumentException e) {
      testing.rejected(e);
    }
    return new Result(testing.differences, testing.warnings);
  }

  private void checkWarnings(List<Warning> raised) {
    warnings = raised;
    List<String> expected = test.expected().warnings();
    if (expected != null) {
      Set<String> codes = new TreeSet<>(raised.stream().map(Warning::code).toList());
      compare("warnings", new TreeSet<>(expected).toString(), codes.toString());
    }
  }

  private void compare(String what, String expected, String was) {
    if (!expected.equals(was)) {
      differences.add(what + ": expected " + expected + ", was " + was);
    }
  }

  /** Qualifies a name. The default namespace is that of the test's first job. */
  private String fullName(String name) {
    return FullName.in(FullName.namespace(jobs.getFirst().spec().name()), name);
  }

  private Optional<JobDefinition> job(String written) {
    String name = fullName(written);
    List<String> names = jobs.stream().map(job -> job.spec().name()).toList();
    if (!names.contains(name)) {
      differences.add("unknown job " + Quoting.quote(name) + "." + Nearest.hint(name, names));
      return Optional.empty();
    }
    return Optional.of(jobs.get(names.indexOf(name)));
  }

  /** The jobs' variables by full name. One that the test does not set has its name as value. */
  private Map<String, String> variables() {
    Map<String, String> variables = new TreeMap<>();
    Set<String> named = new TreeSet<>();
    for (JobDefinition job : jobs) {
      for (String name : Variables.named(job.spec())) {
        named.add(name);
        variables.put(
            FullName.in(FullName.namespace(job.spec().name()), name),
            test.setup()
                .variables()
                .getOrDefault(name, new TestSetup.Value(name, false))
                .in(environment));
      }
    }
    test.setup()
        .variables()
        .keySet()
        .forEach(name -> require("no job uses the variable ", name, named));
    return variables;
  }

  private boolean require(String missing, String name, Set<String> known) {
    if (!known.contains(name)) {
      differences.add(missing + Quoting.quote(name) + "." + Nearest.hint(name, known));
    }
    return known.contains(name);
  }

  private void alerts(TestCluster cluster, String channel, Map<String, String> expected) {
    Optional<Map<String, String>> counts = cluster.alerts(channel);
    if (counts.isEmpty()) {
      differences.add("no job uses the channel " + Quoting.quote(channel) + " in its alerts");
      return;
    }
    expected.keySet().forEach(event -> require("unknown event ", event, counts.get().keySet()));
    counts
        .get()
        .forEach(
            (event, count) ->
                compare(event + " alerts to " + channel, expected.getOrDefault(event, "0"), count));
  }

  /** Reports the first line that differs, ignoring trailing whitespace at the end of the text. */
  private void compareText(String what, String expected, String was) {
    String[] wanted = expected.stripTrailing().lines().toArray(String[]::new);
    String[] found = was.stripTrailing().lines().toArray(String[]::new);
    int at = Arrays.mismatch(wanted, found);
    if (at >= 0) {
      compare(what + ", line " + (at + 1), line(wanted, at), line(found, at));
    }
  }

  private static String line(String[] lines, int at) {
    return at < lines.length ? '"' + lines[at] + '"' : "end of text";
  }

  // ---- one run -------------------------------------------------------------------------------

  private void run(Function<ServerPlan, JobTestServer> servers) {
    Optional<JobDefinition> job = job(test.job());
    if (job.isEmpty()) {
      return;
    }
    Submission submission = new TestSubmission(job.get(), test).submission();
    if (!startsByUpdates()) {
      SubmissionCheck.check(submission).forEach(problem -> differences.add(problem.toString()));
    }

    if (!differences.isEmpty()) {
      return;
    }
    if (test.real()) {
      real(servers, submission);
    } else {
      scripted(submission);
    }
  }

  private boolean startsByUpdates() {
    return test.kind().equals("dataset");
  }

  private void real(Function<ServerPlan, JobTestServer> servers, Submission submission) {
    List<JobSpec> specs = jobs.stream().map(JobDefinition::spec).toList();
    RealTasks tasks = new RealTasks(specs, submission.spec(), test.given());
    differences.addAll(tasks.problems());
    Set<String> used = new TreeSet<>(tasks.datasources());
    used.addAll(test.setup().seeds().keySet());
    test.expected().sql().forEach(query -> used.add(query.datasource()));
    var values = TestEnvironment.of(specs, test.setup(), variables(), used, environment);
    if (!differences.isEmpty()) {
      return;
    }
    var plan =
        new ServerPlan(
            submission.spec().name(),
            new Stubs(test.given(), List.of()),
            TestCluster.labels(jobs),
            TestCluster.resources(jobs));
    try (JobTestServer server = servers.apply(plan)) {
      server.prepare(idleJobs(submission.params().containsKey("tick")), values);
      runOn(server, submission);
    }
  }

  private void runOn(JobTestServer server, Submission submission) {
    test.setup()
        .seeds()
        .forEach(
            (datasource, seed) -> {
              if (!seed.isBlank()) {
                server.sql(datasource, seed);
              }
            });
    String job = fullName(test.job());
    test.taskState().forEach((task, values) -> server.setState(job, task, values));
    ObservedRun run =
        server.run(
            submission.params(), datasets.given().values().stream().flatMap(List::stream).toList());
    server.produced().forEach(datasets::produced);
    test.given().keySet().forEach(task -> requireItem(run, task));
    coverage.add(job, run);
    check(run.withLoops(submission.spec()));
    taskState(server.taskState(job));
    checkDatasets();
    test.expected()
        .sql()
        .forEach(
            query -> {
              try {
                compareText(
                    query.text(), query.rows(), server.sql(query.datasource(), query.text()));
              } catch (IllegalArgumentException e) {
                rejected(e);
              }
            });
    if (!differences.isEmpty()) {
      server.failureLog().lines().forEach(differences::add);
    }
  }

  /**
   * Checks that a loop item named in the test exists. This happens after the run, because some
   * loops expand only at run time. Loops that never expanded are not checked.
   */
  private void requireItem(ObservedRun run, String task) {
    Set<String> names = run.tasks().keySet();
    String group = task;
    while (!names.contains(group) && group.contains(".")) {
      group = group.substring(0, group.lastIndexOf('.'));
    }
    String prefix = group + ".";
    if (names.stream().anyMatch(name -> name.startsWith(prefix))
        && names.stream().noneMatch(name -> name.startsWith(task + "."))) {
      require("the run has no task ", task, names);
    }
  }

  private void rejected(IllegalArgumentException rejection) {
    String.valueOf(rejection.getMessage()).lines().forEach(differences::add);
  }

  private void scripted(Submission submission) {
    TestCluster cluster = new TestCluster(idleJobs(true), test, variables(), coverage, datasets);
    test.taskState()
        .forEach(
            (task, values) ->
                cluster.setState(new StateKey(submission.spec().name(), task), values));
    Run run =
        startsByUpdates()
            ? cluster.runByUpdates(submission.spec().name())
            : cluster.run(submission);
    Set<String> groups = new TaskGroups(run.spec()).names();
    test.given().keySet().stream()
        .filter(task -> !groups.contains(task))
        .forEach(task -> requireTask(run, task));
    test.expected().tasks().keySet().stream()
        .filter(task -> !groups.contains(task))
        .forEach(task -> requireTask(run, task));
    if (!differences.isEmpty()) {
      return;
    }
    check(ObservedRun.of(run, cluster.tasks()));
    taskState(cluster.taskState(run));
    runs(cluster);
    test.expected().alerts().forEach((channel, events) -> alerts(cluster, channel, events));
  }

  private List<JobDefinition> idleJobs(boolean scheduled) {
    return IdleJobs.of(jobs, startsByUpdates() ? "" : fullName(test.job()), scheduled);
  }

  private void checkDatasets() {
    try {
      differences.addAll(datasets.differences());
    } catch (IllegalArgumentException e) {
      rejected(e);
    }
  }

  private void runs(TestCluster cluster) {
    for (JobTest.Case unused : cluster.unusedCases()) {
      differences.add(Quoting.quote(unused.text()) + " in \"given\" applied to no attempt");
    }
    checkDatasets();
    differences.addAll(cluster.partDifferences());
    test.expected()
        .runs()
        .forEach(
            (name, count) -> {
              if (job(name).isPresent()) {
                compare("runs of " + name, count, Integer.toString(cluster.runs(fullName(name))));
              }
            });
  }

  private void taskState(Map<String, Map<String, String>> byTask) {
    Map<String, String> was = flatten(byTask);
    flatten(test.taskState())
        .keySet()
        .forEach(name -> require("the run has no task state ", name, was.keySet()));
    flatten(test.expected().taskState())
        .forEach(
            (name, value) ->
                compare("task state " + name, value, was.getOrDefault(name, "not set")));
  }

  private static Map<String, String> flatten(Map<String, Map<String, String>> byTask) {
    Map<String, String> all = new TreeMap<>();
    byTask.forEach(
        (task, values) -> values.forEach((name, value) -> all.put(task + "." + name, value)));
    return all;
  }

  private void check(ObservedRun run) {
    Expected expected = test.expected();
    if (!expected.state().isEmpty()) {
      compare("the run", word(expected.state()), word(run.state()));
    }
    expected
        .tasks()
        .forEach(
            (task, state) ->
                compare(
                    "task " + task,
                    word(state),
                    word(run.tasks().getOrDefault(task, "not started"))));
    if (!inOrder(expected.order(), run.order())) {
      String was = String.join(", ", run.order());
      compare("the order", String.join(", ", expected.order()), was);
    }
    expected
        .values()
        .forEach((task, values) -> values(task, values, run.values().getOrDefault(task, Map.of())));
    checkWarnings(run.warnings());
    if (!expected.assets().isEmpty()) {
      assets(run.assets().get());
    }
  }

  private void values(String task, Map<String, String> expected, Map<String, String> was) {
    expected.forEach(
        (name, value) ->
            compare("output " + name + " of " + task, value, was.getOrDefault(name, "not set")));
  }

  private void assets(TaskFiles rendered) {
    if (!rendered.problem().isEmpty()) {
      differences.add(rendered.problem());
      return;
    }
    test.expected()
        .assets()
        .forEach(
            (name, text) -> {
              if (require("the run has no asset ", name, rendered.files().keySet())) {
                compareText(
                    "asset " + name,
                    text,
                    new String(rendered.files().get(name), StandardCharsets.UTF_8));
              }
            });
  }

  /** Checks that the task exists, unless it belongs to a nested job that never started. */
  private void requireTask(Run run, String task) {
    boolean unknown =
        run.spec().tasks().stream()
            .anyMatch(
                each ->
                    each.action() instanceof Action.NestedJob job
                        && !job.begun()
                        && task.startsWith(each.name() + "."));
    if (run.spec().indexOf(task) < 0 && !unknown) {
      List<String> names = run.spec().tasks().stream().map(each -> each.name()).toList();
      differences.add(
          test.job() + " has no task " + Quoting.quote(task) + "." + Nearest.hint(task, names));
    }
  }

  /** Whether {@code expected} is a subsequence of {@code was}. */
  private static boolean inOrder(List<String> expected, List<String> was) {
    Iterator<String> all = was.iterator();
    for (String each : expected) {
      boolean found = false;
      while (!found && all.hasNext()) {
        found = all.next().equals(each);
      }
      if (!found) {
        return false;
      }
    }
    return true;
  }

  private static String word(String state) {
    return state.toLowerCase(Locale.ROOT);
  }

  // ---- schedules -----------------------------------------------------------------------------

  private void schedules() {
    TestCluster cluster = new TestCluster(jobs, test, variables(), coverage, datasets);
    cluster.passUntil(test.toMs());
    Set<String> tasks = new TreeSet<>(cluster.tasks());
    jobs.forEach(job -> tasks.addAll(new TaskGroups(job.spec()).names()));
    test.given().keySet().forEach(task -> require("no job has a task ", task, tasks));
    Expected expected = test.expected();
    expected.alerts().forEach((channel, events) -> alerts(cluster, channel, events));
    runs(cluster);
    checkWarnings(cluster.warnings());
    expected
        .times()
        .forEach(
            (name, times) ->
                job(name).ifPresent(job -> times(name, times, cluster.ticks(fullName(name)))));
  }

  private void times(String job, List<String> expected, List<String> ticks) {
    List<Long> was = ticks.stream().map(JobTesting::time).toList();
    List<Long> wanted = expected.stream().map(JobTesting::time).toList();
    reportTimes(
        job + " did not run at ", wanted.stream().filter(time -> !was.contains(time)).toList());
    reportTimes(
        job + " ran unexpectedly at ",
        was.stream().filter(time -> !wanted.contains(time)).toList());
  }

  private void reportTimes(String what, List<Long> times) {
    if (!times.isEmpty()) {
      List<String> texts =
          times.stream().limit(TIMES_SHOWN).map(ms -> Instant.ofEpochMilli(ms).toString()).toList();
      int more = times.size() - texts.size();
      differences.add(
          what + String.join(", ", texts) + (more > 0 ? ", and " + more + " more" : ""));
    }
  }

  private static long time(String text) {
    return Times.parse(text, ZoneOffset.UTC)
        .orElseThrow(
            () -> new IllegalArgumentException(Quoting.quote(text) + " is not a valid time"));
  }
}
