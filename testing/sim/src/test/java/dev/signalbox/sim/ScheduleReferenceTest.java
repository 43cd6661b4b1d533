package dev.signalbox.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.registry.After;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.registry.Schedule.CatchUp;
import dev.signalbox.core.registry.Schedule.Overlap;
import dev.signalbox.core.registry.Window;
import dev.signalbox.core.run.Run;
import dev.signalbox.sim.PlainJob.Began;
import java.io.IOException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Compares years of scheduling with an independent reference model. Use {@code
 * -Dsignalbox.schedules=1000} for more jobs, and {@code -Dsignalbox.seed=7} for different ones.
 */
class ScheduleReferenceTest {
  private static final int JOBS = Integer.getInteger("signalbox.schedules", 100);
  private static final long SEED = Long.getLong("signalbox.seed", 1);
  private static final long MINUTE_MS = 60_000;
  private static final int LASTS = 9;
  private static final long FIRST = Instant.parse("2026-01-01T00:00:00Z").getEpochSecond() / 60;
  private static final int MINUTES = 2 * 365 * 24 * 60;
  private static final List<String> ZONES =
      List.of("UTC", "Europe/Berlin", "America/New_York", "Asia/Kolkata", "Australia/Lord_Howe");

  /** A fault that is injected at the given minute. */
  private record Trouble(long minute, What what, long ahead) {}

  private enum What {
    NOBODY_LEADS,
    ANOTHER_LEADS,
    CLOCK_SET
  }

  /** The job settings for both the real scheduler and the reference model. */
  private record Given(
      String name, PlainRule rule, String zone, CatchUp catchUp, Overlap overlap, int lasts) {}

  private final RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(SEED);
  private final Map<String, PlainRule.Clock> clocks = new HashMap<>();
  private final TreeMap<Long, int[]> calendar = new TreeMap<>();

  @BeforeAll
  static void silence() {
    Quiet.logs();
  }

  @Test
  @Tag("long")
  @Timeout(900)
  void twoYearsOfManySchedulesAreAsTheDocumentationSays() throws IOException {
    List<Given> jobs = IntStream.range(0, JOBS).mapToObj(this::job).toList();
    Map<String, List<String>> after = after(jobs);
    List<Trouble> troubles = troubles();
    Map<String, List<Began>> engine = engine(jobs, after, troubles, JobRules.V0_4);
    int runs = 0;
    for (PlainJob job : plain(jobs, after, troubles)) {
      assertThat(difference(engine.getOrDefault(job.name(), List.of()), job.began()))
          .as("seed %d, %s after %s", SEED, jobs.get(number(job.name())), after.get(job.name()))
          .isEmpty();
      runs += job.began().size();
    }
    assertThat(runs).isGreaterThan(JOBS * 100);
  }

  /** The reference runs a job's times in order, so only the outcome is compared. */
  @Test
  @Tag("long")
  @Timeout(900)
  void timesThatOvertakeEachRunOnceAndAfterTheirUpstreamRuns() throws IOException {
    List<Given> jobs =
        IntStream.range(0, JOBS / 2)
            .mapToObj(this::job)
            .map(
                job ->
                    new Given(
                        job.name(), job.rule(), job.zone(), CatchUp.ALL, Overlap.QUEUE, LASTS))
            .toList();
    Map<String, List<String>> after = after(jobs);
    List<Trouble> troubles = troubles();
    Map<String, List<Began>> engine = engine(jobs, after, troubles, JobRules.UNSET);
    int overtaken = 0;
    for (PlainJob job : plain(jobs, after, troubles)) {
      List<Began> runs = engine.getOrDefault(job.name(), List.of());
      TreeMap<Long, Long> starts = new TreeMap<>();
      for (int run = 0; run < runs.size(); run++) {
        Began own = runs.get(run);
        assertThat(starts.put(own.due(), own.at())).as("%s repeats %s", job.name(), own).isNull();
        assertThat(run == 0 || runs.get(run - 1).at() + LASTS <= own.at())
            .as("%s overlaps at %s", job.name(), own)
            .isTrue();
        overtaken += own.due() < starts.lastKey() ? 1 : 0;
      }
      assertThat(job.began().stream().map(Began::due).filter(due -> !starts.containsKey(due)))
          .as("the times that %s has not run", job.name())
          .isEmpty();
      for (String upstream : after.getOrDefault(job.name(), List.of())) {
        for (Began other : engine.getOrDefault(upstream, List.of())) {
          Map.Entry<Long, Long> reader = starts.ceilingEntry(other.due());
          assertThat(reader == null || other.at() + LASTS <= reader.getValue())
              .as("%s ran %s before %s of %s had ended", job.name(), reader, other, upstream)
              .isTrue();
        }
      }
    }
    assertThat(overtaken).isPositive();
  }

