package dev.signalbox.core.registry;

import dev.signalbox.core.budget.HeapSize;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.PythonValues;
import dev.signalbox.core.job.RunLimits;
import dev.signalbox.core.job.TaskOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * An immutable registered job with its versions.
 *
 * @param packed the spec for new runs
 * @param paused whether its queued runs are held and its schedule is suspended
 * @param versions oldest first; old versions are eventually dropped
 */
public record RegisteredJob(
    PackedSpec packed,
    int priority,
    Schedule schedule,
    JobAlerts alerts,
    JobMetadata metadata,
    boolean paused,
    List<JobVersion> versions) {
  private static final int FORMER_NAMES_MAX = 10;
  private static final long JOB_BYTES = 800;
  private static final long VERSION_BYTES = 200;
  private static final long EDGE_BYTES = 500;

  public RegisteredJob {
    versions = List.copyOf(versions);
    if (versions.isEmpty()) {
      throw new IllegalArgumentException("a job has a version");
    }
  }

  static RegisteredJob of(JobDefinition definition, boolean paused, List<JobVersion> versions) {
    return new RegisteredJob(
        new PackedSpec(definition.spec()),
        definition.priority(),
        definition.schedule(),
        definition.alerts(),
        definition.metadata(),
        paused,
        versions);
  }

  public String name() {
    return packed.name();
  }

  /** Decodes the current spec, which takes a few microseconds. */
  public JobSpec spec() {
    JobSpec spec = packed.spec();
    return latest().assets().isNone() ? spec : spec.withAssets(latest().assets());
  }

  /** The size of its definition in the log, without the assets. */
  public int bytes() {
    return packed.size();
  }

  /** The job's estimated memory, including its schedule state, last result and dataset edges. */
  public long heapBytes() {
    long bytes = JOB_BYTES + packed.size() + EDGE_BYTES * packed.edges().size();
    bytes += schedule.calendar().holidays().bytes() + HeapSize.of(metadata.description());
    bytes += EDGE_BYTES * schedule.datasets().trigger().datasets().size();
    bytes += HeapSize.of(metadata.tags()) + 2 * HeapSize.of(schedule.after().jobs());
    bytes += keys().isNone() ? 0 : HeapSize.of(keys().values());
    Assets before = Assets.NONE;
    for (JobVersion version : versions) {
      bytes += VERSION_BYTES + HeapSize.of(version.text()) + HeapSize.of(version.directory());
      bytes += version.assets().equals(before) ? 0 : version.assets().bytes();
      before = version.assets();
    }
    return bytes;
  }

  public String queue() {
    return packed().queue();
  }

  public RunKeys keys() {
    return schedule.datasets().keys();
  }

  /** Whether the job's windows must run in order, because each builds on the one before. */
  public boolean dependsOnPast() {
    return schedule.after().jobs().contains(name())
        || spec().allTasks().stream().anyMatch(task -> !task.get(TaskOption.STATE).isEmpty());
  }

  public RunLimits limits() {
    return packed.limits();
  }

  public JobRules rules() {
    return packed.rules();
  }

  /** The datasets that the job's scheduled runs and backfills wait for. */
  public DatasetCondition awaitedDatasets() {
    JobDatasets keys = schedule().datasets();
    return schedule().isNone()
        ? keys.trigger()
        : DatasetCondition.allOf(keys.after().stream().map(DatasetCondition::of).toList());
  }

  public boolean keepsRelease05() {
    return packed.keepsRelease05();
  }

  /** Gives another definition of this job the marks of an upgrade that this one has. */
  public JobSpec passMarksTo(JobSpec other) {
    return packed.isMarked() ? other.markedLike(packed.spec()) : other;
  }

  /** Whether another definition gets {@link TaskOption#PLAIN_RESULTS}, as 0.5 compiled this one. */
  public boolean passesPlainResultsTo(JobSpec other, AdmissionRules rules) {
    return rules.inheritsPlainResults()
        && PythonValues.hasExactCalls(other)
        && PythonValues.isCompiledByRelease05(packed.spec(), latest().text());
  }

  /** Adds the marks of an upgrade, which all later versions inherit. */
  public RegisteredJob marked(UnaryOperator<JobSpec> mark) {
    PackedSpec marked = new PackedSpec(mark.apply(packed.spec()));
    return new RegisteredJob(marked, priority, schedule, alerts, metadata, paused, versions);
  }

  /** Applies a new definition, keeping the paused state, former names and default rules. */
  private RegisteredJob redefined(JobDefinition definition, List<JobVersion> all) {
    RegisteredJob next = of(definition, paused, all).withFormerNames(metadata.formerNames());
    return packed.isMarked() ? next.marked(this::passMarksTo) : next;
  }

  public JobVersion latest() {
    return versions.getLast();
  }

  public Optional<JobVersion> version(int number) {
    return versions.stream().filter(version -> version.number() == number).findFirst();
  }

  /** Whether the job already matches the definition. */
  public boolean is(JobDefinition definition) {
    return latest().text().equals(definition.text())
        && latest().assets().equals(definition.spec().assets())
        && equals(redefined(definition, versions));
  }

  /**
   * Whether the definition and its git source are unchanged. A git sync registers an otherwise
   * equal job as a new version, so that it owns the job and can delete it later.
   */
  public boolean is(JobDefinition definition, GitSource from) {
    return is(definition) && (from.isNone() || from.hasDeployed(latest().source()));
  }

  RegisteredJob with(JobVersion next, JobDefinition definition, int versionsMax) {
    List<JobVersion> all = new ArrayList<>(versions);
    all.add(next);
    List<JobVersion> retained = all.subList(Math.max(0, all.size() - versionsMax), all.size());
    return redefined(definition, retained);
  }

  /** Returns a copy with another former name. Only the latest names are retained. */
  RegisteredJob formerly(String name) {
    List<String> names = new ArrayList<>(metadata.formerNames());
    names.removeAll(List.of(name, name()));
    names.add(name);
    return withFormerNames(
        names.subList(Math.max(0, names.size() - FORMER_NAMES_MAX), names.size()));
  }

  private RegisteredJob withFormerNames(List<String> names) {
    return names.equals(metadata.formerNames())
        ? this
        : new RegisteredJob(
            packed, priority, schedule, alerts, metadata.withFormerNames(names), paused, versions);
  }

  public RegisteredJob withAssets(UnaryOperator<Assets> change) {
    if (versions.stream().allMatch(version -> version.assets().isNone())) {
      return this;
    }
    List<JobVersion> others =
        versions.stream().map(each -> each.withAssets(change.apply(each.assets()))).toList();
    return new RegisteredJob(packed, priority, schedule, alerts, metadata, paused, others);
  }

  public RegisteredJob paused(boolean now) {
    return new RegisteredJob(packed, priority, schedule, alerts, metadata, now, versions);
  }
}
