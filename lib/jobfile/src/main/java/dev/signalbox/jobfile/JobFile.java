package dev.signalbox.jobfile;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.RunLimits;
import dev.signalbox.core.job.TaskGraph;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.registry.After;
import dev.signalbox.core.registry.JobAlerts;
import dev.signalbox.core.registry.JobMetadata;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.registry.Window;
import dev.signalbox.core.validation.SpecCheck;
import dev.signalbox.jobfile.keys.FileVersion;
import dev.signalbox.jobfile.keys.JobKeys;
import dev.signalbox.jobfile.keys.ScheduleKeys;
import dev.signalbox.jobfile.keys.TaskKeys;
import dev.signalbox.jobfile.keys.TriggerKeys;
import dev.signalbox.jobfile.keys.WebhookKeys;
import dev.signalbox.jobfile.tasks.DatasetKinds;
import dev.signalbox.jobfile.tasks.JobContext;
import dev.signalbox.jobfile.tasks.JobParams;
import dev.signalbox.jobfile.tasks.TaskListReader;
import dev.signalbox.jobfile.yaml.Fields;
import dev.signalbox.jobfile.yaml.Problem;
import dev.signalbox.jobfile.yaml.Problem.Place;
import dev.signalbox.jobfile.yaml.Problems;
import dev.signalbox.jobfile.yaml.YamlNode;
import dev.signalbox.jobfile.yaml.YamlReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads a job file. */
public final class JobFile {
  public static final int BYTES_MAX = YamlReader.BYTES_MAX;

  private static final List<String> KEYS =
      Stream.concat(JobKeys.TABLE.names().stream(), JobKeys.SINGLE_TASK.names().stream()).toList();

  /** Keys that only tasks have, and what to write instead. */
  private static final Map<String, String> ELSEWHERE =
      Map.of(TaskKeys.JOB.name(), "move it into a task under \"tasks\"");

  /**
   * The context in which a job file is parsed.
   *
   * @param name the job's name unless the file has one. With a namespace, as in {@code
   *     team-a/nightly} or {@code team-a/}, a file in another namespace is rejected
   * @param directory the absolute default working directory, and the base for relative ones; empty
   *     if the job runs on another machine
   * @param assets supplies the referenced files
   */
  public record Defaults(String name, String directory, AssetSource assets) {
    /** Creates the context for a job file that was submitted without assets. */
    public Defaults(String name, String directory) {
      this(name, directory, AssetSource.of(Map.of()));
    }
  }

  public sealed interface Result {
    /**
     * A valid job file.
     *
     * @param schedule applies only if the job is registered
     * @param alerts applies only if the job is registered
     * @param hints warnings about valid but probably unintended settings
     */
    record Good(
        JobSpec spec,
        int priority,
        Schedule schedule,
        JobAlerts alerts,
        JobMetadata metadata,
        List<String> hints,
        FileVersion version)
        implements Result {
      public Good with(JobSpec changed) {
        return new Good(changed, priority, schedule, alerts, metadata, hints, version);
      }
    }

    /** An invalid job file, with 1 to 51 problems in file order. */
    record Bad(List<Problem> problems) implements Result {
      public Bad {
        problems = List.copyOf(problems);
      }
    }
  }

  private final Problems problems = new Problems();
  private final List<String> hints = new ArrayList<>();
  private final Defaults defaults;
  private final boolean mayDoNothing;
  private FileVersion unversioned = FileVersion.V1;

  private JobFile(Defaults defaults, boolean mayDoNothing) {
    this.defaults = defaults;
    this.mayDoNothing = mayDoNothing;
  }

  /** The file name for a job. {@code NAME.test.yaml} would be taken for a file of tests. */
  public static String fileName(String job) {
    return job + (job.toLowerCase(Locale.ROOT).endsWith(".test") ? ".yml" : ".yaml");
  }

  public static Result parse(byte[] content, Defaults defaults) {
    return parse(content, new JobFile(defaults, false));
  }

  /** Parses a file as this version, unless it names one. */
  static Result parse(byte[] content, Defaults defaults, FileVersion unversioned) {
    JobFile file = new JobFile(defaults, false);
    file.unversioned = unversioned;
    return parse(content, file);
  }

  /** Parses a job file for its schedule only, so tasks are optional. */
  public static Result parseSchedule(byte[] content, Defaults defaults) {
    return parse(content, new JobFile(defaults, true));
  }

  private static Result parse(byte[] content, JobFile file) {
    Optional<Result> good = file.read(content);
    return good.isPresent() ? good.get() : new Result.Bad(file.problems.all());
  }

