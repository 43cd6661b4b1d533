package dev.signalbox.core.dataset.query;

import dev.signalbox.core.dataset.Completeness;
import dev.signalbox.core.dataset.DatasetFacts;
import dev.signalbox.core.dataset.Hold;
import dev.signalbox.core.dataset.Lineage;
import dev.signalbox.core.dataset.Part;
import dev.signalbox.core.dataset.PartIndex;
import dev.signalbox.core.dataset.PartLog;
import dev.signalbox.core.dataset.Parts;
import dev.signalbox.core.dataset.TriggerWindows;
import dev.signalbox.core.dataset.Versions;
import dev.signalbox.core.dataset.trigger.Gaps;
import dev.signalbox.core.job.DatasetKind;
import dev.signalbox.core.registry.DatasetCondition;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.schedule.Backfill;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.BackfillRange;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.text.Quoting;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The runs that bring a dataset or job, and everything downstream, up to date. They are started as
 * one backfill for each job.
 */
public final class RepairPlan {
  public enum Reason {
    FAILED,
    MISSING,
    OUTDATED,
    /** An earlier run of the plan will change one of its inputs. */
    DOWNSTREAM
  }

  /** One run. A null window is a run without one. */
  public record Item(String key, @Nullable DataWindow window, Reason reason) {}

  /**
   * What to repair.
   *
   * @param jobs the job, or the producers of the dataset
   * @param fromMs 0 for each job's first window
   * @param key empty for all
   * @param excluded jobs that must not run. With any, the runs of the repair trigger no job
   */
  public record Scope(
      Collection<String> jobs, long fromMs, long toMs, String key, Set<String> excluded) {}

  /** Computes scheduled times, for which {@code core} has no library. */
  public interface Times {
    /** The times in the range, earliest first. Callers often read only the first few. */
    Stream<Tick> between(Schedule schedule, BackfillRange range);
  }

  /** The most windows without a run that are examined for one job. */
  static final int UNRUN_MAX = 10 * BackfillOrder.TICKS_MAX;

  private static final Comparator<Item> ORDER =
      Comparator.comparing(Item::window, DataWindow.ORDER).thenComparing(Item::key);

  private final DatasetFacts state;
  private final Lineage lineage;
  private final PartStates states;
  private final Scope scope;
  private final Times times;
  private final RepairJobs jobs;
  private final Map<String, List<Item>> runs = new LinkedHashMap<>();
  private final Map<String, Set<String>> notes = new LinkedHashMap<>();
  private final Map<String, Set<Long>> ownFailures = new LinkedHashMap<>();
  private final Set<String> notedDatasets = new TreeSet<>();
  private final ComingWrites changes = new ComingWrites();

  public RepairPlan(DatasetFacts state, Scope scope, Times times) {
    this.state = state;
    this.lineage = state.lineage();
    this.states = new PartStates(state);
    this.scope = scope;
    this.times = times;
    this.jobs = new RepairJobs(state, scope);
    jobs.ordered()
        .forEach(name -> state.jobs().get(name).ifPresent(job -> plan(job, jobs.isChosen(name))));
    jobs.ordered().stream()
        .filter(name -> !scope.key().isEmpty() && jobs.joinsKeys(name))
        .forEach(name -> state.jobs().get(name).ifPresent(this::noteOtherKeys));
  }

  /** The runs of each job, upstream jobs first. */
  public Map<String, List<Item>> runs() {
    return runs;
  }

  /** For each job, what a user must do besides the runs. */
  public Map<String, Set<String>> notes() {
    return notes;
  }

  /** For each job, the runs that failed with their own parameters, which no backfill repeats. */
  public Map<String, Set<Long>> ownFailures() {
    return ownFailures;
  }

  /** The backfills, in the order in which they must begin. {@code template} gives their author. */
  public List<BackfillOrder> orders(Function<String, BackfillOrder> template) {
    List<BackfillOrder> orders = new ArrayList<>();
    long nowMs = state.clockMs();
    runs.forEach(
        (job, items) -> {
          List<Tick> ticks =
              items.stream()
                  .map(
                      item ->
                          item.window() == null ? new Tick(nowMs, nowMs, 0) : item.window().tick())
                  .toList();
          boolean keyed = !items.getFirst().key().isEmpty();
          orders.add(
              template
                  .apply(job)
                  .with(ticks, keyed ? items.stream().map(Item::key).toList() : List.of())
                  .repairing(scope.excluded().isEmpty()));
        });
    return orders;
  }

  static boolean isOfRemovedKey(RegisteredJob job, Hold failure) {
    return !failure.key().isEmpty() && !job.keys().isNone() && !job.keys().accepts(failure.key());
  }

