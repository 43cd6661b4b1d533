package dev.signalbox.server.store.output;

import com.google.protobuf.UnsafeByteOperations;
import dev.signalbox.api.members.v1.ReadOutputRequest;
import dev.signalbox.api.members.v1.ReadOutputResponse;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.cluster.OtherServers;
import dev.signalbox.server.platform.disk.ReadableFile;
import dev.signalbox.server.raft.log.Group.Member;
import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.store.output.OutputCopies.Output;
import dev.signalbox.server.store.output.OutputCopies.Piece;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Locates an output for sequential reading: locally, on another server, or in the bucket. */
final class OutputFinder {
  static final long READ_MS_MAX = 5_000;
  private static final Logger LOG = LoggerFactory.getLogger(OutputFinder.class);

  private final String self;
  private final OtherServers others;
  private final Replica replica;
  private final KnownAttempts attempts;
  private final OutputStore own;
  private final OutputStore parts;
  private final LocalOutputs local;
  private final OutputCopies copies;
  private final ClusterQueries queries;

  OutputFinder(Replica replica, KnownAttempts attempts, LocalOutputs local, OutputCopies copies) {

    this.others = attempts.others();
    this.self = others.self();
    this.replica = replica;
    this.attempts = attempts;
    this.own = copies.own();
    this.parts = copies.parts();
    this.local = local;
    this.copies = copies;
    ClusterQueries.Copier copier =
        (output, until) -> attempts.find(output).ifPresent(attempt -> copy(output, attempt, until));
    this.queries =
        new ClusterQueries(
            attempts, replica.workers(), new ClusterQueries.Here(own, local, copier));
  }

  ClusterQueries queries() {
    return queries;
  }

  /** No server that has responded has the output. */
  private static final class NotOnServers extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final boolean allResponded;

