package dev.signalbox.bench;

import com.google.common.reflect.ClassPath;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The gzipped size of the first page's scripts, and of the other libraries. */
final class WebScripts {
  private static final int KB_MAX = 100;
  private static final String RESOURCES = "web/";
  private static final Pattern ASSETS = Pattern.compile("assets/[^/\"]+/");

  private WebScripts() {}

  static List<Figure> sizes() throws Exception {
    try (BenchServer server = BenchServer.start(BenchServer.newDataDir());
        HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      String page = new String(get(client, server.uiUrl(), "identity"), StandardCharsets.UTF_8);
      Matcher assets = ASSETS.matcher(page);
      if (!assets.find()) {
        throw new IOException("the page links to no assets");
      }
      long pages = 0;
      long libraries = 0;
      for (String name : names()) {
        int bytes = get(client, server.uiUrl() + assets.group() + name, "gzip").length;
        if (!page.contains(assets.group() + name)) {
          libraries += bytes;
        } else {
          pages += bytes;
        }
      }
      double kb = pages / 1e3;
      return List.of(
          new Figure("web_scripts", kb, "KB", 0, "none", "<= " + KB_MAX + " KB", kb <= KB_MAX),
          new Figure("web_libraries", libraries / 1e3, "KB", 0, "none", "none", true));
    }
  }

  /** Lists the scripts in the server's jar, because the HTML omits those that load on demand. */
  private static List<String> names() throws IOException {
    return ClassPath.from(ClassLoader.getSystemClassLoader()).getResources().stream()
        .map(ClassPath.ResourceInfo::getResourceName)
        .filter(name -> name.startsWith(RESOURCES) && name.endsWith(".js"))
        .map(name -> name.substring(RESOURCES.length()))
        // Keep only the libraries and main.js, because the server bundles the UI's other modules
        // into main.js.
        .filter(name -> name.startsWith("lib/") || name.equals("main.js"))
        .toList();
  }

  private static byte[] get(HttpClient client, String url, String encoding) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url)).header("Accept-Encoding", encoding).build();
    HttpResponse<byte[]> response = client.send(request, HttpResponse.BodyHandlers.ofByteArray());
    if (response.statusCode() != 200) {
      throw new IOException(url + " has the status " + response.statusCode());
    }
    return response.body();
  }
}
