package dev.signalbox.server.store.history;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Polls;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunCodec;
import dev.signalbox.core.run.RunState;
import dev.signalbox.server.raft.search.RunRow;
import dev.signalbox.server.raft.search.RunTraits;

/**
 * Encodes the filterable fields that a segment has no column for, as {@link FinishedRun#summary}.
 * Earlier releases leave the summary empty and never read it.
 */
final class RunSummaries {
  private RunSummaries() {}

  static byte[] encode(Run run) {
    return new ByteWriter(24)
        .u8(Polls.listedCause(run).ordinal())
        .varint(run.submission().origin().backfill())
        .string(run.submission().origin().startedBy())
        .varint(run.startedMs())
        .toByteArray();
  }

  /** Needs the run's body if its summary is empty. */
  static RunRow row(FinishedRun run) {
    byte[] summary = run.summary().length > 0 ? run.summary() : encode(RunCodec.decode(run.body()));
    ByteReader in = new ByteReader(summary);
    RunTraits traits =
        new RunTraits(
            FullName.namespace(run.name()),
            run.queue(),
            RunState.values()[run.state()],
            in.oneOf(Cause.values()),
            in.varint(),
            in.string());
    return new RunRow(
        run.id(), run.name(), traits, run.createdMs(), in.varint(), run.endedMs(), false);
  }
}
