package dev.signalbox.server.transport.http;

import static dev.signalbox.server.transport.http.HttpFixture.JSON;
import static dev.signalbox.server.transport.http.HttpFixture.SPEC;
import static dev.signalbox.server.transport.http.HttpFixture.log;
import static dev.signalbox.server.transport.http.HttpFixture.readUntil;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.server.transport.http.HttpFixture.Answer;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests connection timeouts and the detection of client disconnects. */
@Tag("slow")
@Timeout(50)
final class ConnectionLifetimeTest {
  /** The suffix of a fetch response without new data. */
  private static final String UNSETTLED = "\"end\":false}";

  private static final RunId R1 = new RunId(1);
  private static final Duration SHORT = Duration.ofMillis(1_500);
  private static final Duration NEVER = Duration.ofHours(1);

  private HttpFixture http = new HttpFixture(new Connections.Limits(NEVER, NEVER));

  /** Only the timeout under test is short. */
  private void restartWith(Duration request, Duration idle) throws IOException {
    // Loads the classes that a request needs before any timeout applies.
    var _ = fetch("0s");
    http.close();
    http = new HttpFixture(new Connections.Limits(request, idle));
  }

  @AfterEach
  void stop() {
    http.close();
  }

  // ---- clients that hang up ------------------------------------------------------------------

  @Test
  void aClientThatHangsUpEndsItsFetchWatchEventsAndLogs() throws Exception {
    String body = fetch("60s");
    for (boolean abruptly : List.of(false, true)) {
      for (String line :
          List.of(
              "POST /v1/fetch",
              "POST /v1/watch",
              "GET /v1/runs/r1/events",
              "GET /v1/runs/r1/logs?follow=true")) {
        String[] parts = line.split(" ", 2);
        Socket socket = http.open(parts[0], parts[1], JSON, parts[0].equals("POST") ? body : "");
        awaitListeners(1);
        if (abruptly) {
          socket.setSoLinger(true, 0);
        }
        socket.close();
        awaitListeners(0);
      }
    }
  }

  @Test
  void halfClosedClientGetsTheAvailableData() throws Exception {
    String body = fetch("60s");
    try (Socket socket = http.open("POST", "/v1/fetch", JSON, body)) {
      awaitListeners(1);
      socket.shutdownOutput();
      assertThat(Answer.read(socket).json(200).get("end").asBoolean()).isFalse();
    }
    try (Socket socket = http.open("GET", "/v1/runs/r1/events", "", "")) {
      awaitListeners(1);
      socket.shutdownOutput();
      InputStream in = socket.getInputStream();
      readUntil(in, ": still here");
      readUntil(in, ": still here");
      http.engine.assign(R1, 0);
      readUntil(in, "ASSIGNED");
      http.engine.finish(R1, RunState.CANCELLED, "");
      readUntil(in, "\"end\":true");
    }
  }

  @Test
  void aLogThatIsCutByAShutdownDoesNotLookComplete() throws Exception {
    http.post("/v1/runs", SPEC).json(200);
    http.engine.assign(R1, 0);
    http.engine.write(R1, 0, 1, log("one\n"));
    String path = "/v1/runs/r1/logs?follow=true";
    try (Socket current = http.open("GET", path, HttpFixture.CLOSE, "");
        Socket old = http.connect()) {
      HttpFixture.write(old, "GET " + path + " HTTP/1.0\r\n\r\n");
      assertThat(readUntil(current.getInputStream(), "one\n")).contains("X-Accel-Buffering: no");
      readUntil(old.getInputStream(), "one\n");
      http.engine.wakeups().close();
      assertThat(new String(current.getInputStream().readAllBytes(), UTF_8)).doesNotContain("0");
      assertThatThrownBy(old.getInputStream()::readAllBytes).hasMessageContaining("reset");
    }
  }

  @Test
  void eventsOfAServerThatIsCutOffEndWithAnError() throws Exception {
    http.post("/v1/runs", SPEC).json(200);
    http.engine.cutOff = true;
    assertThat(http.get("/v1/server").json(200).path("accepting").asBoolean()).isFalse();
    try (Socket socket = http.open("GET", "/v1/runs/r1/events", "", "")) {
      socket.setSoTimeout(0);
      assertThat(HttpFixture.readEvent(socket.getInputStream(), "event: error"))
          .contains("SB-NODE-503", "cannot reach a leader");
    }
  }

  @Test
  void pipelinedRequestsAreAnsweredInOrder() throws Exception {
    String body = fetch("60s");
    try (Socket socket = http.open("POST", "/v1/fetch", JSON, body)) {
      awaitListeners(1);
      String next = "GET /healthz HTTP/1.1\r\nHost: " + http.host + "\r\n";
      HttpFixture.write(socket, next);
      HttpFixture.write(socket, "X-Long: " + "x".repeat(20_000) + "\r\n\r\n");
      HttpFixture.write(socket, next + "Connection: close\r\n\r\n");
      http.engine.assign(R1, 0);
      String all = new String(socket.getInputStream().readAllBytes(), UTF_8);
      assertThat(all).containsSubsequence("ASSIGNED", "\r\n\r\nok\n", "\r\n\r\nok\n");
    }
  }

