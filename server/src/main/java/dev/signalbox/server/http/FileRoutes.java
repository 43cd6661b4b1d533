package dev.signalbox.server.http;

import dev.signalbox.api.v1.ListArtifactsRequest;
import dev.signalbox.api.v1.ListArtifactsResponse;
import dev.signalbox.api.v1.ReadBlobRequest;
import dev.signalbox.api.v1.ReadBlobResponse;
import dev.signalbox.api.v1.WriteBlobRequest;
import dev.signalbox.api.v1.WriteBlobResponse;
import dev.signalbox.server.http.Route.Answer;
import dev.signalbox.server.http.Route.QueryParameter;
import dev.signalbox.server.http.Route.Visit;
import dev.signalbox.server.service.FileService;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** The paths of artifacts and blobs. */
record FileRoutes(FileService files, Answers answers, Bodies bodies) {
  static final String BYTES = "application/octet-stream";

  List<Route> routes() {
    Answer list = Answer.json(ListArtifactsResponse.getDescriptor());
    return List.of(
        Calls.get("/v1/runs/{run}/artifacts", "listArtifacts", "List its artifacts", list)
            .with(
                List.of(
                    text("task", "only those of this task"),
                    text("pageToken", "nextPageToken of the page before")))
            .by(this::list),
        Calls.get(
                "/v1/runs/{run}/artifacts:download",
                "downloadArtifact",
                "Download one artifact",
                new Answer(BYTES, null, null))
            .with(List.of(text("task", "required"), text("path", "required")))
            .by(this::download),
        Calls.post(
                "/v1/blobs:write",
                "writeBlob",
                "Upload a chunk of a blob",
                WriteBlobRequest.getDescriptor(),
                WriteBlobResponse.getDescriptor())
            .by(this::write),
        Calls.post(
                "/v1/blobs:read",
                "readBlob",
                "Download a chunk of a blob",
                ReadBlobRequest.getDescriptor(),
                ReadBlobResponse.getDescriptor())
            .by(this::read));
  }

  private static QueryParameter text(String name, String description) {
    return new QueryParameter(name, "string", false, Map.of(), description);
  }

  private static ListArtifactsRequest request(Visit visit) {
    Query query = new Query(visit.exchange().query());
    return ListArtifactsRequest.newBuilder()
        .setRun(Calls.idOf(visit))
        .setTask(query.text("task").orElse(""))
        .setPageToken(query.text("pageToken").orElse(""))
        .build();
  }

  private void list(Visit visit) {
    answers.send(visit.exchange(), files.list(visit.caller(), request(visit)));
  }

  private void download(Visit visit) {
    Exchange exchange = visit.exchange();
    String path = new Query(exchange.query()).text("path").orElse("");
    files.download(
        visit.caller(),
        request(visit),
        path,
        () -> {
          String name =
              URLEncoder.encode(path.substring(path.lastIndexOf('/') + 1), StandardCharsets.UTF_8)
                  .replace("+", "%20")
                  .replace("*", "%2A");
          // A browser must never render what a task has written.
          exchange.setHeader("Content-Type", BYTES);
          exchange.setHeader("X-Content-Type-Options", "nosniff");
          exchange.setHeader(
              "Content-Disposition",
              "attachment; filename=\"%s\"; filename*=UTF-8''%s"
                  .formatted(name.replaceAll("(%..)+", "_"), name));
          return exchange.stream();
        });
  }

  private void write(Visit visit) throws IOException {
    var request = bodies.read(visit.exchange(), WriteBlobRequest.newBuilder()).build();
    answers.send(visit.exchange(), files.write(visit.caller(), request));
  }

  private void read(Visit visit) throws IOException {
    var request = bodies.read(visit.exchange(), ReadBlobRequest.newBuilder()).build();
    answers.send(visit.exchange(), files.read(visit.caller(), request));
  }
}