    private NotOnServers(boolean allResponded) {
      super("no server has it", null, false, false);
      this.allResponded = allResponded;
    }
  }

  /** Returns an open file, not a path, because it may be moved or deleted at any time. */
  Optional<ReadableFile> open(Output output, long until) throws IOException {
    Optional<ReadableFile> here = own.open(output);
    if (here.isPresent() || (others.isEmpty() && parts.isEmpty() && !attempts.archive().isUsed())) {
      return here;
    }
    Optional<Run> run = attempts.runs().find(output.run());
    if (run.isEmpty() && replica.history().isComplete()) {
      return Optional.empty();
    }
    Attempt attempt = run.flatMap(output::in).orElseThrow(() -> replayed(output.run()));
    if (attempt.silent()
        || (attempt.worker().value().equals(self) && !attempts.mayHaveMoved(attempt))) {
      return Optional.empty();
    }
    if (!attempt.state().terminal() && replica.workers().find(attempt.worker()).isPresent()) {
      // The running attempt's worker is connected to this server, so the local file is current.
      return Optional.of(local.open(output));
    }
    Optional<ArchivedOutput> recent = attempts.recentlyArchived(output);
    return recent.isPresent()
        ? recent.map(ArchivedOutput::frames)
        : openElsewhere(output, attempt, until);
  }

  private Optional<ReadableFile> openElsewhere(Output output, Attempt attempt, long until)
      throws IOException {
    try {
      return copies.open(
          output, until, (offset, bytesMax) -> elsewhere(output, attempt, offset, bytesMax));
    } catch (NotOnServers e) {
      Optional<ArchivedOutput> archived = attempts.archived(output);
      if (archived.isEmpty() && !e.allResponded) {
        throw KnownAttempts.away(output.run(), attempt.worker().value());
      }
      return archived.map(ArchivedOutput::frames);
    } catch (IOException e) {
      // The local copy failed, usually on a full disk, so read remotely instead.
      LOG.debug("event=output-not-stored run={} reason=\"{}\"", output.run(), e.toString());
      return queries.open(output, attempt);
    }
  }

  /** Copies an output from another server, if one has it. */
  void copy(Output output, Attempt attempt, long until) {
    try {
      copies.fetch(
          output, until, (offset, bytesMax) -> elsewhere(output, attempt, offset, bytesMax));
    } catch (NotOnServers e) {
      if (!e.allResponded) {
        throw KnownAttempts.away(output.run(), attempt.worker().value());
      }
      if (!attempts.mayHaveMoved(attempt)) {
        LOG.warn("event=output-lost run={} task={}", output.run(), output.task());
      }
    } catch (IOException e) {
      throw new ServiceException(
          ErrorCode.OUTPUT_UNAVAILABLE,
          "this server cannot store a copy of the output of %s (%s); ask another server, or free disk space"
              .formatted(output.run(), e.getMessage()));
    }
  }

  /** The error for a server that is replaying its log, and is behind what the client has seen. */
  private static ServiceException replayed(RunId run) {
    return new ServiceException(
        ErrorCode.OUTPUT_UNAVAILABLE, "this server is catching up with " + run + "; fetch again");
  }

  /** False for output that may be archived: reading that either reaches the end or fails. */
  boolean isAway(Output output) {
    return own.size(output.run(), output.task(), output.attempt()) < 0
        && attempts
            .find(output)
            .filter(known -> !known.silent() && !attempts.mayHaveMoved(known))
            .flatMap(known -> others.group().members().find(known.worker().value()))
            .filter(holder -> !holder.id().equals(self) && !responds(holder, output))
            .isPresent();
  }

  private boolean responds(Member holder, Output output) {
    try {
      return others.stub(holder, READ_MS_MAX).readOutput(request(output, 0, 1)).isInitialized();
    } catch (StatusRuntimeException e) {
      return false;
    }
  }

  static ReadOutputRequest request(Output output, long offset, int bytesMax) {
    return ReadOutputRequest.newBuilder()
        .setRun(output.run().value())
        .setTask(output.task())
        .setAttempt(output.attempt())
        .setOffset(offset)
        .setBytesMax(bytesMax)
        .build();
  }

  /**
   * Reads from the server that ran the attempt, or from any that has more. After the attempt has
   * ended, one server has the whole output, and others may have its beginning.
   */
  private Piece elsewhere(Output output, Attempt attempt, long offset, int bytesMax) {
    ReadOutputRequest request = request(output, offset, bytesMax);
    String holder = attempt.worker().value();
    var replies =
        others.ask(
            others.preferring(holder),
            server ->
                Optional.of(others.stub(server, READ_MS_MAX).readOutput(request))
                    .filter(ReadOutputResponse::getFound)
                    .filter(
                        read ->
                            !read.getData().isEmpty()
                                || read.getWhole()
                                || server.id().equals(holder))
                    .map(read -> new Piece(read.getData().toByteArray(), read.getWhole())));
    if (replies.result().isPresent()) {
      return replies.result().get();
    }
    if (!attempt.state().terminal() || attempt.state() == AttemptState.LOST) {
      // More may appear when the attempt's server is back, but readers should not wait for it.
      return new Piece(new byte[0], false);
    }
    throw new NotOnServers(replies.failures().isEmpty());
  }

  /** Serves another server from this one's files. */
  ReadOutputResponse answer(ReadOutputRequest request) throws IOException {
    Output output =
        new Output(new RunId(request.getRun()), request.getTask(), request.getAttempt());
    // Look up the attempt before reading: if it has ended, the file is known to be complete.
    Optional<Attempt> known = attempts.find(output);
    boolean ranHere = known.filter(a -> a.worker().value().equals(self)).isPresent();
    Optional<ReadableFile> here = own.open(output);
    if (here.isEmpty() && (!ranHere || known.filter(attempts::mayHaveMoved).isPresent())) {
      return part(request);
    }
    // An attempt that this server does not know yet may still be running.
    boolean ended = known.filter(a -> !ranHere || a.state().terminal()).isPresent();
    try (ReadableFile file = here.orElseGet(ReadableFile::empty)) {
      byte[] data = file.readAtMost(request.getOffset(), request.getBytesMax());
      return ReadOutputResponse.newBuilder()
          .setFound(true)
          .setData(UnsafeByteOperations.unsafeWrap(data))
          .setWhole(ended && request.getOffset() + data.length >= file.size())
          .build();
    }
  }

  private ReadOutputResponse part(ReadOutputRequest request) throws IOException {
    RunId run = new RunId(request.getRun());
    byte[] data =
        parts.bytes(
            run,
            request.getTask(),
            request.getAttempt(),
            request.getOffset(),
            request.getBytesMax());
    return ReadOutputResponse.newBuilder()
        .setFound(data.length > 0)
        .setData(UnsafeByteOperations.unsafeWrap(data))
        .build();
  }
}
