package dev.signalbox.e2e.chaos;

import dev.signalbox.api.v1.Attempt;
import dev.signalbox.api.v1.FetchResponse;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.api.v1.Response;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.Stream;
import dev.signalbox.api.v1.Task;
import dev.signalbox.e2e.chaos.ChaosLoad.Followed;
import dev.signalbox.e2e.chaos.ChaosWitness.AttemptId;
import dev.signalbox.e2e.chaos.ChaosWitness.Life;
import dev.signalbox.e2e.support.Machine;
import dev.signalbox.e2e.support.Machines;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Gatherers;
import java.util.stream.LongStream;

/** After the load has ended, compares each server's answers with what clients and tasks saw. */
final class ChaosChecks {
  private static final int READERS = 16;

  private final ChaosReport report;
  private final Map<AttemptId, Life> lives;
  private final Map<String, Followed> followed = new HashMap<>();
  private final Map<String, Run> runs;
  private final Set<String> members = new HashSet<>();

  /** Takes the runs of one server as the reference for all. */
  ChaosChecks(
      ChaosReport report, Map<AttemptId, Life> lives, List<Followed> followed, Machine server)
      throws InterruptedException {
    this.report = report;
    this.lives = lives;
    followed.forEach(run -> this.followed.put(run.job().getId(), run));
    runs = runsOf(new ChaosClient(server));
    Machines.cluster(server).getMembersList().forEach(member -> members.add(member.getId()));
  }

  private static Map<String, Run> runsOf(ChaosClient client) throws InterruptedException {
    Map<String, Run> runs = new LinkedHashMap<>();
    List<Run> listed = client.list(ListRequest.newBuilder()).reversed();
    for (Run run :
        concurrently(
            listed,
            each ->
                client.call(
                    api -> api.get(GetRequest.newBuilder().setRun(each.getId()).build())))) {
      runs.put(run.getId(), run);
    }
    return runs;
  }

  private interface Read<T> {
    T of(Run run) throws InterruptedException;
  }

