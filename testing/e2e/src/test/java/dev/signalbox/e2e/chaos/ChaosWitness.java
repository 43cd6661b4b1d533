package dev.signalbox.e2e.chaos;

import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Machine;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Independently records which tasks ran. Running tasks append to one file, so its lines order the
 * events on all machines without relying on a clock or a server.
 */
final class ChaosWitness {
  /** An attempt. {@code task} has the form RUN/TASK. */
  record AttemptId(String task, int number) {
    @Override
    public String toString() {
      return task + "/" + number;
    }
  }

  /** An attempt that was alive from line {@code first} to line {@code last} of the file. */
  record Life(
      AttemptId key, ChaosJob job, String machine, int first, int last, List<String> events) {
    long count(String event) {
      return events.stream().filter(event::equals).count();
    }

    private Life followedBy(Life next) {
      List<String> all = new ArrayList<>(events);
      all.addAll(next.events);
      return new Life(key, job, machine, first, next.last, all);
    }
  }

  private final Path directory;
  private final Path events;

  ChaosWitness(Path directory) throws IOException {
    this.directory = directory;
    this.events = Files.createFile(directory.resolve("events"));
    Files.copy(Launcher.root().resolve("testing/e2e/src/test/machines/chaos-task"), script());
  }

  Path script() {
    return directory.resolve("chaos-task");
  }

  /** The {@code run.updates} that an attempt received, if it ran long enough to record them. */
  Optional<String> updates(String run, int attempt) throws IOException {
    Path file = directory.resolve(run + "." + attempt + ".updates");
    return Files.exists(file) ? Optional.of(Files.readString(file)) : Optional.empty();
  }

  /** Makes tasks end after their next step. */
  void hurry() throws IOException {
    Files.createFile(directory.resolve("hurry"));
  }

  /** Waits until a task on the machine appends to the event file. */
  void awaitTaskOn(Machine machine) throws Exception {
    try (var file = new RandomAccessFile(events.toFile(), "r")) {
      file.seek(file.length());
      Await.until(
          "a task runs on " + machine,
          () -> {
            String line = file.readLine();
            return line != null && line.contains(" " + machine + " ");
          });
    }
  }

  /** Waits until an attempt of a job starts on one of the machines, and returns that machine. */
  Machine awaitStart(ChaosJob job, List<Machine> machines) throws Exception {
    Set<AttemptId> earlier = lives().keySet();
    List<Machine> found = new ArrayList<>();
    Await.until(
        "a " + job + " task starts on one of " + machines,
        () -> {
          Thread.sleep(200);
          for (Life life : lives().values()) {
            if (life.job() == job && !earlier.contains(life.key())) {
              machines.stream()
                  .filter(each -> life.machine().equals("" + each))
                  .forEach(found::add);
            }
          }
          return !found.isEmpty();
        });
    return found.getFirst();
  }

  /** All attempts, in the order of their starts. */
  Map<AttemptId, Life> lives() throws IOException {
    String text = Files.readString(events);
    // A task may be writing the last line.
    List<String> lines = text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
    Map<AttemptId, Life> lives = new LinkedHashMap<>();
    for (int i = 0; i < lines.size(); i++) {
      String[] word = lines.get(i).split(" ", -1);
      AttemptId key = new AttemptId(word[0] + "/" + word[2], Integer.parseInt(word[3]));
      Life life = new Life(key, ChaosJob.of(word[1]), word[4], i, i, List.of(word[5]));
      lives.merge(key, life, Life::followedBy);
    }
    return lives;
  }

  /** Checks the invariants that can be verified from the event file alone. */
  void check(ChaosReport report) throws IOException {
    Collection<Life> lives = lives().values();
    for (Life life : lives) {
      if (life.count("start") > 1) {
        report.violation("I6", "%s started %d times", life.key(), life.count("start"));
      }
      if (life.key().number() > ChaosJob.RETRIES + 1) {
        report.violation("I6", "%s started, with %d retries", life.key(), ChaosJob.RETRIES);
      }
    }
    for (List<AttemptId> keys : above(1, lives, life -> life.key().task())) {
      report.violation("I3", "attempts of one task overlapped: %s", keys);
    }
    for (List<AttemptId> keys : above(Chaos.SLOTS, lives, Life::machine)) {
      report.violation("I8", "more than %d attempts ran on one machine: %s", Chaos.SLOTS, keys);
    }
    for (List<AttemptId> keys : above(ChaosJob.QUEUE_LIMIT, limited(lives), _ -> "")) {
      report.violation("I8", "the queue's limit is %d, but %s ran", ChaosJob.QUEUE_LIMIT, keys);
    }
  }

  /** Counts how often concurrency limits were reached, to show that the load tested them. */
  void countLimitsReached(ChaosReport report) throws IOException {
    Collection<Life> lives = lives().values();
    report.add(Chaos.QUEUE_FULL, above(ChaosJob.QUEUE_LIMIT - 1, limited(lives), _ -> "").size());
    report.add(Chaos.WORKER_FULL, above(Chaos.SLOTS - 1, lives, Life::machine).size());
  }

  private static List<Life> limited(Collection<Life> lives) {
    return lives.stream().filter(life -> life.job() == ChaosJob.LIMITED).toList();
  }

  /** For each start that took its group above the limit, the attempts that were alive then. */
  private static List<List<AttemptId>> above(
      int limit, Collection<Life> lives, Function<Life, String> group) {
    List<List<AttemptId>> found = new ArrayList<>();
    for (List<Life> members : lives.stream().collect(Collectors.groupingBy(group)).values()) {
      List<Life> alive = new ArrayList<>();
      for (Life life : members) {
        alive.removeIf(earlier -> earlier.last() < life.first());
        alive.add(life);
        if (alive.size() > limit) {
          found.add(alive.stream().map(Life::key).toList());
        }
      }
    }
    return found;
  }
}
