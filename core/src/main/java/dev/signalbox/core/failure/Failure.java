package dev.signalbox.core.failure;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.retry.Work;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.schedule.DataWindow;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The latest failed run of a piece of work that no later run has done.
 *
 * @param firstRun the earliest of the failed runs that this one has superseded, or itself
 * @param series the group of its failure streak in the alerts
 */
public record Failure(
    String job, Work work, long firstRun, long endedMs, String series, Status status) {
  /** Ordinals are part of the disk format. */
  public enum Status {
    OPEN,
    /** It has left datasets unfinished, but their consumers no longer wait for it. */
    PASSED,
    /** A later run has done its work, but a dataset still has its unfinished write. */
    REDONE
  }

  /** Keeps only what {@code Repair.redoes} reads of a failed run. */
  public Failure {
    Work.Effects all = work.effects();
    var effects =
        new Work.Effects(
            Set.of(), all.advanced(), Map.of(), Set.of(), all.declined(), all.tookFile());
    work =
        new Work(
            work.id(), null, List.of(), work.state(), work.cause(), false, work.purpose(), effects);
  }

  public long run() {
    return work.id().value();
  }

  public Failure with(Status other) {
    return new Failure(job, work, firstRun, endedMs, series, other);
  }

  Failure ofJob(String name) {
    return new Failure(name, work, firstRun, endedMs, series, status);
  }

  public void write(ByteWriter out) {
    Work.Purpose purpose = work.purpose();
    out.string(job).varint(run()).u8(work.state().ordinal()).u8(work.cause().ordinal());
    out.u8(purpose.kind().ordinal()).zigzag(purpose.tickMs()).i64(purpose.bounds());
    DataWindow.write(purpose.window(), out);
    out.bool(purpose.implied()).i64(purpose.key()).i64(purpose.params()).i64(purpose.inputs());
    out.list(List.copyOf(work.effects().advanced()), (hash, to) -> to.i64(hash));
    out.bool(work.effects().declined()).bool(work.effects().tookFile());
    out.varint(firstRun).varint(endedMs).string(series).u8(status.ordinal());
  }

  public static Failure read(ByteReader in) {
    String job = in.word();
    long run = in.varint();
    if (run < 1) {
      throw new ByteReader.MalformedException("a failure of run " + run);
    }
    RunState state = in.oneOf(RunState.values());
    Cause cause = in.oneOf(Cause.values());
    var purpose =
        new Work.Purpose(
            in.oneOf(Work.Kind.values()),
            in.zigzag(),
            in.i64(),
            DataWindow.read(in).orElse(null),
            in.bool(),
            in.i64(),
            in.i64(),
            in.i64());
    var effects =
        new Work.Effects(
            Set.of(),
            new TreeSet<>(in.list(ByteReader::i64)),
            Map.of(),
            Set.of(),
            in.bool(),
            in.bool());
    var work = new Work(new RunId(run), null, List.of(), state, cause, false, purpose, effects);
    return new Failure(job, work, in.varint(), in.varint(), in.string(), in.oneOf(Status.values()));
  }
}
