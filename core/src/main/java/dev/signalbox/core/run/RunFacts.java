package dev.signalbox.core.run;

import dev.signalbox.core.expression.ValueType;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.text.Times;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The values that tasks read as {@code run.NAME}. */
public final class RunFacts {
  private static final String KIND = "run.kind";
  private static final String TRIGGER = "run.trigger";
  private static final String TIME = "run.time";
  private static final String LATEST = "run.latest";
  private static final String COMMIT = "run.commit";

  /** The dataset updates that started the run, as a JSON array. */
  public static final String UPDATES = "run.updates";

  /** How many earlier updates did not fit into that array. */
  public static final String UPDATES_OMITTED = "run.updates_omitted";

  // Tasks cannot read these.
  private static final String CAUSES = "dataset.causes";
  private static final String TRIGGERS = "dataset.triggers";

  public static final String COPY = "copy:";

  private RunFacts() {}

  /** Whether a task of the job, or of a job that it nests, may read them. */
  public static boolean mayBeRead(JobSpec job, FeatureLevel level) {
    return level.has(Feature.EXPRESSIONS)
        && job.tasks().stream()
            .anyMatch(task -> areReadBy(task) || task.action() instanceof Action.SubJob);
  }

  /** The text of a SQL file is not known before its task starts. */
  public static boolean areReadBy(TaskSpec task) {
    return task.get(TaskOption.EXPRESSIONS) || !task.files().sqlFile().isEmpty();
  }

  public static Submission startedByEvent(Submission run) {
    return with(run, KIND, "event");
  }

  public static Submission startedByWebhook(Submission run) {
    return with(run, KIND, "webhook").withStartedBy("webhook");
  }

  /** For a run whose schedule has passed a later time. */
  public static Submission outdated(Submission run) {
    return with(run, LATEST, "false");
  }

  /** A retry keeps the date and the trigger of the run that it repeats. */
  public static Submission repeating(Run earlier, Submission retry) {
    Submission same = retry;
    for (String name : List.of(UPDATES, UPDATES_OMITTED, CAUSES, TRIGGERS)) {
      String value = earlier.submission().origin().facts().get(name);
      same = value == null ? same : with(same, name, value);
    }
    return with(with(same, TIME, time(earlier)), TRIGGER, of(earlier).getOrDefault(TRIGGER, ""));
  }

  /** Records the updates that start a run, and the jobs that have led to them. */
  public static Submission startedByUpdates(
      Submission run, String updates, long omitted, Collection<String> causes) {
    return with(
        with(with(run, UPDATES, updates), UPDATES_OMITTED, Long.toString(omitted)),
        CAUSES,
        String.join(" ", causes));
  }

  /** The jobs whose dataset triggers have led to the run. */
  public static List<String> causes(Run run) {
    String jobs = run.submission().origin().facts().get(CAUSES);
    return jobs == null ? List.of() : List.of(jobs.split(" ", -1));
  }

  /** For a run of a backfill that includes the downstream jobs. */
  public static Submission triggering(Submission run) {
    return with(run, TRIGGERS, "true");
  }

  /** Whether the run's dataset updates start other jobs. */
  public static boolean triggers(Run run) {
    Map<String, String> facts = run.submission().origin().facts();
    return facts.containsKey(TRIGGERS)
        || !(run.submission().cause() == Cause.BACKFILL || "backfill".equals(facts.get(TRIGGER)));
  }

  /** When the run was created or, for a retry, the run that it repeats. */
  public static long firstCreatedMs(Run run) {
    return Times.parse(run.submission().origin().facts().getOrDefault(TIME, ""), ZoneOffset.UTC)
        .orElse(run.createdMs());
  }

  /** A run that a task starts is described like the task's run, as a nested job is. */
  public static Submission startedBy(Run parent, Submission run) {
    Map<String, String> facts = of(parent);
    return with(
        with(repeating(parent, run), KIND, facts.getOrDefault(TRIGGER, "")),
        LATEST,
        facts.getOrDefault(LATEST, ""));
  }

  /** Records the commit of the run's version, if it has one. */
  public static Submission withCommit(Submission run, JobRegistry jobs) {
    return run.origin().version() == 0
        ? run
        : jobs.get(run.spec().name())
            .flatMap(job -> job.version(run.origin().version()))
            .filter(version -> !version.source().isNone())
            .map(version -> with(run, COMMIT, version.source().commit()))
            .orElse(run);
  }

  /** For a retry of the same version, which may no longer be registered. */
  public static Submission withCommitOf(Run earlier, Submission retry) {
    String commit = earlier.submission().origin().facts().get(COMMIT);
    return commit == null ? retry : with(retry, COMMIT, commit);
  }

  private static Submission with(Submission run, String name, String value) {
    Map<String, String> facts = new TreeMap<>(run.origin().facts());
    facts.put(name, value);
    return run.withOrigin(run.origin().withFacts(facts));
  }

  public static Map<String, String> of(Run run) {
    Cause cause = run.submission().cause();
    Map<String, String> facts = new TreeMap<>(run.submission().origin().facts());
    facts
        .keySet()
        .removeIf(
            name -> name.startsWith(COPY) || name.equals(CAUSES) || name.equals(TRIGGERS));
    facts.putIfAbsent(UPDATES, "[]");
    facts.put(ValueType.key(UPDATES), ValueType.JSON.name());
    facts.putIfAbsent(UPDATES_OMITTED, "0");
    facts.put("run.id", run.id().toString());
    facts.putIfAbsent(
        KIND,
        switch (cause) {
          case MANUAL, SESSION -> "manual";
          case SCHEDULE -> "scheduled";
          case BACKFILL -> "backfill";
          case RETRY -> "retry";
          case DATASET -> "dataset";
        });
    facts.putIfAbsent(TRIGGER, facts.getOrDefault(KIND, ""));
    facts.putIfAbsent(LATEST, Boolean.toString(!"backfill".equals(facts.get(TRIGGER))));
    facts.put(TIME, time(run));
    facts.put("run.date", time(run).split("[T ]", 2)[0]);
    return facts;
  }

  private static String time(Run run) {
    String created = Instant.ofEpochSecond(run.createdMs() / 1_000).toString();
    return run.submission()
        .params()
        .getOrDefault("tick", run.submission().origin().facts().getOrDefault(TIME, created));
  }
}
