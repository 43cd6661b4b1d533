package dev.signalbox.server.transport.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that REST routes derive from the registered RPCs, and pass the dispatcher. */
final class RestBindingTest {
  private final HttpFixture http = new HttpFixture();

  @AfterEach
  void stop() {
    http.close();
  }

  @Test
  void aRequestIsSeenAsItsRpc() throws Exception {
    http.post("/v1/runs", HttpFixture.SPEC).json(200);
    assertThat(http.calls.next()).isEqualTo("signalbox.v1.Signalbox/Run http anonymous job[j] OK");
    http.get("/v1/jobs/etl%2Fload").json(404);
    assertThat(http.calls.next())
        .isEqualTo("signalbox.v1.JobService/Get http anonymous job[etl/load] NOT_FOUND");
    http.get("/v1/secrets?namespace=etl").json(200);
    assertThat(http.calls.next())
        .isEqualTo("signalbox.v1.SecretService/List http anonymous namespace[etl] OK");
    http.get("/nothing").json(404);
    assertThat(http.calls.next()).isEqualTo("(none) http anonymous cluster[] NOT_FOUND");
  }

  @Test
  void aRouteSetsItsFixedFieldAndNeedsNoBody() throws Exception {
    http.post("/v1/jobs", "{\"name\": \"j\", \"command\": [\"true\"]}").json(200);
    assertThat(
            http.post("/v1/jobs/j:pause", "{\"resume\": true}").json(200).get("paused").asBoolean())
        .isTrue();
    assertThat(http.post("/v1/jobs/j:resume", "").json(200).get("paused").asBoolean()).isFalse();
    http.post("/v1/jobs/j:resume", "{\"skipMissed\": true}").json(200);
    http.post("/v1/jobs/j:pause", "{\"skipMissed\": true}").json(400);
  }

  @Test
  void theOpenApiDocumentHasTheCommentsOfTheProtoFiles() throws Exception {
    var document = http.get("/openapi.json").json(200);
    assertThat(document.at("/paths/~1v1~1runs/post/summary").asText()).isEqualTo("Submits a run.");
    assertThat(document.at("/components/schemas/Job/properties/id/description").asText())
        .isEqualTo("The run's id, such as r42.");
    assertThat(document.at("/paths/~1v1~1jobs~1{job}/get/parameters/1/description").asText())
        .isEqualTo("0 means the latest.");
  }
}