  /** Describes only the first difference, because there can be thousands. */
  private static String difference(List<Began> engine, List<Began> plain) {
    int same = 0;
    while (same < Math.min(engine.size(), plain.size())
        && engine.get(same).equals(plain.get(same))) {
      same++;
    }
    return same == engine.size() && same == plain.size()
        ? ""
        : "engine " + around(engine, same) + ", plain " + around(plain, same);
  }

  private static List<String> around(List<Began> runs, int at) {
    return runs.subList(Math.max(0, at - 1), Math.min(runs.size(), at + 2)).stream()
        .map(run -> time(run.due()) + " at " + time(run.at()))
        .toList();
  }

  private static Instant time(long minute) {
    return Instant.ofEpochSecond(minute * 60);
  }

  @Test
  void comparisonDetectsViolatedRule() throws IOException {
    Given daily = new Given("job-0", rule(0, 3), "Europe/Berlin", CatchUp.LATEST, Overlap.QUEUE, 1);
    Given wrong = new Given("job-0", daily.rule(), "Europe/Berlin", CatchUp.ALL, Overlap.QUEUE, 1);
    List<Trouble> troubles =
        List.of(
            new Trouble(FIRST + 10_000, What.NOBODY_LEADS, 0),
            new Trouble(FIRST + 20_000, What.ANOTHER_LEADS, 0));
    Map<String, List<Began>> engine = engine(List.of(daily), Map.of(), troubles, JobRules.UNSET);
    assertThat(engine.get("job-0"))
        .isEqualTo(plain(List.of(daily), Map.of(), troubles).getFirst().began())
        .isNotEqualTo(plain(List.of(wrong), Map.of(), troubles).getFirst().began());
  }

  // ---- generated inputs ----

  private static PlainRule rule(int minute, int hour) {
    return new PlainRule(List.of(minute), List.of(hour), List.of(), List.of(), List.of());
  }

  private Given job(int number) {
    return new Given(
        "job-" + number,
        rule(),
        ZONES.get(random.nextInt(ZONES.size())),
        CatchUp.values()[random.nextInt(CatchUp.values().length)],
        Overlap.values()[random.nextInt(Overlap.values().length)],
        random.nextInt(3) == 0 ? 10 * random.nextInt(1, 30) : 1);
  }

  private PlainRule rule() {
    int minute = random.nextInt(60);
    int hour = random.nextInt(24);
    PlainRule daily = rule(minute, hour);
    return switch (random.nextInt(8)) {
      case 0 -> new PlainRule(List.of(minute), List.of(), List.of(), List.of(), List.of(1, 3));
      case 1 ->
          new PlainRule(List.of(0, 20, 40), List.of(1, 2, 3), List.of(), List.of(), List.of());
      case 2 -> new PlainRule(List.of(minute), List.of(hour), List.of(1, 31), List.of(), List.of());
      case 3 -> new PlainRule(List.of(minute), List.of(hour), List.of(13), List.of(), List.of(5));
      case 4 -> new PlainRule(List.of(minute), List.of(2), List.of(), List.of(3, 10), List.of());
      case 5 -> new PlainRule(List.of(minute), List.of(hour), List.of(), List.of(), List.of(1, 5));
      default -> daily;
    };
  }

  /** Makes some jobs depend on one or two earlier jobs. */
  private Map<String, List<String>> after(List<Given> jobs) {
    Map<String, List<String>> after = new HashMap<>();
    for (int job = 2; job < jobs.size(); job++) {
      if (random.nextInt(5) == 0) {
        List<String> others =
            random
                .ints(2, 0, job)
                .distinct()
                .mapToObj(jobs::get)
                .filter(other -> other.overlap() != Overlap.CANCEL)
                .map(Given::name)
                .toList();
        after.put(jobs.get(job).name(), others);
      }
    }
    return after;
  }

  private List<Trouble> troubles() {
    List<Trouble> troubles = new ArrayList<>();
    long minute = FIRST;
    while (minute < FIRST + MINUTES - 20_000) {
      minute += 60 + random.nextInt(10_000);
      switch (random.nextInt(4)) {
        case 0 -> {
          troubles.add(new Trouble(minute, What.NOBODY_LEADS, 0));
          minute += 1 + random.nextInt(random.nextBoolean() ? 30 : 5_000);
          troubles.add(new Trouble(minute, What.ANOTHER_LEADS, 0));
        }
        case 1 -> {
          troubles.add(new Trouble(minute, What.CLOCK_SET, random.nextInt(-90, 90)));
          minute += 1 + random.nextInt(120);
          troubles.add(new Trouble(minute, What.CLOCK_SET, 0));
        }
        default -> troubles.add(new Trouble(minute, What.ANOTHER_LEADS, 0));
      }
    }
    return troubles;
  }

