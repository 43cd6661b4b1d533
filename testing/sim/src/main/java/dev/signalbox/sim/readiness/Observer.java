package dev.signalbox.sim.readiness;

import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.sim.system.Machine;
import dev.signalbox.sim.world.Violation;
import dev.signalbox.sim.world.World;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Performs the reads and writes of all runs in the {@link DataModel}, and checks them there. */
final class Observer {
  /** A run started by a dataset update: its time window, and the writes that it read. */
  private record Start(Span span, List<DataModel.Write> read) {}

  final DataModel model = new DataModel();
  private final Machine machine;
  private final Map<String, GraphNode> jobs;
  private final World world;
  private final Map<RunId, Map<DataModel.Source, Long>> versions = new TreeMap<>();
  private final Map<String, List<Start>> starts = new TreeMap<>();

  Observer(Machine machine, Map<String, GraphNode> jobs, World world) {
    this.machine = machine;
    this.jobs = jobs;
    this.world = world;
  }

  void happened(RunEvent event) {
    Run run = machine.run(event.run());
    GraphNode job = jobs.get(run.spec().name());
    if (job == null) {
      return;
    }
    switch (event) {
      case RunEvent.RunSubmitted _ -> submitted(run, job);
      case RunEvent.AttemptAssigned assigned
          when job.outputs().contains(run.taskSpec(assigned.task()).name()) ->
          write(run, job, assigned.task(), false);
      case RunEvent.AttemptEnded end when end.outcome().state() == AttemptState.SUCCEEDED -> {
        if (job.outputs().contains(run.taskSpec(end.task()).name())) {
          write(run, job, end.task(), true);
        } else if (job.kind() == GraphNode.Kind.WAITING) {
          world.note("wait-for");
          model.checkRead(
              run.id() + " of " + job.name(), job.inputs(), Span.of(run.submission().params()));
        }
      }
      default -> {}
    }
  }

  private void submitted(Run run, GraphNode job) {
    Map<String, String> params = run.submission().params();
    Span span = Span.of(params);
    world.trace("submitted", run.id(), job.name(), run.submission().cause().name(), span);
    RunId retried = run.submission().origin().retried();
    if (job.kind() == GraphNode.Kind.PRODUCER) {
      versions.put(
          run.id(),
          retried != null
              ? Objects.requireNonNull(versions.get(retried))
              : Map.of(sourceOf(run), run.id().value()));
      return;
    }
    List<DataModel.Write> read = model.read(job.inputs(), span);
    Map<DataModel.Source, Long> found = new LinkedHashMap<>();
    read.stream()
        .filter(write -> span.takes(write.span()))
        .forEach(write -> found.putAll(write.versions()));
    versions.put(run.id(), found);
    if (retried == null && job.kind() != GraphNode.Kind.WAITING) {
      world.note(
          job.kind()
              + " by "
              + run.submission().cause()
              + (job.upstream().isEmpty() ? "" : " after a job"));
      model.checkRead(run.id() + " of " + job.name(), job.inputs(), span);
    }
    if (run.submission().cause() == Cause.DATASET) {
      List<Start> earlier = starts.computeIfAbsent(job.name(), _ -> new ArrayList<>());
      earlier.forEach(other -> compare(run, new Start(span, read), other));
      earlier.add(new Start(span, read));
    }
  }

  @SuppressWarnings("ReferenceEquality") // Equal writes must be distinguished by identity.
  private void compare(Run run, Start now, Start earlier) {
    Span span = now.span();
    Span other = earlier.span();
    if (span.key().equals(other.key())) {
      world.note("correction");
      if (now.read().stream()
          .allMatch(write -> earlier.read().stream().anyMatch(old -> old == write))) {
        throw new Violation("twice", run.id() + " repeats " + span + " without new data");
      }
    }
    boolean follows = span.isDays() && other.isDays() && span.fromDay() == other.toDay();
    boolean precedes = span.isDays() && other.isDays() && span.toDay() == other.fromDay();
    if ((follows && span.fromHour() != other.toHour())
        || (precedes && span.toHour() != other.fromHour())) {
      throw new Violation("contiguous", run.id() + " has " + span + " beside " + other);
    }
  }

  private void write(Run run, GraphNode job, int task, boolean complete) {
    var write =
        new DataModel.Write(
            run.taskSpec(task).name(),
            Span.of(run.submission().params()),
            Objects.requireNonNull(versions.get(run.id())),
            complete,
            RunMetadata.triggers(run));
    model.write(write, job.kind() == GraphNode.Kind.PRODUCER ? sourceOf(run) : null);
  }

  private static DataModel.Source sourceOf(Run run) {
    return new DataModel.Source(
        run.spec().name(), Objects.requireNonNull(run.submission().params().get("tick")));
  }

  /**
   * Checks, once all runs have ended and failures are retried, that a run has read each write,
   * unless another input lacks data for that period.
   */
  @SuppressWarnings("ReferenceEquality") // Equal writes must be distinguished by identity.
  void checkAllRead(GraphNode job) {
    List<Start> runs = starts.getOrDefault(job.name(), List.of());
    for (DataModel.Write write :
        job.inputs().stream().flatMap(input -> model.current(input).stream()).toList()) {
      if (write.triggers()
          && runs.stream().noneMatch(run -> run.read().stream().anyMatch(each -> each == write))
          && job.inputs().stream()
              .allMatch(input -> model.covers(input, widest(job, write.span())))) {
        throw new Violation("stuck", job.name() + " has not run for " + write);
      }
    }
  }

  /** Returns a span that covers every window in which the job could process {@code span}. */
  private Span widest(GraphNode job, Span span) {
    boolean alike =
        job.inputs().stream()
            .flatMap(input -> model.current(input).stream())
            .allMatch(
                write ->
                    write.span().days().count() == span.days().count() && write.span().isDays());
    return alike || job.inputs().size() == 1 ? span : span.widened(7);
  }
}
