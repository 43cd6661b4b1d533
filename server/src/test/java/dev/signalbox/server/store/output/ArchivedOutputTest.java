package dev.signalbox.server.store.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.v1.LogWindow;
import dev.signalbox.api.v1.ReadLogRequest;
import dev.signalbox.core.backup.ArchiveOwner;
import dev.signalbox.core.setting.Settings;
import dev.signalbox.server.platform.disk.ReadableFile;
import dev.signalbox.server.store.archive.ArchivedObjects;
import dev.signalbox.server.store.archive.MemoryBucket;
import dev.signalbox.server.store.archive.OwnDirectory;
import dev.signalbox.server.store.output.OutputCopies.Output;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ArchivedOutputTest {
  private static final Output OUTPUT = new Output(OutputFixture.RUN, 0, 1);
  @TempDir Path dir;
  private final MemoryBucket bucket = new MemoryBucket();
  private final ArchivedObjects objects =
      new ArchivedObjects(
          bucket,
          () -> Settings.NONE.changed(List.of(), List.of(new ArchiveOwner("own", false))),
          _ -> CompletableFuture.completedFuture(true));
  private OutputFixture local;

  @BeforeEach
  void open() {
    local = new OutputFixture(dir);
  }

  /** Archives output chunks that end mid-line, so that the index stores unfinished lines. */
  private ArchivedOutput archive(int frames) throws IOException {

    local.append(
        IntStream.range(0, frames)
            .mapToObj(i -> OutputFixture.out((i + "x".repeat(90) + "\nnext").repeat(300)))
            .toList());
    local.buildIndex();
    try (ReadableFile file = local.store.open(OUTPUT).orElseThrow()) {
      objects
          .own()
          .orElseThrow()
          .put("log.", file.size(), Long.MAX_VALUE, out -> ArchivedOutput.write(file, out));
    }
    return new ArchivedOutput(objects, objects.find("log.").orElseThrow());
  }

  private LogWindow read(ArchivedOutput output, ReadLogRequest.Builder log) throws IOException {
    return local.outputs.query(OutputFixture.request(true).setLog(log).build(), output).getLog();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 100, 700})
  void logWindowsMatchThoseOfTheLocalFile(int frames) throws IOException {
    ArchivedOutput output = archive(frames);
    var request = ReadLogRequest.newBuilder().setLimit(3_000);
    do {
      LogWindow window = read(output, request);
      assertThat(window).isEqualTo(local.read(request, true));
      request.setBefore(window.getPrevious());
    } while (!request.getBefore().isEmpty());
  }

  @Test
  void tailTakesOneRequestAndAFullReadAFewLargeOnes() throws IOException {
    ArchivedOutput output = archive(1_000);
    assertThat(read(output, ReadLogRequest.newBuilder()).getLinesList().getLast().getNumber())
        .isEqualTo(300_001);
    assertThat(bucket.reads).isEqualTo(1);
    ByteArrayOutputStream copy = new ByteArrayOutputStream();
    output.frames().copyTo(copy);
    assertThat(Arrays.mismatch(copy.toByteArray(), Files.readAllBytes(local.file()))).isEqualTo(-1);
    assertThat(bucket.reads).isLessThan(20);
  }

  @Test
  void aDamagedIndexIsIgnored() throws IOException {
    ArchivedOutput output = archive(30);
    byte[] object = bucket.objects.firstEntry().getValue();
    Arrays.fill(object, object.length - 30, object.length - 20, (byte) 1);
    assertThat(read(output, ReadLogRequest.newBuilder()))
        .isEqualTo(local.read(ReadLogRequest.newBuilder(), true));
  }

  @Test
  void anOutageOrADeletionInTheMiddleIsNotTheEnd() throws IOException {
    ArchivedOutput output = archive(300);
    FrameReader reader = new FrameReader((_, _) -> Optional.of(output.frames()));
    long next = reader.read(OUTPUT, 0, 1).orElseThrow().getLast().next();
    bucket.down = true;
    assertThatThrownBy(() -> reader.read(OUTPUT, next + 6_000_000, 1))
        .hasMessageStartingWith("SB-OUTPUT-503");
    assertThat(objects.recent("log.")).isEmpty();
    bucket.down = false;
    bucket.objects.clear();
    assertThatThrownBy(() -> reader.read(OUTPUT, next + 6_000_000, 1))
        .hasMessageStartingWith("SB-OUTPUT-503");
  }

  @Test
  void anObjectIsMissingOnlyInTheClustersOwnBucketAndTheLongestCopyWins() throws IOException {
    assertThatThrownBy(() -> objects.find("log."))
        .hasMessageContaining("own/cluster does not exist");
    OwnDirectory own = objects.own().orElseThrow();
    own.create();
    bucket.put("other/log.5", _ -> {});
    assertThat(objects.find("log.")).isEmpty();
    own.put("log.", 10, 0, _ -> {});
    own.put("log.", 9, 0, _ -> {});
    assertThat(objects.find("log.").orElseThrow().key()).isEqualTo("own/log.10");
  }
}
