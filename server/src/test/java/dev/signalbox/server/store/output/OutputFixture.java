package dev.signalbox.server.store.output;

import dev.signalbox.api.members.v1.QueryOutputRequest;
import dev.signalbox.api.members.v1.QueryOutputResponse;
import dev.signalbox.api.v1.ListResultsRequest;
import dev.signalbox.api.v1.ListResultsResponse;
import dev.signalbox.api.v1.LogWindow;
import dev.signalbox.api.v1.ReadLogRequest;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.run.RunId;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.rows.output.StreamKind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/**
 * One attempt's output in a directory. Every search deadline expires at once, so a search takes
 * many calls.
 */
public final class OutputFixture implements OutputQueries {
  static final RunId RUN = new RunId(7);

  final OutputStore store;
  final LocalOutputs outputs;
  final List<Frame> frames = new ArrayList<>();
  private final Queue<Runnable> background = new ArrayDeque<>();
  private long nowNs;
  private long rangeBytes;

  public OutputFixture(Path dir) {
    store = new OutputStore(dir.resolve("own"));
    outputs =
        new LocalOutputs(
            store,
            new OutputStore(dir.resolve("parts")),
            () -> nowNs += 60_000_000,
            background::add);
  }

  public static Frame out(String text) {
    return new Frame.Log(StreamKind.STDOUT, text.getBytes(StandardCharsets.UTF_8));
  }

  public static QueryOutputRequest.Builder request(boolean ended) {
    return QueryOutputRequest.newBuilder().setRun(RUN.value()).setAttempt(1).setEnded(ended);
  }

  Path file() throws IOException {
    return store.file(RUN, 0, 1);
  }

  void runBackgroundWork() {
    while (!background.isEmpty()) {
      background.remove().run();
    }
  }

  /** Reports the output's growth, as its writer does. */
  void buildIndex() throws IOException {
    outputs.grown(RUN, 0, 1, Files.size(file()));
    runBackgroundWork();
  }

  Path index() {
    return Path.of(store.base(RUN, 0, 1) + Checkpoints.INDEX_SUFFIX);
  }

  public void append(List<? extends Frame> more) throws IOException {
    ByteWriter bytes = new ByteWriter(1024);
    more.forEach(frame -> FrameCodec.write(frame, bytes));
    frames.addAll(more);
    appendBytes(bytes.toByteArray());
  }

  public void appendBytes(byte[] bytes) throws IOException {
    Files.write(file(), bytes, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  LogWindow read(ReadLogRequest.Builder log, boolean ended) throws IOException {
    return query(request(ended).setLog(log).build()).getLog();
  }

  public ListResultsResponse results(String token) throws IOException {
    var page = ListResultsRequest.newBuilder().setPageToken(token);
    return query(request(true).setResults(page).build()).getResults();
  }

  /** How many bytes were read as ranges. */
  public long rangeBytes() {
    return rangeBytes;
  }

  @Override
  public QueryOutputResponse query(QueryOutputRequest request) throws IOException {
    QueryOutputResponse response = outputs.query(request);
    rangeBytes += response.getData().size();
    return response;
  }
}