  private void note(RegisteredJob job, String text) {
    notes.computeIfAbsent(job.name(), _ -> new LinkedHashSet<>()).add(text);
  }

  /** Unless {@code chosen}, the job only follows the changes of its inputs. */
  private void plan(RegisteredJob job, boolean chosen) {
    noteLimits(job);
    Candidates found = new Candidates(job);
    if (chosen) {
      found.addFailed();
      found.addOutdated();
      new OtherFailures(state, scope).note(job).ifPresent(text -> note(job, text));
    }
    found.addAffected();
    found.addMissing(chosen);
    List<Item> items = found.reduced();
    if (scope.excluded().contains(job.name())) {
      if (!items.isEmpty()) {
        note(
            job,
            "is left out, and still needs "
                + items.size()
                + (items.size() == 1 ? " run" : " runs"));
      }
      return;
    }
    for (String dataset : lineage.outputsOf(job.name())) {
      items.forEach(item -> changes.add(dataset, item));
    }
    List<Item> open = withoutBackfilled(job, items);
    open.removeIf(
        item ->
            item.reason() == Reason.MISSING
                && states.liveRun(job.name(), item.key(), item.window()).isPresent());
    if (open.size() > BackfillOrder.TICKS_MAX) {
      note(
          job,
          "needs "
              + open.size()
              + " runs, which is more than a backfill can have; repair it again afterwards");
    }
    if (!open.isEmpty()) {
      runs.put(job.name(), open.subList(0, Math.min(open.size(), BackfillOrder.TICKS_MAX)));
      noteRepetitions(job, open);
      new UnstartedKeys(state).note(job, open).ifPresent(text -> note(job, text));
      if (job.paused()) {
        note(job, "is paused; run: signalbox job resume " + job.name());
      }
    }
  }

  private void noteOtherKeys(RegisteredJob job) {
    List<String> inputs = lineage.inputsOf(job.name());
    long others =
        runs.getOrDefault(job.name(), List.of()).stream()
            .flatMap(item -> Stream.ofNullable(item.window()))
            .filter(window -> inputs.stream().noneMatch(name -> willWrite(name, "", window)))
            .count();
    if (others > 0) {
      note(
          job,
          "has no keys, so %d of its runs are not caused by this key, and may wait for others; choose a range with --from and --to"
              .formatted(others));
    }
  }

  /** A dataset's notes go to the first job that uses it. */
  private void noteLimits(RegisteredJob job) {
    var limits = new LimitNotes(state, scope.fromMs());
    limits.of(true, job.name()).forEach(text -> note(job, text));
    Stream.concat(lineage.inputsOf(job.name()).stream(), lineage.outputsOf(job.name()).stream())
        .filter(notedDatasets::add)
        .forEach(
            name ->
                limits
                    .of(false, name)
                    .forEach(text -> note(job, "uses dataset " + name + ", which " + text)));
  }

  /** A job with {@code after}, or with inputs only in its SQL, may not be safe to repeat. */
  private void noteRepetitions(RegisteredJob job, List<Item> items) {
    PartIndex index = state.datasets().parts();
    List<Part> repeated =
        items.stream()
            .flatMap(item -> index.runs(job.name(), item.key()).at(item.window()).stream())
            .filter(part -> part.run() > 0)
            .toList();
    if (!repeated.isEmpty() && jobs.mayBeUnsafe(job)) {
      String more = repeated.size() == 1 ? "" : " and " + (repeated.size() - 1) + " more";
      note(
          job,
          "repeats r%d%s; if it must not, leave the job out with --except %s"
              .formatted(repeated.getFirst().run(), more, job.name()));
    }
  }

  private List<Item> withoutBackfilled(RegisteredJob job, List<Item> items) {
    List<Item> open = new ArrayList<>(items);
    for (Backfill backfill : state.backfills().live()) {
      Set<String> awaited = backfill.job().equals(job.name()) ? backfill.awaited() : Set.of();
      boolean removed =
          open.removeIf(
              item ->
                  item.window() == null
                      ? (!awaited.isEmpty() && backfill.order().repairs())
                      : awaited.contains(Backfill.id(item.window().tick(), item.key())));
      if (removed && backfill.phase() == Backfill.Phase.PAUSED) {
        note(job, "has a paused backfill; run: signalbox backfill resume " + backfill.id());
      }
    }
    return open;
  }

  private boolean willWrite(String dataset, String key, DataWindow window) {
    return lineage.kindOf(dataset).catchesUp()
        ? changes.of(dataset, key).findAny().isPresent()
        : changes.near(dataset, key, window.range(1)).anyMatch(window::overlaps);
  }

