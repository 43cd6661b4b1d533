package dev.signalbox.server.transport.http;

import com.google.common.base.Suppliers;
import com.google.common.hash.Hashing;
import com.google.protobuf.Empty;
import dev.signalbox.api.v1.HttpRoute;
import dev.signalbox.api.v1.Permission;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.server.rpc.Operation;
import dev.signalbox.server.rpc.ServiceException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serves the web UI: its files below {@code /ui/assets/VERSION/}, and the same HTML for every other
 * path below {@code /ui/}. All URLs are relative, so a proxy may add a prefix. Nothing here needs
 * credentials, because the pages get their data from the API.
 */
final class WebPages {
  private static final String ROOT = "/ui/";
  private static final Pattern ASSET = Pattern.compile("/ui/assets/([^/]+)/(.+)");
  private static final Map<String, String> MEDIA_TYPES =
      Map.of(
          "js", "text/javascript; charset=utf-8",
          "mjs", "text/javascript; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "yaml", "text/plain; charset=utf-8",
          "svg", "image/svg+xml");
  private static final String IMPORT_MAP =
      """
      {"imports":{"preact":"@lib/preact.mjs","preact/hooks":"@lib/hooks.mjs",\
      "htm":"@lib/htm.module.js"}}\
      """;

  /** Shows an HTML artifact in a sandboxed frame, which inherits {@link #PREVIEW_POLICY}. */
  private static final String PREVIEW_FRAME = "preview/frame.html";

  private static final String PREVIEW_POLICY =
      "default-src 'none'; style-src 'unsafe-inline'; img-src data:; font-src data:;"
          + " base-uri 'none'; form-action 'none'; frame-ancestors 'self'";

  private final Answers answers;
  private final Supplier<WebFiles> files = Suppliers.memoize(WebFiles::load);

  WebPages(Answers answers) {
    this.answers = answers;
  }

  /** The route of a GET request, if the path belongs to the UI. */
  Optional<Route> route(String path) {
    if (!path.equals("/") && !path.equals("/ui") && !path.startsWith(ROOT)) {
      return Optional.empty();
    }
    return Optional.of(
        new Route(
            Operation.of(Operation.WEB_UI, Permission.PERMISSION_PUBLIC),
            HttpRoute.newBuilder().setGet(ROOT).build(),
            Empty.getDefaultInstance(),
            new Route.Answer("text/html", null, null),
            (exchange, _, _) -> serve(exchange)));
  }

  private void serve(Exchange exchange) {
    answers.guard(exchange);
    Matcher asset = ASSET.matcher(exchange.path());
    if (asset.matches() && asset.group(2).equals(PREVIEW_FRAME)) {
      sendPreviewFrame(exchange);
    } else if (asset.matches()) {
      sendAsset(exchange, asset.group(1), asset.group(2));
    } else if (exchange.path().startsWith(ROOT)) {
      sendPage(exchange);
    } else {
      exchange.setStatus(302);
      exchange.setHeader("Location", "ui/");
      exchange.send(new byte[0]);
    }
  }

  private void sendAsset(Exchange exchange, String version, String name) {
    String mediaType = MEDIA_TYPES.get(name.substring(name.lastIndexOf('.') + 1));
    Optional<byte[]> content = files.get().content(name);
    if (mediaType == null || content.isEmpty()) {
      throw new ServiceException(
          ErrorCode.HTTP_NOT_FOUND, "the web UI has no file " + Quoting.quote(name));
    }
    // In a rolling upgrade, a page may ask for another version, and must not cache this one.
    if (version.equals(files.get().version())) {
      exchange.setHeader("Cache-Control", "max-age=31536000, immutable");
    }
    exchange.setHeader("Content-Type", mediaType);
    exchange.setHeader("Vary", "Accept-Encoding");
    if (exchange.header("Accept-Encoding").orElse("").contains("gzip")) {
      exchange.setHeader("Content-Encoding", "gzip");
      exchange.send(files.get().gzip(name));
    } else {
      exchange.send(content.get());
    }
  }

  private void sendPreviewFrame(Exchange exchange) {
    exchange.setHeader("Content-Security-Policy", PREVIEW_POLICY);
    exchange.setHeader("X-Frame-Options", "SAMEORIGIN");
    exchange.setHeader("X-DNS-Prefetch-Control", "off");
    exchange.setHeader("Content-Type", "text/html; charset=utf-8");
    exchange.send(files.get().content(PREVIEW_FRAME).orElseThrow());
  }

  private void sendPage(Exchange exchange) {
    int depth = (int) exchange.path().chars().skip(ROOT.length()).filter(c -> c == '/').count();
    String assets =
        (depth == 0 ? "./" : "../".repeat(depth)) + "assets/" + files.get().version() + "/";
    String importMap = IMPORT_MAP.replace("@", assets);
    String page =
        new String(files.get().content(WebFiles.INDEX).orElseThrow(), StandardCharsets.UTF_8)
            .replace("ASSETS/", assets)
            .replace("API/", "../".repeat(depth + 1) + "v1/")
            .replace(
                "<!-- import map -->", "<script type=\"importmap\">" + importMap + "</script>");
    exchange.setHeader("Content-Security-Policy", policy(importMap));
    // With no-referrer, a browser may send "Origin: null" with the page's own requests.
    exchange.setHeader("Referrer-Policy", "same-origin");
    exchange.setHeader("Cross-Origin-Opener-Policy", "same-origin");
    exchange.setHeader("Content-Type", "text/html; charset=utf-8");
    exchange.send(page.getBytes(StandardCharsets.UTF_8));
  }

  /** The Content-Security-Policy. Allows the inline import map, and data URLs for result images. */
  private static String policy(String importMap) {
    byte[] hash = Hashing.sha256().hashString(importMap, StandardCharsets.UTF_8).asBytes();
    return "default-src 'none'; script-src 'self' 'sha256-"
        + Base64.getEncoder().encodeToString(hash)
        + "'; style-src 'self'; img-src 'self' data:; connect-src 'self'; base-uri 'none';"
        + " frame-src 'self'; form-action 'none'; frame-ancestors 'none'";
  }
}
