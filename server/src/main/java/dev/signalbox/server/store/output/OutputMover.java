package dev.signalbox.server.store.output;

import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.platform.disk.ReadableFile;
import dev.signalbox.server.store.archive.Move;
import dev.signalbox.server.store.archive.ObjectKeys;
import dev.signalbox.server.store.archive.OwnDirectory;
import dev.signalbox.server.store.output.OutputCopies.Output;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Moves this server's output files to the bucket. The files on disk are its only queue. */
public final class OutputMover {
  private final OutputStore own;
  private final OutputStore parts;
  private final OutputCopies copies;
  private final Function<RunId, Optional<Run>> finished;

  OutputMover(OutputCopies copies, Function<RunId, Optional<Run>> finished) {
    this.finished = finished;
    this.own = copies.own();
    this.parts = copies.parts();
    this.copies = copies;
  }

  /** Lists the output directories, each of which holds at most a thousand runs. */
  public List<Path> directories() throws IOException {
    return Stream.concat(own.directories().stream(), parts.directories().stream()).toList();
  }

  /** The pending uploads to the bucket for the directory's runs that ended before the time. */
  public List<Move> due(Path directory, long beforeMs) {
    List<Move> moves = new ArrayList<>();
    var byRun =
        OutputStore.writtenBefore(directory, beforeMs).stream()
            .collect(Collectors.groupingBy(Output::run));
    byRun.forEach(
        (id, outputs) -> {
          Optional<Run> run = finished.apply(id).filter(found -> found.endedMs() < beforeMs);
          for (Output output : outputs) {
            long bytes = own.size(id, output.task(), output.attempt());
            run.flatMap(output::in)
                .filter(
                    attempt -> ArchivedOutput.mayMove(attempt) && bytes <= ArchivedOutput.BYTES_MAX)
                .map(attempt -> ObjectKeys.stem(id, output.task(), attempt))
                .ifPresent(stem -> moves.add(new Move(stem, bytes, to -> move(output, stem, to))));
          }
        });
    return moves;
  }

  /** Uploads again if the bucket's copy is shorter, as after a truncation by a power loss. */
  private long move(Output output, String stem, OwnDirectory to) throws IOException {
    long archivedBytes = to.version(stem);
    long uploaded = 0;
    try (ReadableFile whole = own.open(output).orElse(null)) {
      if (whole != null && whole.size() > archivedBytes) {
        archivedBytes = whole.size();
        // Leave room for the index, which is stored after the output.
        long bytesMax = 2 * archivedBytes;
        uploaded = to.put(stem, archivedBytes, bytesMax, out -> ArchivedOutput.write(whole, out));
      }
    }
    copies.release(output, archivedBytes);
    return uploaded;
  }
}
