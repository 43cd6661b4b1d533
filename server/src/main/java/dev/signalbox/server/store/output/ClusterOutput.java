package dev.signalbox.server.store.output;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.signalbox.api.members.v1.KeepOutputRequest;
import dev.signalbox.api.members.v1.KeepOutputResponse;
import dev.signalbox.api.members.v1.MemberOutputsGrpc;
import dev.signalbox.api.members.v1.MembersGrpc;
import dev.signalbox.api.members.v1.ReadOutputRequest;
import dev.signalbox.api.members.v1.ReadOutputResponse;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.output.Frame;
import dev.signalbox.core.output.FrameCodec;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.cluster.MembersService;
import dev.signalbox.server.cluster.OtherServers;
import dev.signalbox.server.raft.log.Group;
import dev.signalbox.server.raft.log.Group.Member;
import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.server.raft.replica.RunHistory;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.store.output.OutputCopies.Output;
import dev.signalbox.server.store.output.OutputCopies.Piece;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The outputs of the whole cluster. An output is stored on the server that ran the attempt, or that
 * its worker is connected to. A second server gets a copy when the attempt ends. A read here
 * fetches what this server lacks.
 */
public final class ClusterOutput implements OutputSource {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterOutput.class);
  private static final long READ_MS_MAX = 5_000;

  /** The timeout for one part of a copy. A whole copy of several gigabytes takes longer. */
  private static final long KEEP_MS_MAX = 10_000;

  private static final long COPY_RETRY_MS = 500;

  private static final int INLINE_BYTES_MAX = 16 * 1024;
  private static final long KEEP_BYTES = 8 * 1024 * 1024;

  private final String self;
  private final Group group;
  private final Replica replica;
  private final OtherServers others;
  private final OutputStore own;
  private final OutputStore parts;
  private final OutputCopies copies;
  private final RecentRuns runs;
  private final LocalOutputs local;
  private final ClusterQueries queries;

  /**
   * @param own outputs of attempts that ran here, and whole copies of others
   * @param parts copies that are not whole
   */
  public ClusterOutput(
      Replica replica,
      OtherServers others,
      RunHistory history,
      OutputStore own,
      OutputStore parts) {
    this.self = others.self();
    this.group = others.group();
    this.replica = replica;
    this.others = others;
    this.own = own;
    this.parts = parts;
    this.runs = new RecentRuns(history::find);
    this.local =
        new LocalOutputs(
            own, parts, System::nanoTime, Thread.ofVirtual().name("output-index")::start);
    this.copies = new OutputCopies(own, parts, local);
    var here = new ClusterQueries.Here(own, local, this::store);
    this.queries = new ClusterQueries(others, replica.workers(), here);
  }

  /** Adds the handlers for the calls of other servers. */
  public void register(OperationTable table) {
    MembersService.add(table, MembersGrpc.getReadOutputMethod(), this::read);
    MembersService.add(table, MemberOutputsGrpc.getQueryOutputMethod(), queries::answer);
    MembersService.add(
        table,
        MembersGrpc.getKeepOutputMethod(),
        request -> KeepOutputResponse.newBuilder().setMore(!keep(request)).build());
  }

  @Override
  public List<Located> read(RunId run, int task, int attempt, long offset, int bytesMax) {
    return store(run, task, attempt, offset + bytesMax).read(run, task, attempt, offset, bytesMax);
  }

  @Override
  public Optional<Located> joinedRow(RunId run, int task, int attempt, long offset) {
    long end = offset + FrameCodec.ROW_BYTES_MAX + FrameCodec.FRAME_BYTES_MAX;
    return store(run, task, attempt, end).joinedRow(run, task, attempt, offset);
  }

  @Override
  public Optional<Frame.Head> head(RunId run, int task, int attempt, long offset) {
    return store(run, task, attempt, offset).head(run, task, attempt, offset);
  }

  @Override
  public OutputQueries queries() {
    return queries;
  }

  /** The output of an attempt of this server's own worker has grown. */
  void grown(AttemptKey key, long bytes) {
    if (bytes >= LocalOutputs.INDEXED_BYTES_MIN) {
      replica
          .live(key.run())
          .ifPresent(
              run -> local.grown(key.run(), run.spec().indexOf(key.task()), key.number(), bytes));
    }
  }

  private OutputStore store(RunId run, int task, int attempt, long until) {
    if (allIsHere() || own.size(run, task, attempt) >= 0) {
      return own;
    }
    Optional<Attempt> known =
        runs.find(run).map(found -> attempt(found, task, attempt).orElseThrow(() -> replayed(run)));
    if (known.isEmpty() || known.get().silent() || known.get().worker().value().equals(self)) {
      return own;
    }
    if (!known.get().state().terminal()
        && replica.workers().find(known.get().worker()).isPresent()) {
      // The worker streams the output to this server.
      return parts;
    }
    try {
      return fetch(new Output(run, task, attempt), known.get(), until);
    } catch (OutputGone e) {
      return own;
    }
  }

  /** During a replay, the state can have an earlier form of a run than the reader has seen. */
  private static ServiceException replayed(RunId run) {
    return new ServiceException(
        ErrorCode.OUTPUT_UNAVAILABLE, "this server is catching up with " + run + "; fetch again");
  }

  @Override
  public boolean recordsSilence(RunId run) {
    return replica.levels().of(run).has(Feature.SILENT_ATTEMPTS);
  }

  @Override
  public boolean isAway(RunId run, int task, int attempt) {
    return own.size(run, task, attempt) < 0
        && runs.find(run)
            .flatMap(found -> attempt(found, task, attempt))
            .filter(known -> !known.silent())
            .flatMap(known -> group.members().find(known.worker().value()))
            .filter(holder -> !holder.id().equals(self) && !reads(holder, run, task, attempt))
            .isPresent();
  }

  private boolean reads(Member holder, RunId run, int task, int attempt) {
    ReadOutputRequest first = request(new Output(run, task, attempt), 0, 1);
    try {
      return others.stub(holder, READ_MS_MAX).readOutput(first).isInitialized();
    } catch (StatusRuntimeException e) {
      return false;
    }
  }

  private OutputStore fetch(Output output, Attempt attempt, long until) {
    try {
      return copies.fetch(
          output, until, (offset, bytesMax) -> elsewhere(output, attempt, offset, bytesMax));
    } catch (IOException e) {
      // Usually the disk is full. Clients move to another server after this code.
      throw new ServiceException(
          ErrorCode.OUTPUT_UNAVAILABLE,
          "this server cannot store a copy of the output of %s (%s); ask another server, or free disk space"
              .formatted(output.run(), e.getMessage()));
    }
  }

  /**
   * Makes sure that all outputs of a run's attempts that have ended are here.
   *
   * @throws ServiceException if one is on a server that does not answer
   */
  public void fetchEnded(Run run) {
    for (int task = 0; task < run.tasks().size(); task++) {
      for (Attempt attempt : run.task(task).attempts()) {
        boolean has = attempt.state().terminal() && !attempt.silent();
        boolean lost = attempt.state() == AttemptState.LOST;
        if (has && !lost && own.size(run.id(), task, attempt.number()) < 0) {
          fetchWhole(new Output(run.id(), task, attempt.number()), attempt);
        }
      }
    }
  }

  private void fetchWhole(Output output, Attempt attempt) {
    try {
      fetch(output, attempt, Long.MAX_VALUE);
    } catch (OutputGone e) {
      LOG.warn("event=output-lost run={} task={}", output.run(), output.task());
    }
  }

  /** All servers have responded, and none has the output. */
  private static final class OutputGone extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private OutputGone() {
      super("no server has it", null, false, false);
    }
  }

  private boolean allIsHere() {
    return others.isEmpty() && parts.isEmpty();
  }

  private static ReadOutputRequest request(Output output, long offset, int bytesMax) {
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
      // More may come when the server is back, but readers do not wait for a lost attempt.
      return new Piece(new byte[0], false);
    }
    if (replies.failures().isEmpty()) {
      throw new OutputGone();
    }
    throw away(output.run(), holder);
  }

  static ServiceException away(RunId run, String holder) {
    return new ServiceException(
        ErrorCode.OUTPUT_UNAVAILABLE,
        "the output of %s is on a server that is not responding (worker %s); fetch again when it is back"
            .formatted(run, holder));
  }

  /**
   * Wakes the readers of runs that have attempts on other servers, because their output grows
   * without notice. Called a few times a second.
   *
   * @return whether there may be such readers
   */
  public boolean lookAgain() {
    var awaited = replica.wakeups().awaited();
    if (awaited.isEmpty() || others.isEmpty()) {
      return false;
    }
    for (RunId run : awaited) {
      boolean elsewhere =
          replica.live(run).stream()
              .flatMap(found -> found.tasks().stream())
              .flatMap(task -> task.live().stream())
              .anyMatch(attempt -> !attempt.worker().value().equals(self));
      if (elsewhere) {
        replica.wakeups().wake(run);
      }
    }
    return true;
  }

  /** Deletes this server's outputs of the runs. See {@link OutputStore#delete}. */
  public void delete(long[] runs, long oldestLive) throws IOException {
    this.runs.clear();
    own.delete(runs, oldestLive);
    parts.delete(runs, oldestLive);
  }

  private ReadOutputResponse read(ReadOutputRequest request) throws IOException {
    RunId run = new RunId(request.getRun());
    // The run is read first, so the output of an attempt that has ended is complete.
    Optional<Attempt> known =
        runs.find(run).flatMap(found -> attempt(found, request.getTask(), request.getAttempt()));
    boolean ranHere = known.filter(a -> a.worker().value().equals(self)).isPresent();
    long size = own.size(run, request.getTask(), request.getAttempt());
    if (!ranHere && size < 0) {
      return part(request);
    }
    // An attempt that the replay has not reached yet may still have more output.
    boolean ended = known.filter(a -> !ranHere || a.state().terminal()).isPresent();
    byte[] data =
        own.bytes(
            run,
            request.getTask(),
            request.getAttempt(),
            request.getOffset(),
            request.getBytesMax());
    return ReadOutputResponse.newBuilder()
        .setFound(true)
        .setData(UnsafeByteOperations.unsafeWrap(data))
        .setWhole(ended && request.getOffset() + data.length >= Math.max(0, size))
        .build();
  }

  private static Optional<Attempt> attempt(Run run, int task, int number) {
    return task < run.tasks().size() && number <= run.task(task).attempts().size()
        ? Optional.of(run.task(task).attempts().get(number - 1))
        : Optional.empty();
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

  /**
   * Copies the next part of a complete output, before the attempt's end is reported.
   *
   * @return whether the copy is complete
   */
  private boolean keep(KeepOutputRequest request) throws IOException {
    Output output =
        new Output(new RunId(request.getRun()), request.getTask(), request.getAttempt());
    long here = parts.size(output.run(), output.task(), output.attempt());
    OutputStore store =
        copies.fetch(
            output,
            Math.max(0, here) + KEEP_BYTES,
            (offset, bytesMax) -> {
              if (request.getData().size() == request.getSize() && offset <= request.getSize()) {
                return new Piece(request.getData().substring((int) offset).toByteArray(), true);
              }
              byte[] data =
                  others
                      .channels()
                      .member(request.getAddress(), READ_MS_MAX)
                      .readOutput(request(output, offset, bytesMax))
                      .getData()
                      .toByteArray();
              if (data.length == 0 && offset < request.getSize()) {
                throw new IOException(
                    "an output of " + request.getSize() + " bytes ends at " + offset);
              }
              return new Piece(data, offset + data.length >= request.getSize());
            });
    return store == own;
  }

  /**
   * Stores a piece of output from a worker that is connected here. The last piece is acknowledged
   * only when a second server has a copy.
   *
   * @return the stored size; empty if the attempt is no longer live
   */
  public OptionalLong take(AttemptKey key, long offset, byte[] data, boolean last)
      throws IOException {
    Optional<Run> run = runOfLive(key);
    if (run.isEmpty()) {
      return OptionalLong.empty();
    }
    int task = run.get().spec().indexOf(key.task());
    long size = copies.append(new Output(key.run(), task, key.number()), offset, data, last);
    replica.wakeups().wake(key.run());
    if (last && size == offset + data.length && !tryToCopy(key, size)) {
      // The worker sends the last piece again.
      throw new IOException("no other server could store a copy of the output");
    }
    return OptionalLong.of(size);
  }

  /** The attempt's run, unless the attempt has ended or was replaced. */
  private Optional<Run> runOfLive(AttemptKey key) {
    return replica
        .live(key.run())
        .filter(
            found ->
                found.task(found.spec().indexOf(key.task())).live().stream()
                    .anyMatch(attempt -> attempt.fence() == key.fence()));
  }

  /**
   * Waits until another server has a copy of a complete output, or the attempt is lost. After this
   * the loss of one machine loses nothing of it.
   */
  public void copyElsewhere(AttemptKey key, long size) throws InterruptedException {
    for (boolean first = true; !tryToCopy(key, size); first = false) {
      if (first) {
        LOG.warn("event=output-not-copied attempt={} action=wait", key);
      }
      Thread.sleep(COPY_RETRY_MS);
    }
  }

  /** Empty if it cannot be read. The other server then asks for it, and gets the error. */
  private ByteString inline(AttemptKey key, int task) {
    try {
      return UnsafeByteOperations.unsafeWrap(
          own.bytes(key.run(), task, key.number(), 0, INLINE_BYTES_MAX));
    } catch (IOException e) {
      return ByteString.EMPTY;
    }
  }

  /** Returns false if a copy is needed, and no other server took it. */
  private boolean tryToCopy(AttemptKey key, long size) {
    Optional<Run> run = replica.live(key.run());
    Optional<Member> me = group.members().find(self);
    if (run.isEmpty() || me.isEmpty()) {
      return true;
    }
    int task = run.get().spec().indexOf(key.task());
    KeepOutputRequest request =
        KeepOutputRequest.newBuilder()
            .setRun(key.run().value())
            .setTask(task)
            .setAttempt(key.number())
            .setAddress(me.get().address())
            .setSize(size)
            .setData(size <= INLINE_BYTES_MAX ? inline(key, task) : ByteString.EMPTY)
            .build();
    var replies =
        others.ask(
            server -> {
              while (others.stub(server, KEEP_MS_MAX).keepOutput(request).getMore()) {}
              return Optional.of(server);
            });
    // A single voter does not depend on its follower, for the log or for output.
    return replies.result().isPresent()
        || group.members().voters().size() < 2
        || runOfLive(key).isEmpty();
  }
}
