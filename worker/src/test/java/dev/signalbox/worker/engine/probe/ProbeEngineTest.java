package dev.signalbox.worker.engine.probe;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.worker.engine.AttemptListener;
import dev.signalbox.worker.engine.Engine;
import dev.signalbox.worker.engine.tck.EngineContract;
import dev.signalbox.worker.engine.tck.Recorder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

final class ProbeEngineTest extends EngineContract {
  private static final AttemptKey KEY = key(1);
  private static final long OFTEN_MS = 5;

  private record Answer(int status, String body) {}

  @Override
  protected Engine open(AttemptListener listener) {
    return new ProbeEngine(listener);
  }

  @Override
  protected Action hangs() {
    return file("never");
  }

  /** A polling attempt has no process, so it is gone unless the engine has started it again. */
  @Override
  protected boolean isGone(AttemptKey key) {
    return recorder.recorded(key).starts == 0;
  }

  private Action.Probe file(String name) {
    return new Action.Probe(directory.resolve(name).toString(), "", "", OFTEN_MS);
  }

  @Test
  void waitsBeyondTheMemoryLimitFailUntilOthersAreForgotten() {
    Action.Probe large = file("x".repeat(9 << 20));
    current().start(order(key(1), large));
    current().start(order(key(2), large));
    assertThat(recorder.awaitEnd(key(2)).message()).contains("exceed 16 MiB in total");
    current().forget(key(1));
    current().start(order(key(3), large));
    assertThat(recorder.recorded(key(3)).starts).isOne();
  }

  /** The log without its times. */
  private List<String> log(AttemptKey key) throws IOException {
    return Recorder.text(output(key), StreamKind.STDOUT)
        .lines()
        .map(line -> line.substring(line.indexOf(' ') + 1).replace(directory.toString(), ""))
        .toList();
  }

  @Test
  void succeedsWhenFileExistsAndOutputsItsSize() throws IOException {
    current().start(order(KEY, file("data.csv")));
    recorder.awaitBytes(KEY, 1);
    Path file = directory.resolve("data.csv");
    // Rename the file into place, so that no check finds it empty.
    Files.move(Files.writeString(directory.resolve("data.part"), "12345"), file);
    assertThat(recorder.awaitEnd(KEY))
        .isEqualTo(Outcome.exited(0).with(Map.of("path", file.toString(), "size", "5")));
    assertThat(log(KEY))
        .containsExactly("/data.csv does not exist", "/data.csv exists, with 5 bytes");
    assertThat(recorder.recorded(KEY).bytes).isEqualTo(Files.size(output(KEY)));
  }

  @Test
  void continuesLogAfterRestart() throws IOException {
    current().start(order(KEY, file("late")));
    recorder.awaitBytes(KEY, 1);
    reopen();
    assertThat(current().recover(Set.of(KEY))).containsExactly(KEY);
    current().start(order(KEY, file("late")));
    recorder.awaitStart(KEY);
    Files.writeString(directory.resolve("late"), "");
    assertThat(recorder.awaitEnd(KEY).state()).isEqualTo(AttemptState.SUCCEEDED);
    assertThat(log(KEY)).containsExactly("/late does not exist", "/late exists, with 0 bytes");
  }

  @Test
  void impossibleConditionFailsImmediately() {
    current().start(order(KEY, new Action.Probe("data.csv", "", "", OFTEN_MS)));
    assertThat(recorder.awaitEnd(KEY).message()).startsWith("SB-TASK-415").contains("absolute");
    current().start(order(key(2), new Action.Probe("", "https://h/a b?key=secret", "", OFTEN_MS)));
    assertThat(recorder.awaitEnd(key(2)).message())
        .contains("https://h/a b is")
        .doesNotContain("secret");
  }

  @Test
  void endsWhenResponseContainsText() throws IOException {
    List<Answer> answers =
        List.of(
            new Answer(503, "done"),
            new Answer(200, "not yet"),
            new Answer(200, "not yet"),
            new Answer(200, "x".repeat(900_000) + "done"));
    HttpServer server = serve(answers);
    try {
      String url = "http://localhost:" + server.getAddress().getPort() + "/moved";
      current().start(order(KEY, new Action.Probe("", url + "?key=secret", "done", OFTEN_MS)));
      assertThat(recorder.awaitEnd(KEY)).isEqualTo(Outcome.exited(0).with(Map.of("status", "200")));
      assertThat(log(KEY))
          .containsExactly(
              url + " returned 503",
              url + " returned 200, without the expected text",
              url + " returned 200");
    } finally {
      server.stop(0);
    }
  }

  @Test
  void readsNoMoreThanItNeeds() throws IOException {
    HttpServer server = serve(List.of(new Answer(200, "x".repeat(2_000_000) + "done")));
    try {
      String url = "http://localhost:" + server.getAddress().getPort() + "/";
      current().start(order(KEY, new Action.Probe("", url, "done", OFTEN_MS)));
      recorder.awaitBytes(KEY, 1);
      assertThat(log(KEY)).singleElement().asString().contains("without the expected text");
      current().start(order(key(2), new Action.Probe("", url, "", OFTEN_MS)));
      assertThat(recorder.awaitEnd(key(2)).state()).isEqualTo(AttemptState.SUCCEEDED);
    } finally {
      server.stop(0);
    }
    String gone = "http://localhost:" + server.getAddress().getPort() + "/?key=secret";
    current().start(order(key(3), new Action.Probe("", gone, "", OFTEN_MS)));
    recorder.awaitBytes(key(3), 1);
    assertThat(log(key(3)))
        .singleElement()
        .asString()
        .endsWith("cannot be reached: ConnectException");
  }

  /** Serves the responses in order behind a redirect, and then repeats the last one. */
  private static HttpServer serve(List<Answer> answers) throws IOException {
    BlockingQueue<Answer> left = new LinkedBlockingQueue<>(answers);
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          exchange.getResponseHeaders().set("Location", "/answer");
          exchange.sendResponseHeaders(302, -1);
          exchange.close();
        });
    server.createContext(
        "/answer",
        exchange -> {
          Answer answer = left.size() > 1 ? left.remove() : left.element();
          byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
          try (exchange) {
            exchange.sendResponseHeaders(answer.status(), body.length);
            exchange.getResponseBody().write(body);
          }
        });
    server.start();
    return server;
  }

  @Test
  void detectsMetConditionAmongThousandsOfWaits() throws IOException {
    int threads = Thread.activeCount();
    for (int i = 2; i < 5_000; i++) {
      current().start(order(key(i), new Action.Probe(directory + "/never", "", "", 60_000)));
    }
    Files.writeString(directory.resolve("there"), "");
    current().start(order(KEY, file("there")));
    assertThat(recorder.awaitEnd(KEY).state()).isEqualTo(AttemptState.SUCCEEDED);
    assertThat(Thread.activeCount()).isLessThanOrEqualTo(threads + 10);
  }
}
