package dev.signalbox.server.worker.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.RunId;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that attempts' output reaches the server even if responses are lost. */
@Timeout(30)
class OutputUploadsTest {
  private static final AttemptKey KEY = new AttemptKey(new RunId(7), "load", 2, 40);

  private final Path directory;
  private final ByteArrayOutputStream arrived = new ByteArrayOutputStream();
  private boolean losesAnswers;
  private int calls;
  private OutputUploads uploads;

  OutputUploadsTest(@TempDir Path directory) {
    this.directory = directory;
    uploads = new OutputUploads(directory, this::take);
  }

  @AfterEach
  void close() {
    uploads.close();
  }

  /** Like a server, accepts a piece only if it starts at the end of the stored output. */
  private synchronized OutputUploads.Arrived take(OutputUploads.Piece piece) throws IOException {
    calls++;
    if (piece.offset() == arrived.size()) {
      arrived.write(piece.data());
    }
    if (losesAnswers && calls % 2 == 1) {
      throw new IOException("the answer is lost");
    }
    boolean done = piece.last() && arrived.size() == piece.offset() + piece.data().length;
    return new OutputUploads.Arrived(arrived.size(), done);
  }

  private synchronized byte[] arrived() {
    return arrived.toByteArray();
  }

  private byte[] write(int bytes) throws IOException {
    byte[] output = new byte[bytes];
    new Random(1).nextBytes(output);
    Files.write(uploads.file(KEY), output);
    return output;
  }

  @Test
  void outputArrivesOnceDespiteLostResponses() throws Exception {
    losesAnswers = true;
    byte[] output = write(1_300_000);
    uploads.grown(KEY, 10);
    uploads.grown(KEY, 700_000);
    uploads.copied(KEY, output.length).toCompletableFuture().get();
    assertThat(arrived()).isEqualTo(output);
  }

  @Test
  void copyCompletesOnlyWhenTheServerHasAllOutput() throws Exception {
    CountDownLatch asked = new CountDownLatch(2);
    uploads =
        new OutputUploads(
            directory,
            piece -> {
              asked.countDown();
              return new OutputUploads.Arrived(0, false);
            });
    byte[] output = write(10);
    CompletableFuture<Void> safe = uploads.copied(KEY, output.length).toCompletableFuture();
    asked.await();
    assertThat(safe).isNotDone();
    uploads.forget(KEY);
    assertThat(safe).as("nobody waits for it").isCompleted();
    assertThat(uploads.file(KEY)).doesNotExist();
  }

  @Test
  void nothingIsSentForAnEmptyOutput() throws Exception {
    uploads.copied(KEY, 0).toCompletableFuture().get();
    assertThat(calls).isZero();
  }

  @Test
  void keepsOnlyOutputsThatAreStillNeeded() throws Exception {
    write(10);
    Path old = Files.createFile(directory.resolve("39.frames"));
    uploads.retain(List.of(KEY));
    assertThat(uploads.file(KEY)).exists();
    assertThat(old).doesNotExist();
  }
}