  /** Reads concurrently, because concurrent reads share one Raft read-index round trip. */
  private static <T> List<T> concurrently(List<Run> runs, Read<T> read) {
    return runs.stream()
        .gather(
            Gatherers.mapConcurrent(
                READERS,
                (Run run) -> {
                  try {
                    return read.of(run);
                  } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                  }
                }))
        .toList();
  }

  static Instant tick(Run run) {
    return Instant.parse(run.getParamsOrThrow("tick"));
  }

  List<Run> runs() {
    return List.copyOf(runs.values());
  }

  void checkRuns() {
    checkSubmissions();
    checkSchedule();
    Set<AttemptId> unknown = new HashSet<>(lives.keySet());
    for (Run run : runs.values()) {
      report.add("runs " + run.getState());
      for (Task task : run.getTasksList()) {
        if (!run.getState().equals("CANCELLED")
            || ChaosJob.of(run.getName()) != ChaosJob.RECORDED) {
          checkResult(run, task);
        }
        for (Attempt attempt : task.getAttemptsList()) {
          report.add("attempts " + attempt.getState());
          unknown.remove(key(run, task, attempt));
          checkAttempt(run, task, attempt);
        }
      }
    }
    unknown.forEach(key -> report.violation("I1", "%s ran, but the servers do not know it", key));
  }

  private static AttemptId key(Run run, Task task, Attempt attempt) {
    return new AttemptId(run.getId() + "/" + task.getName(), attempt.getNumber());
  }

  private void checkSubmissions() {
    followed.forEach(
        (id, seen) -> {
          Run run = runs.get(id);
          if (run == null || !run.getName().equals(seen.request().getRequestId())) {
            report.violation("I1", "%s of request %s is gone", id, seen.request().getRequestId());
          } else if (!run.getState().equals(seen.end().name())) {
            report.violation("I4", "%s was %s, and is %s", id, seen.end(), run.getState());
          }
        });
    // Look for duplicate runs. ChaosLoad retries each submission until it gets a run id, so a run
    // of its jobs that no client knows about must be a duplicate.
    Set<String> recorded = new HashSet<>();
    for (Run run : runs.values()) {
      if (ChaosJob.of(run.getName()) == ChaosJob.RECORDED) {
        if (!recorded.add(run.getName())) {
          report.violation("linearizability", "one call submitted %s twice", run.getName());
        }
      } else if (!isScheduled(run)
          && ChaosJob.of(run.getName()) != ChaosJob.CONSUMER
          && !followed.containsKey(run.getId())) {
        report.violation("I2", "no client followed %s of request %s", run.getId(), run.getName());
      }
    }
  }

  private static boolean isScheduled(Run run) {
    return ChaosJob.of(run.getName()) == ChaosJob.SCHEDULED;
  }

  private void checkSchedule() {
    List<Instant> ticks =
        runs.values().stream()
            .filter(ChaosChecks::isScheduled)
            .map(ChaosChecks::tick)
            .sorted()
            .toList();
    report.add(Chaos.SCHEDULED, ticks.size());
    for (int i = 1; i < ticks.size(); i++) {
      if (!ticks.get(i).equals(ticks.get(i - 1).plusSeconds(ChaosJob.SCHEDULE_EVERY_S))) {
        report.violation("I7", "the run after %s is for %s", ticks.get(i - 1), ticks.get(i));
      }
    }
  }

  /**
   * Checks that a task's state follows from its last attempt. A late report from an earlier attempt
   * must not have changed it.
   */
  private void checkResult(Run run, Task task) {
    List<String> states = task.getAttemptsList().stream().map(Attempt::getState).toList();
    int success = states.indexOf("SUCCEEDED");
    boolean consistent =
        switch (task.getState()) {
          case "SUCCEEDED" -> success >= 0 && success == states.size() - 1;
          case "FAILED" -> success < 0 && states.size() == ChaosJob.RETRIES + 1;
          default -> states.isEmpty() && !run.getState().equals("SUCCEEDED");
        };
    if (!consistent) {
      report.violation(
          "I5", "%s/%s is %s after %s", run.getId(), task.getName(), task.getState(), states);
    }
  }

  private void checkAttempt(Run run, Task task, Attempt attempt) {
    AttemptId key = key(run, task, attempt);
    Life life = lives.get(key);
    String lastEvent = life == null ? "none" : life.events().getLast();
    if (attempt.getState().equals("SUCCEEDED") && !lastEvent.equals("success")) {
      report.violation("I5", "%s SUCCEEDED, but its last event was: %s", key, lastEvent);
    }
    if (attempt.getExitCode() == 9 || attempt.getMessage().matches("(?s)SB-FILE-(4|502).*")) {
      report.violation("artifacts", "%s ended with: %s", key, attempt.getMessage());
    }
    if (life == null) {
      return;
    }
    for (String need : task.getNeedsList()) {
      boolean wasDone =
          run.getTasksList().stream()
              .filter(other -> other.getName().equals(need) && other.getState().equals("SUCCEEDED"))
              .map(other -> lives.get(key(run, other, other.getAttemptsList().getLast())))
              .anyMatch(needed -> needed != null && needed.last() < life.first());
      if (!wasDone) {
        report.violation("I6", "%s started before %s had succeeded", key, need);
      }
    }
  }

  /**
   * Checks that a server has the reference runs, and all that their clients have read.
   *
   * @param rule the invariant that a different run violates
   */
  void checkServer(Machine server, String rule) throws InterruptedException {
    ChaosClient client = new ChaosClient(server);
    Map<String, Run> own = runsOf(client);
    if (own.size() != runs.size()) {
      report.violation(rule, "%s lists %d runs, not %d", server, own.size(), runs.size());
    }
    List<Run> readable = new ArrayList<>();
    for (Run run : runs.values()) {
      Run found = own.getOrDefault(run.getId(), Run.getDefaultInstance());
      if (!found.equals(run)) {
        report.violation(rule, "%s on %s is %s, not %s", run.getId(), server, found, run);
      } else if (followed.containsKey(run.getId())) {
        readable.add(run);
      }
    }
    var _ =
        concurrently(
            readable,
            run -> {
              checkReading(run, server, client);
              return run;
            });
  }

  private void checkReading(Run run, Machine server, ChaosClient client)
      throws InterruptedException {
    Followed seen = Objects.requireNonNull(followed.get(run.getId()));
    List<Response> now = new ArrayList<>();
    FetchResponse page = FetchResponse.newBuilder().setToken(seen.job().getToken()).build();
    while (!page.getEnd()) {
      page = client.fetch(page.getToken());
      now.addAll(page.getResponsesList());
    }
    if (!changes(now).equals(changes(seen.responses()))) {
      report.violation(
          "I11",
          "%s had states %s, but on %s %s",
          run.getId(),
          changes(seen.responses()),
          server,
          changes(now));
    }
    for (Task task : run.getTasksList()) {
      for (Attempt attempt : task.getAttemptsList()) {
        AttemptId key = key(run, task, attempt);
        List<String> before = lines(seen.responses(), task, attempt);
        List<String> after = lines(now, task, attempt);
        if (!isOutputRight(key, attempt, before, after)) {
          report.violation(
              "I11",
              "%s (%s) printed %s, but on %s %s",
              key,
              attempt.getState(),
              before,
              server,
              after);
        }
      }
    }
  }

  private boolean isOutputRight(
      AttemptId key, Attempt attempt, List<String> before, List<String> after) {
    Life life = lives.get(key);
    long steps = life == null ? 0 : life.count("step");
    List<String> printed = LongStream.rangeClosed(1, steps).mapToObj(Long::toString).toList();
    if (!attempt.getState().equals("LOST")) {
      return before.equals(printed) && after.equals(printed);
    }
    // A LOST attempt's output may be any prefix of what it printed. It is not replicated, so it may
    // even shrink between reads if the server that stored it was replaced.
    return startsWith(printed, before)
        && startsWith(printed, after)
        && (startsWith(after, before) || !members.contains(attempt.getWorker()));
  }

  private static boolean startsWith(List<String> all, List<String> start) {
    return all.size() >= start.size() && all.subList(0, start.size()).equals(start);
  }

  private static List<String> changes(List<Response> responses) {
    return responses.stream()
        .filter(Response::hasStatus)
        .map(each -> each.getTask() + "/" + each.getAttempt() + "=" + each.getStatus().getState())
        .toList();
  }

  /**
   * Returns an attempt's stdout lines. Ignores stderr, where bash adds a message when a fault kills
   * its child process.
   */
  private static List<String> lines(List<Response> responses, Task task, Attempt attempt) {
    return responses.stream()
        .filter(each -> each.getLog().getStream() == Stream.STDOUT)
        .filter(each -> each.getTask().equals(task.getName()))
        .filter(each -> each.getAttempt() == attempt.getNumber())
        .map(each -> each.getLog().getText())
        .toList();
  }
}