  /** Collects the runs of one job. */
  private final class Candidates {
    private final RegisteredJob job;
    private final PartIndex index = state.datasets().parts();

    /** By key and by the window's dates or hours. */
    private final Map<String, Item> items = new TreeMap<>();

    private int unrun;

    Candidates(RegisteredJob job) {
      this.job = job;
    }

    private void add(String key, @Nullable DataWindow window, Reason reason) {
      items.putIfAbsent(
          key + " " + (window == null ? "" : window.range(window.unitMs())),
          new Item(key, window, reason));
    }

    private boolean inScope(String key, @Nullable DataWindow window) {
      return (scope.key().isEmpty() || key.isEmpty() || key.equals(scope.key()))
          && (key.isEmpty() ? job.keys().isNone() : job.keys().accepts(key))
          && (window == null || window.overlaps(scope.fromMs(), scope.toMs()));
    }

    void addFailed() {
      for (Hold hold : state.datasets().holds().failuresOf(job.name()).toList()) {
        state.checkpoint();
        String key = job.keys().isNone() ? "" : hold.key();
        if (isOfRemovedKey(job, hold) && (scope.key().isEmpty() || scope.key().equals(key))) {
          note(
              job,
              "has failed for the key %s, which it no longer has; run: signalbox dismiss r%d"
                  .formatted(Quoting.quote(key), hold.run()));
        }
        if (!inScope(key, hold.window()) || hold.isMerged()) {
          continue;
        }
        if (hold.work() != 0) {
          ownFailures.computeIfAbsent(job.name(), _ -> new TreeSet<>()).add(hold.run());
        } else if (states.needsRun(job, key, hold.window())) {
          add(key, hold.window(), Reason.FAILED);
        }
      }
    }

    void addOutdated() {
      for (Parts own : index.outdatedRuns(job.name()).toList()) {
        Stream.concat(Stream.ofNullable(own.whole()).filter(Part::outdated), own.log().outdated())
            .filter(part -> inScope(own.key(), part.window()))
            .forEach(part -> add(own.key(), part.window(), Reason.OUTDATED));
      }
    }

    void addAffected() {
      for (String input : lineage.inputsOf(job.name())) {
        boolean newestOnly = Versions.readsWhole(lineage, job.name(), input);
        for (Item change : changes.of(input, "").toList()) {
          state.checkpoint();
          DataWindow window = change.window();
          for (Parts own : Versions.runsFor(state, job.name(), change.key())) {
            Stream<Part> parts =
                newestOnly
                    ? own
                        .log()
                        .newest()
                        .filter(part -> Versions.affects(window, PartLog.windowOf(part)))
                        .stream()
                    : Stream.ofNullable(window).flatMap(own.log()::overlapping);
            Stream.concat(
                    parts, Stream.ofNullable(own.whole()).filter(_ -> own.log().chunks().isEmpty()))
                .forEach(part -> add(own.key(), part.window(), Reason.DOWNSTREAM));
          }
        }
      }
    }

    void addMissing(boolean chosen) {
      boolean hasWindows =
          job.schedule().isNone() ? TriggerWindows.applyTo(job.schedule()) : chosen;
      if (!hasWindows) {
        return;
      }
      var history = new JobHistory(state, job);
      BackfillRange due = due(history.startMs());
      if (due.fromMs() > due.toMs()) {
        return;
      }
      var search = new GapSearch(state, job, changes, times, due);
      for (String key : keys(search)) {
        state.checkpoint();
        boolean given = scope.fromMs() > 0 && chosen;
        long firstMs = given ? scope.fromMs() : history.startMs(key);
        if (inScope(key, null) && (job.schedule().isNone() || firstMs < Long.MAX_VALUE)) {
          history
              .forgottenBefore(key)
              .filter(first -> chosen && scope.fromMs() < first.tick().fromMs())
              .ifPresent(first -> noteForgotten(first, given));
          search
              .windows(key, firstMs)
              .filter(window -> given || !history.predates(key, window))
              .takeWhile(_ -> unrun <= UNRUN_MAX)
              .forEach(window -> examine(key, window, chosen && window.tick().toMs() > firstMs));
        }
      }
      if (unrun > UNRUN_MAX) {
        note(
            job,
            "has more than %d windows without a run, so not all were checked; choose a range with --from and --to"
                .formatted(UNRUN_MAX));
      }
    }

    private void noteForgotten(DataWindow first, boolean included) {
      note(
          job,
          "has so many gaps that its written windows are known only from %s on; %s"
              .formatted(
                  first.start(),
                  included
                      ? "this repair runs all earlier windows of the range, written or not"
                      : "before that, this repair repeats only failed runs"));
    }