  // ---- real scheduler ----

  /** Jobs with {@code after} get the {@code rules}. Those of 0.4 keep their times in order. */
  private static Map<String, List<Began>> engine(
      List<Given> jobs, Map<String, List<String>> after, List<Trouble> troubles, JobRules rules)
      throws IOException {
    Map<String, List<Began>> began = new HashMap<>();
    LedCluster[] cluster = new LedCluster[1];
    cluster[0] =
        new LedCluster(
            FIRST * MINUTE_MS,
            job -> jobs.get(number(job)).lasts() * MINUTE_MS,
            run ->
                began
                    .computeIfAbsent(run.spec().name(), any -> new ArrayList<>())
                    .add(new Began(due(run), cluster[0].nowMs() / MINUTE_MS)));
    cluster[0].lead();
    cluster[0].apply(jobs.stream().map(job -> definition(job, after, rules)).toList());
    for (Trouble trouble : troubles) {
      cluster[0].passBefore(trouble.minute() * MINUTE_MS);
      switch (trouble.what()) {
        case NOBODY_LEADS -> cluster[0].loseLeader();
        case ANOTHER_LEADS -> cluster[0].lead();
        case CLOCK_SET -> cluster[0].setClock(trouble.ahead() * MINUTE_MS);
      }
    }
    cluster[0].passBefore((FIRST + MINUTES - 1) * MINUTE_MS);
    return began;
  }

  private static int number(String job) {
    return Integer.parseInt(job.substring("job-".length()));
  }

  private static long due(Run run) {
    String tick = run.submission().params().getOrDefault("tick", "");
    return OffsetDateTime.parse(tick).toEpochSecond() / 60;
  }

  private static JobDefinition definition(
      Given job, Map<String, List<String>> after, JobRules rules) {
    Schedule schedule =
        new Schedule(
                List.of(job.rule().text()),
                0,
                job.zone(),
                0,
                Long.MAX_VALUE,
                job.catchUp(),
                job.catchUp() == CatchUp.WITHIN ? 6 * 3_600_000 : 0,
                job.overlap())
            .about(Window.OF_TICKS, new After(after.getOrDefault(job.name(), List.of()), 0));
    TaskSpec task =
        TaskSpec.of("main", new Action.Command(List.of("true")))
            .with(TaskOption.RULES, after.containsKey(job.name()) ? rules : JobRules.UNSET);
    return new JobDefinition(JobSpec.of(job.name(), task), 0, schedule, "", "");
  }

  // ---- reference model ----

  private List<PlainJob> plain(
      List<Given> given, Map<String, List<String>> after, List<Trouble> troubles) {
    List<PlainJob> jobs = new ArrayList<>();
    for (Given job : given) {
      PlainRule.Clock clock =
          clocks.computeIfAbsent(
              job.zone(), zone -> PlainRule.Clock.of(ZoneId.of(zone), FIRST + 1, MINUTES + 200));
      List<PlainJob> others =
          after.getOrDefault(job.name(), List.of()).stream()
              .map(other -> jobs.get(number(other)))
              .toList();
      PlainJob.Kind kind =
          new PlainJob.Kind(job.name(), job.catchUp(), job.overlap(), job.lasts(), others);
      jobs.add(new PlainJob(kind, job.rule().due(clock, calendar)));
    }
    long ahead = 0;
    boolean led = true;
    int next = 0;
    for (long now = FIRST; now < FIRST + MINUTES - 1; now++) {
      while (next < troubles.size() && troubles.get(next).minute() == now) {
        Trouble trouble = troubles.get(next++);
        led = trouble.what() == What.CLOCK_SET ? led : trouble.what() == What.ANOTHER_LEADS;
        if (trouble.what() == What.CLOCK_SET) {
          boolean back = trouble.ahead() < ahead;
          ahead = trouble.ahead();
          long wall = now + ahead;
          jobs.forEach(job -> job.setBack(back ? wall : Long.MAX_VALUE));
        }
      }
      long minute = now;
      long wall = now + ahead;
      if (led) {
        jobs.forEach(job -> job.pass(minute, wall));
      }
    }
    return jobs;
  }
}
