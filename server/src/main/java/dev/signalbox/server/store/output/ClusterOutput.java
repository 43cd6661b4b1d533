package dev.signalbox.server.store.output;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.signalbox.api.members.v1.KeepOutputRequest;
import dev.signalbox.api.members.v1.KeepOutputResponse;
import dev.signalbox.api.members.v1.MemberOutputsGrpc;
import dev.signalbox.api.members.v1.MembersGrpc;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.server.cluster.MembersService;
import dev.signalbox.server.cluster.OtherServers;
import dev.signalbox.server.platform.disk.ReadableFile;
import dev.signalbox.server.raft.log.Group;
import dev.signalbox.server.raft.log.Group.Member;
import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.store.output.OutputCopies.Output;
import dev.signalbox.server.store.output.OutputCopies.Piece;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The outputs of the whole cluster. An output is stored on the server that ran the attempt, or that
 * its worker is connected to. A second server gets a copy when the attempt ends. A read here
 * fetches what this server lacks. With an archive, each server later moves its copy to the bucket.
 */
public final class ClusterOutput implements OutputSource {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterOutput.class);

  /** The timeout for one part of a copy. A whole copy of several gigabytes takes longer. */
  private static final long KEEP_MS_MAX = 10_000;

  private static final long COPY_RETRY_MS = 500;

  private static final int INLINE_BYTES_MAX = 16 * 1024;
  private static final long KEEP_BYTES = 8 * 1024 * 1024;

  private final String self;
  private final Group group;
  private final Replica replica;
  private final OtherServers others;

  /** Outputs of attempts that ran here, and complete copies of others. */
  private final OutputStore own;

  private final OutputStore partialCopies;
  private final OutputCopies copies;
  private final KnownAttempts attempts;
  private final LocalOutputs local;
  private final OutputFinder finder;
  private final FrameReader reader;

  public ClusterOutput(
      Replica replica, KnownAttempts attempts, OutputStore own, OutputStore partialCopies) {
    this.others = attempts.others();
    this.self = others.self();
    this.group = others.group();
    this.replica = replica;

    this.own = own;
    this.partialCopies = partialCopies;
    this.attempts = attempts;
    this.local =
        new LocalOutputs(
            own, partialCopies, System::nanoTime, Thread.ofVirtual().name("output-index")::start);
    this.copies = new OutputCopies(own, partialCopies, local);
    this.finder = new OutputFinder(replica, attempts, local, copies);
    this.reader = new FrameReader(finder::open);
  }

  /** Adds the handlers for the calls of other servers. */
  public void register(OperationTable table) {
    MembersService.add(table, MembersGrpc.getReadOutputMethod(), finder::answer);
    MembersService.add(table, MemberOutputsGrpc.getQueryOutputMethod(), finder.queries()::answer);
    MembersService.add(
        table,
        MembersGrpc.getKeepOutputMethod(),
        request -> KeepOutputResponse.newBuilder().setMore(!keep(request)).build());
  }

  @Override
  public List<Located> read(RunId run, int task, int attempt, long offset, int bytesMax) {
    Optional<List<Located>> frames = reader.read(new Output(run, task, attempt), offset, bytesMax);
    // The output no longer exists. Throw only if the reader has already read part of it. At offset
    // 0 the caller sends an "output lost" notice instead, and then continues at offset 1.
    if (frames.isEmpty() && offset > 1 && attempts.archive().isUsed()) {
      throw new ServiceException(
          ErrorCode.OUTPUT_LOST,
          "the rest of the output of " + run + " is lost; neither a server nor the bucket has it");
    }
    return frames.orElse(List.of());
  }

  @Override
  public Optional<Located> joinedRow(RunId run, int task, int attempt, long offset) {
    return reader.joinedRow(new Output(run, task, attempt), offset);
  }

  @Override
  public Optional<Frame.Head> head(RunId run, int task, int attempt, long offset) {
    return reader.head(new Output(run, task, attempt), offset);
  }

  @Override
  public OutputQueries queries() {
    return finder.queries();
  }

  public OutputMover mover(Function<RunId, Optional<Run>> finished) {
    return new OutputMover(copies, finished);
  }

  void grown(AttemptKey key, long bytes) {
    if (bytes >= LocalOutputs.INDEXED_BYTES_MIN) {
      replica
          .live(key.run())
          .ifPresent(
              run -> local.grown(key.run(), run.spec().indexOf(key.task()), key.number(), bytes));
    }
  }

  @Override
  public boolean recordsSilence(RunId run) {
    return replica.levels().of(run).has(Feature.SILENT_ATTEMPTS);
  }

  @Override
  public boolean isAway(RunId run, int task, int attempt) {
    return finder.isAway(new Output(run, task, attempt));
  }

  @Override
  public Optional<String> lostWithServer(RunId run, int task, int attempt) {
    return own.size(run, task, attempt) >= 0
        ? Optional.empty()
        : attempts.lostWithServer(new Output(run, task, attempt));
  }

  /**
   * Copies an ended attempt's output, and returns its size: 0 if it is lost. A lost attempt's may
   * be incomplete. Throws if its server or bucket does not respond.
   */
  public long copyEnded(Run run, int task, Attempt attempt, OutputStream to) throws IOException {
    Output output = new Output(run.id(), task, attempt.number());
    Optional<ReadableFile> found = own.open(output);
    if (found.isEmpty() && !attempt.silent()) {
      found = finder.queries().open(output, attempt);
    }
    try (ReadableFile file = found.orElseGet(ReadableFile::empty)) {
      return file.copyTo(to);
    }
  }

  /** Copies the outputs of ended attempts here. Throws if their server does not answer. */
  public void fetchEnded(Run run) {
    for (int task = 0; task < run.tasks().size(); task++) {
      for (Attempt attempt : run.task(task).attempts()) {
        boolean has = attempt.state().terminal() && !attempt.silent();
        boolean lost = attempt.state() == AttemptState.LOST;
        if (has && !lost && own.size(run.id(), task, attempt.number()) < 0) {
          finder.copy(new Output(run.id(), task, attempt.number()), attempt, Long.MAX_VALUE);
        }
      }
    }
  }

  /**
   * Wakes the readers of attempts on other servers, which do not announce new output. Called a few
   * times a second. Returns whether there may be such readers.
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

  /** The runs of which this server has an output that was last written before the time. */
  public long[] runsWrittenBefore(long timeMs) throws IOException {
    return Stream.concat(own.directories().stream(), partialCopies.directories().stream())
        .flatMap(directory -> OutputStore.writtenBefore(directory, timeMs).stream())
        .mapToLong(output -> output.run().value())
        .distinct()
        .toArray();
  }

  /** Deletes this server's outputs of the runs. See {@link OutputStore#delete}. */
  public void delete(long[] runs, long oldestLive) throws IOException {
    attempts.runs().clear();
    own.delete(runs, oldestLive);
    partialCopies.delete(runs, oldestLive);
  }

  /**
   * Fetches the next part of a second copy, which another server requests before it reports the
   * attempt's end. Returns whether the copy is complete.
   */
  private boolean keep(KeepOutputRequest request) throws IOException {
    Output output =
        new Output(new RunId(request.getRun()), request.getTask(), request.getAttempt());
    long here = partialCopies.size(output.run(), output.task(), output.attempt());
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
                      .member(request.getAddress(), OutputFinder.READ_MS_MAX)
                      .readOutput(OutputFinder.request(output, offset, bytesMax))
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
      // The error makes the worker resend its last chunk.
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

  /** Waits for a second copy, which survives the loss of a machine, or for the attempt's end. */
  public void copyElsewhere(AttemptKey key, long size) throws InterruptedException {
    for (boolean first = true; !tryToCopy(key, size); first = false) {
      if (first) {
        LOG.warn("event=output-not-copied attempt={} action=wait", key);
      }
      Thread.sleep(COPY_RETRY_MS);
    }
  }

  /** Empty on failure: the other server then requests the output, and gets the error. */
  private ByteString inline(AttemptKey key, int task) {
    try {
      return UnsafeByteOperations.unsafeWrap(
          own.bytes(key.run(), task, key.number(), 0, INLINE_BYTES_MAX));
    } catch (IOException e) {
      return ByteString.EMPTY;
    }
  }

  /** Returns false if a copy is needed and no other server stored one. */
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
    // With a single voter, no second copy is required, as for the Raft log.
    return replies.result().isPresent()
        || group.members().voters().size() < 2
        || runOfLive(key).isEmpty();
  }
}
