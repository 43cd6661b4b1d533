package dev.signalbox.core.submission;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.codec.Deflated;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.run.FlowRules;
import dev.signalbox.core.run.RunCodec;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskState;
import org.jspecify.annotations.Nullable;

/** Client commands that submit or cancel a run, or mark a task as skipped or succeeded. */
public sealed interface RunCommand extends Command {
  record SubmitRun(Submission submission) implements RunCommand {
    private static final int TAG = 1;
    private static final int COMPRESSED = 59;

    /** A log entry's limit. The results that a retry of a long loop reuses can exceed it. */
    private static final int PLAIN_BYTES_MAX = 3 * 1024 * 1024;

    public SubmitRun {
      submission = submission.brief();
    }

    @Override
    public void write(ByteWriter out) {
      if (submission.origin().reuse() != null) {
        ByteWriter plain = new ByteWriter(1024);
        RunCodec.writeSubmission(submission, plain);
        if (plain.size() >= PLAIN_BYTES_MAX && plain.size() <= FlowRules.RUN_BYTES_MAX) {
          Deflated.write(plain, out.uses(Feature.LARGE_LISTS).u8(COMPRESSED));
          return;
        }
      }
      RunCodec.writeSubmission(submission, out.u8(TAG));
    }
  }

  /** Stops a run, at a client's request or because no client fetches it any more. */
  record CancelRun(RunId run, StopCause cause, String message) implements RunCommand {
    private static final int TAG = 2;

    public CancelRun {
      if (!cause.requested()) {
        throw new IllegalArgumentException("a cancellation has a cause");
      }
      message = Bounds.message(message);
    }

    @Override
    public void write(ByteWriter out) {
      out.u8(TAG).varint(run.value()).u8(cause.ordinal()).string(message);
    }
  }

  /** Ends a task that has not started, as skipped or as succeeded. */
  record MarkTask(RunId run, String task, TaskState state, String message) implements RunCommand {
    private static final int TAG = 20;

    public MarkTask {
      if (state != TaskState.SKIPPED && state != TaskState.SUCCEEDED) {
        throw new IllegalArgumentException("nobody can mark a task as " + state);
      }
      message = Bounds.message(message);
    }

    @Override
    public void write(ByteWriter out) {
      out.u8(TAG).varint(run.value()).string(task).u8(state.ordinal()).string(message);
    }
  }

  /** Decodes a run command. Returns null if the type tag belongs to another command. */
  static @Nullable Command read(int tag, ByteReader in) {
    return switch (tag) {
      case SubmitRun.TAG -> new SubmitRun(RunCodec.readSubmission(in));
      case SubmitRun.COMPRESSED ->
          new SubmitRun(RunCodec.readSubmission(Deflated.read(in, FlowRules.RUN_BYTES_MAX)));
      case CancelRun.TAG ->
          new CancelRun(new RunId(in.varint()), in.oneOf(StopCause.values()), in.string());
      case MarkTask.TAG ->
          new MarkTask(
              new RunId(in.varint()), in.string(), in.oneOf(TaskState.values()), in.string());
      default -> null;
    };
  }
}
