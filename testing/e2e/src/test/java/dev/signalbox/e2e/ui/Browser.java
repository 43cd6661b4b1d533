package dev.signalbox.e2e.ui;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Stores cookies, follows redirects and submits forms as a browser does, and sends the headers of a
 * navigation that another site has started.
 */
public final class Browser {
  private static final Pattern FORM = Pattern.compile("<form[^>]* action=\"([^\"]+)\"");
  private static final Pattern HIDDEN =
      Pattern.compile("<input type=\"hidden\" name=\"([^\"]+)\" value=\"([^\"]*)\"");
  private static final String[] NAVIGATION = {
    "Sec-Fetch-Site", "cross-site", "Sec-Fetch-Mode", "navigate", "Sec-Fetch-Dest", "document"
  };

  /** Sends a request to the test server that its URI refers to. */
  public interface Network {
    public HttpResponse<String> send(URI uri, HttpRequest.Builder request) throws Exception;
  }

  public record Page(URI uri, int status, String body) {}

  /** The URIs requested so far. */
  public final List<URI> history = new ArrayList<>();

  /** The Set-Cookie headers received so far. */
  public final List<String> received = new ArrayList<>();

  private final Map<String, Map<String, String>> cookies = new HashMap<>();
  private final Network network;

  public Browser(Network network) {
    this.network = network;
  }

  public Page open(String url) throws Exception {
    return send(URI.create(url), HttpRequest.newBuilder().headers(NAVIGATION));
  }

  /** Submits the page's form, with its hidden fields plus the URL-encoded {@code fields}. */
  public Page submit(Page page, String fields) throws Exception {
    Matcher form = FORM.matcher(page.body());
    assertThat(form.find()).as(page.body()).isTrue();
    String hidden =
        HIDDEN
            .matcher(page.body())
            .results()
            .map(
                each ->
                    "&"
                        + each.group(1)
                        + "="
                        + URLEncoder.encode(each.group(2), StandardCharsets.UTF_8))
            .collect(Collectors.joining());
    return send(
        page.uri().resolve(form.group(1).replace("&amp;", "&")),
        HttpRequest.newBuilder()
            .header("Content-Type", "application/x-www-form-urlencoded")
            .POST(HttpRequest.BodyPublishers.ofString(fields + hidden)));
  }

  public Page send(URI uri, HttpRequest.Builder request) throws Exception {
    Map<String, String> jar = cookies(uri);
    if (!jar.isEmpty()) {
      request.header(
          "Cookie",
          jar.entrySet().stream()
              .map(each -> each.getKey() + "=" + each.getValue())
              .collect(Collectors.joining("; ")));
    }
    history.add(uri);
    HttpResponse<String> response = network.send(uri, request);
    for (String header : response.headers().allValues("Set-Cookie")) {
      received.add(header);
      String[] pair = header.split(";", 2)[0].split("=", 2);
      if (header.contains("Max-Age=0")) {
        jar.remove(pair[0]);
      } else {
        jar.put(pair[0], pair[1]);
      }
    }
    Optional<String> location = response.headers().firstValue("Location");
    return location.isPresent()
        ? open(uri.resolve(location.get()).toString())
        : new Page(uri, response.statusCode(), response.body());
  }

  public Map<String, String> cookies(URI site) {
    return cookies.computeIfAbsent(site.getAuthority(), _ -> new TreeMap<>());
  }
}
