package dev.signalbox.server.transport.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import dev.signalbox.server.rpc.CallKind;
import dev.signalbox.server.transport.http.HttpFixture.Answer;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class WebPagesTest {
  private static final String VERSION = WebFiles.load().version();
  private static final String ASSETS = "/ui/assets/" + VERSION + "/";

  private final HttpFixture http = new HttpFixture();

  @AfterEach
  void stop() {
    http.close();
  }

  @Test
  void theRootRedirectsWithARelativeUrl() throws Exception {
    for (String path : List.of("/", "/ui")) {
      Answer answer = http.get(path);
      assertThat(answer.status()).isEqualTo(302);
      assertThat(answer.head().lines()).contains("Location: ui/");
    }
  }

  @Test
  void pagesReferToTheirFilesRelatively() throws Exception {
    String main = "assets/" + VERSION + "/main.js\"";
    assertThat(http.get("/ui/").body()).contains("src=\"./" + main);
    assertThat(http.get("/ui/jobs/team-a/nightly?tab=a/b").body())
        .contains("src=\"../../" + main)
        .doesNotContain("=\"/", "http", "ace.js");
  }

  @Test
  void thePolicyAllowsOnlyOwnFilesAndTheImportMap() throws Exception {
    Answer page = http.get("/ui/runs/r1");
    String map =
        page.body().replaceFirst("(?s).*<script type=\"importmap\">(.*?)</script>.*", "$1");
    byte[] hash = Hashing.sha256().hashString(map, StandardCharsets.UTF_8).asBytes();
    assertThat(page.head())
        .containsOnlyOnce("Content-Security-Policy:")
        .contains("script-src 'self' 'sha256-" + Base64.getEncoder().encodeToString(hash) + "';")
        .contains("default-src 'none'", "frame-ancestors 'none'", "nosniff", "no-store")
        .doesNotContain("unsafe");
  }

  @Test
  void onlyFilesOfThisVersionAreCached() throws Exception {
    assertThat(http.get(ASSETS + "main.js").head())
        .contains("immutable", "text/javascript", "Vary: Accept-Encoding")
        .doesNotContain("no-store", "Content-Encoding");
    Answer other = http.get("/ui/assets/0123/main.js");
    assertThat(other.status()).isEqualTo(200);
    assertThat(other.head()).contains("no-store").doesNotContain("immutable");
  }

  @Test
  void filesAreCompressedOnRequest() throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + http.host + ASSETS + "main.js"))
            .header("Accept-Encoding", "br, gzip")
            .build();
    try (HttpClient client = HttpClient.newHttpClient();
        InputStream body =
            new GZIPInputStream(
                client.send(request, HttpResponse.BodyHandlers.ofInputStream()).body())) {
      assertThat(body).hasContent(http.get(ASSETS + "main.js").body());
    }
  }

  @Test
  void nothingButTheUisFilesIsServed() throws Exception {
    for (String name : List.of("absent.js", "index.html", "core")) {
      assertThat(http.get(ASSETS + name).json(404).toString()).contains("SB-HTTP-404");
    }
    for (String name : List.of("../../../web/main.js", "..%2fweb/main.js", "%2e%2e/web/main.js")) {
      Answer answer = http.get(ASSETS + name);
      assertThat(answer.head()).as(name).doesNotContain("javascript");
    }
    assertThat(http.get(ASSETS + "../../dev/signalbox/server/Server.class").body())
        .doesNotContain("java/lang");
  }

  @Test
  void pagesAreReadOnly() throws Exception {
    Answer answer = http.post("/ui/runs", "{}");
    assertThat(answer.body()).contains("SB-HTTP-405");
    assertThat(answer.head()).contains("Allow: GET");
  }

  @Test
  void filesAreNeitherRateLimitedNorAudited() throws Exception {
    Route route = new WebPages(new Answers()).route(ASSETS + "main.js").orElseThrow();
    assertThat(CallKind.of(route.operation())).isEqualTo(CallKind.INTERNAL);
  }

  @Test
  void anApiPathMayHaveAPlainSlashInAName() throws Exception {
    for (String suffix : List.of("", ":graph", ":schedule")) {
      Answer plain = http.get("/v1/jobs/team-a/nightly" + suffix);
      assertThat(plain.body())
          .contains("team-a/nightly")
          .doesNotContain("no route")
          .isEqualTo(http.get("/v1/jobs/team-a%2Fnightly" + suffix).body());
    }
  }
}