  private Optional<Result> read(byte[] content) {
    if (content.length > BYTES_MAX) {
      problems.add(
          Place.START,
          ErrorCode.JOB_TOO_LARGE,
          "the job file is larger than " + BYTES_MAX + " bytes");
      return Optional.empty();
    }
    return new YamlReader(problems).read(content).map(Fields::withoutExtensions).flatMap(this::job);
  }

  private Optional<Result> job(YamlNode root) {
    FileVersion version = FileVersion.of(root, problems, unversioned);
    problems.use(version);
    Fields job = Fields.of(problems, Fields.JOB, root, KEYS, ELSEWHERE);
    String namespace = namespace(job);
    String name = JobKeys.NAME.find(job).orElse(FullName.name(defaults.name()));
    if (name.isEmpty() && !JobKeys.NAME.isIn(job)) {
      job.report(ErrorCode.JOB_MISSING_KEY, "has no \"name\"; add one");
    }
    JobParams params = JobParams.read(job, version);
    String queue = FullName.ofQueue(namespace, JobKeys.QUEUE.get(job));
    RunLimits limits = limits(job);
    long timeoutMs = JobKeys.TIMEOUT.get(job);
    int priority = JobKeys.PRIORITY.get(job);
    AssetReader assetReader = new AssetReader(job, defaults.assets(), version);
    assetReader.include(root);
    Schedule schedule =
        TriggerKeys.readInto(schedule(job, name, assetReader), job, namespace, name);
    JobAlerts alerts = JobKeys.ALERTS.get(job);
    JobMetadata metadata = JobKeys.metadata(job, namespace);
    Assets assets = assetReader.read();
    String directory = assetReader.isIsolated() ? "" : defaults.directory();
    var context =
        new JobContext(version, namespace, directory, assetReader.sizes(), assetReader.contents());
    TaskListReader reader = new TaskListReader(job, context, params);
    List<TaskSpec> tasks = job.isMap() ? reader.read(name, mayDoNothing) : List.of();
    hints.addAll(reader.hints());
    if (!problems.isEmpty()) {
      return Optional.empty();
    }

    JobSpec spec =
        new JobSpec(
                FullName.in(namespace, name),
                params.defaults(),
                queue,
                timeoutMs,
                TaskGraph.of(tasks),
                params.declaredFor(tasks),
                assets,
                limits)
            .mapJobs(each -> each.withTasks(assetReader.withAssetsInWorkdirs(each.tasks())))
            .with(TaskOption.RULES, JobKeys.RULES.get(job))
            .with(TaskOption.STRICT, JobKeys.STRICT.get(job));
    spec = new DatasetKinds(spec, schedule).apply();
    new DirectoryCheck(job, context, spec).run(hints);
    return checked(
        job,
        new Result.Good(spec, priority, schedule, alerts, metadata, List.copyOf(hints), version));
  }

  private static RunLimits limits(Fields job) {
    return JobKeys.CONCURRENCY
        .get(job)
        .withTimes(JobKeys.EXPECTED.get(job), JobKeys.DEADLINE.get(job));
  }

  /** Applies the checks that need the whole job. */
  private Optional<Result> checked(Fields job, Result.Good good) {
    WebhookKeys.check(job, good.spec(), good.schedule());
    // Each setting is valid, so a problem here concerns the job's total size.
    SpecCheck.check(good.spec())
        .forEach(problem -> problems.add(Place.START, ErrorCode.JOB_TOO_LARGE, problem.toString()));
    return problems.isEmpty() ? Optional.of(good) : Optional.empty();
  }

  private String namespace(Fields job) {
    String requested = FullName.namespace(defaults.name());
    String namespace = JobKeys.NAMESPACE.find(job).orElse(requested);
    if (defaults.name().indexOf('/') >= 0 && !namespace.equals(requested)) {
      JobKeys.NAMESPACE.reject(
          job, "is " + namespace + ", but the request names " + requested + "; change one of them");
    }
    return namespace;
  }

  private Schedule schedule(Fields job, String name, AssetReader assets) {
    Window window = JobKeys.WINDOW.get(job);

    if (!JobKeys.SCHEDULE.isIn(job)) {
      if (JobKeys.AFTER.isIn(job)) {
        JobKeys.AFTER.reject(
            job, "requires a \"schedule\"; add one, or write on: {all: [DATASET]}");
      }
      return Schedule.NONE;
    }
    Schedule schedule =
        ScheduleKeys.read(job, JobKeys.SCHEDULE.name(), name, hints, assets::calendar);
    return schedule.isNone() ? schedule : schedule.about(window, After.NOTHING);
  }
}