    private void examine(String key, DataWindow window, boolean expected) {
      state.checkpoint();
      if (!states.hasRun(job, key, window)) {
        unrun++;
        addMissing(key, window, expected && inScope(key, window));
      }
    }

    private void addMissing(String key, DataWindow window, boolean expected) {
      DatasetCondition need = job.awaitedDatasets();
      Predicate<String> coming = name -> willWrite(name, key, window);
      List<String> absent =
          need.isNone()
              ? List.of()
              : need.missing(
                  name -> Completeness.has(state, name, key, window, 0) || coming.test(name));
      boolean triggered =
          job.schedule().isNone()
              && need.datasets().stream()
                  .anyMatch(name -> coming.test(name) && !lineage.kindOf(name).catchesUp());
      boolean waits =
          state.datasets().inbox(job.name(), key).overlapping(window).findAny().isPresent();
      if (absent.isEmpty()
          && (triggered
              || (expected
                  && (states.needsRun(job, key, window)
                      || need.datasets().stream().anyMatch(coming))))) {
        add(key, window, (triggered || waits) ? Reason.DOWNSTREAM : Reason.MISSING);
      }
      boolean noted = expected && (waits || !job.schedule().isNone()) && jobs.isRelated(job.name());
      for (String input : noted ? absent : List.<String>of()) {
        Gaps.Gap gap = new Gaps(state, key, window).of(input);
        if (gap.outlook() != Gaps.Outlook.EXPECTED) {
          note(job, "lacks dataset %s for %s; run: %s".formatted(input, window, gap.command()));
        }
      }
    }

    private Set<String> keys(GapSearch search) {
      if (job.keys().isNone() || !job.keys().values().isEmpty()) {
        return new TreeSet<>(job.keys().isNone() ? List.of("") : job.keys().values());
      }
      Set<String> keys = new TreeSet<>();
      for (String input : lineage.inputsOf(job.name())) {
        search.keys(input).forEach(keys::add);
        keys.addAll(changes.keys(input));
      }
      keys.remove("");
      return keys;
    }

    /** The scheduled times of the job's windows that have been due. */
    private BackfillRange due(long firstMs) {
      long fromMs =
          job.schedule().datasets().trigger().datasets().stream()
              .flatMap(name -> changes.of(name, "").filter(_ -> !lineage.kindOf(name).catchesUp()))
              .flatMap(item -> Stream.ofNullable(item.window()))
              .mapToLong(window -> window.tick().fromMs())
              .reduce(firstMs, Math::min);
      long nextMs =
          state
              .plan(job.name())
              .map(
                  plan ->
                      plan.ticks().isEmpty()
                          ? plan.knownMs() + 1
                          : plan.ticks().getFirst().timeMs())
              .orElse(Long.MAX_VALUE);
      return new BackfillRange(
          scope.fromMs() > 0 ? scope.fromMs() : fromMs, Math.min(state.clockMs(), nextMs - 1));
    }

    /** The runs in order. One run of a job that catches up does the work of earlier ones. */
    List<Item> reduced() {
      DatasetKind kind = lineage.kindOfJob(job.name());
      Set<String> followed = new TreeSet<>();
      for (Item item : items.values().stream().sorted(ORDER).toList()) {
        state.checkpoint();
        DataWindow window = item.window();
        Parts own = index.runs(job.name(), item.key());
        if (window != null && Versions.followsItself(state, job)) {
          // The key's earliest run is followed by all later ones.
          (followed.add(item.key()) ? own.log().all() : Stream.<Part>empty())
              .map(PartLog::windowOf)
              .filter(window::endsBefore)
              .forEach(later -> add(item.key(), later, Reason.DOWNSTREAM));
        } else if (window != null && kind == DatasetKind.SNAPSHOT) {
          lineage.outputsOf(job.name()).stream()
              .flatMap(dataset -> Completeness.coverages(state, dataset, item.key()).stream())
              .flatMap(coverage -> coverage.last().stream())
              .forEach(newest -> add(item.key(), newest, item.reason()));
        }
      }
      List<Item> sorted = items.values().stream().sorted(ORDER).toList();
      Map<String, Item> newest = new TreeMap<>();
      sorted.forEach(item -> newest.put(item.key(), item));
      return sorted.stream()
          .filter(
              item ->
                  !kind.catchesUp()
                      || item.equals(newest.get(item.key()))
                      || (kind == DatasetKind.CUMULATIVE
                          && item.reason().compareTo(Reason.OUTDATED) >= 0))
          .toList();
    }
  }
}