  @Test
  void connectionIsReusableAfterALongPoll() throws Exception {
    String body = fetch("0.2s");
    try (Socket socket = http.open("POST", "/v1/fetch", JSON, body)) {
      InputStream in = socket.getInputStream();
      for (int i = 0; i < 3; i++) {
        readUntil(in, UNSETTLED);
        HttpFixture.write(
            socket,
            "POST /v1/fetch HTTP/1.1\r\nHost: "
                + http.host
                + "\r\n"
                + JSON
                + "Content-Length: "
                + body.length()
                + "\r\n\r\n"
                + body);
      }
      readUntil(in, UNSETTLED);
    }
  }

  /** Submits a run that stays queued, and returns the body of a long-polling fetch for it. */
  private String fetch(String wait) throws IOException {
    String token = http.post("/v1/runs", SPEC).json(200).get("token").asText();
    String body = "{\"token\":\"" + token + "\"}";
    String after = http.post("/v1/fetch", body).json(200).get("token").asText();
    return "{\"token\":\"" + after + "\",\"wait\":\"" + wait + "\"}";
  }

  /**
   * Waits until exactly this many fetches are waiting on the server. They wait longer than the
   * test's timeout, so the count drops only if the server detects a disconnect.
   */
  private void awaitListeners(int count) throws InterruptedException {
    while (http.engine.wakeups().listeners() != count) {
      Thread.sleep(1);
    }
  }

  // ---- clients that are slow -----------------------------------------------------------------

  @Test
  void aConnectionThatSendsNothingIsClosed() throws Exception {
    restartWith(SHORT, NEVER);
    try (Socket socket = http.connect()) {
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void slowHeadersAndBodiesTimeOut() throws Exception {
    restartWith(SHORT, NEVER);
    String head = "POST /v1/runs HTTP/1.1\r\nHost: " + http.host + "\r\n" + JSON;
    for (String start :
        List.of("", head, head + "Content-Length: 1000\r\n\r\n", head + CHUNKED + "\r\n1000\r\n")) {
      try (Socket socket = http.connect()) {
        HttpFixture.write(socket, start);
        assertThat(dripped(socket)).as(start).startsWith("HTTP/1.1 408 ").contains("SB-HTTP-408");
      }
    }
  }

  @Test
  void aRequestWithoutAnEndIsCutOff() throws Exception {
    restartWith(SHORT, NEVER);
    String head = "POST /v1/runs HTTP/1.1\r\nHost: " + http.host + "\r\n" + JSON + CHUNKED + "\r\n";
    try (Socket socket = http.connect()) {
      HttpFixture.write(socket, head + "0".repeat(33 * 1024 * 1024));
      assertThat(Answer.read(socket).status()).isIn(-1, 400, 408);
    }
  }

  @Test
  void idleConnectionIsClosedAndAnActiveOneIsKept() throws Exception {
    restartWith(NEVER, SHORT.multipliedBy(2));
    try (Socket socket = http.connect()) {
      String request = "GET /healthz HTTP/1.1\r\nHost: " + http.host + "\r\n\r\n";
      for (int i = 0; i < 20; i++) {
        HttpFixture.write(socket, request);
        readUntil(socket.getInputStream(), "\r\n\r\nok\n");
      }
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void theRequestTimeoutDoesNotCloseAnIdleConnection() throws Exception {
    restartWith(SHORT, NEVER);
    try (Socket socket = http.connect()) {
      String request = "GET /healthz HTTP/1.1\r\nHost: " + http.host + "\r\n";
      HttpFixture.write(socket, request + "\r\n");
      readUntil(socket.getInputStream(), "\r\n\r\nok\n");
      // Wait until a newer, silent connection is closed, which shows that the timeout has passed.
      try (Socket silent = http.connect()) {
        assertThat(silent.getInputStream().read()).isEqualTo(-1);
      }
      HttpFixture.write(socket, request + "Connection: close\r\n\r\n");
      assertThat(Answer.read(socket).status()).isEqualTo(200);
    }
  }

  @Test
  void anAnswerMayTakeLongerThanARequest() throws Exception {
    restartWith(SHORT, NEVER);
    String body = fetch("2s");
    try (Socket socket = http.open("POST", "/v1/fetch", JSON, body)) {
      readUntil(socket.getInputStream(), UNSETTLED);
    }
    try (Socket socket = http.open("GET", "/v1/runs/r1/logs?follow=true", "", "")) {
      http.engine.assign(R1, 0);
      http.engine.write(R1, 0, 1, log("one\n"));
      InputStream in = socket.getInputStream();
      readUntil(in, "one");
      http.post("/v1/fetch", fetch("2s")).json(200);
      http.engine.write(R1, 0, 1, log("two\n"));
      readUntil(in, "two");
    }
  }

  private static final String CHUNKED = "Transfer-Encoding: chunked\r\n";

  /** Sends one byte at a time until the server responds, and returns the whole response. */
  private static String dripped(Socket socket) throws IOException {
    socket.setSoTimeout(50);
    for (int i = 0; i < 100; i++) {
      try {
        int first = socket.getInputStream().read();
        return (char) first + new String(socket.getInputStream().readAllBytes(), UTF_8);
      } catch (SocketTimeoutException e) {
        HttpFixture.write(socket, "1");
      }
    }
    throw new AssertionError("still open");
  }
}
