package dev.signalbox.e2e.support;

import com.sun.net.httpserver.BasicAuthenticator;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/** A bare repository with the branch main, which real git serves over loopback HTTP to a token. */
public final class GitServer implements AutoCloseable {
  public static final String TOKEN = "the-token-$of 'git'";

  public final Path work;
  public final Path bare;
  private final HttpServer http;

  public GitServer(Path directory) throws Exception {
    work = Files.createDirectories(directory.resolve("work"));
    bare = directory.resolve("shop.git");
    shell("git init -q -b main . && git init -q --bare -b main ../shop.git");
    http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    http.createContext("/shop.git", this::serve)
        .setAuthenticator(
            new BasicAuthenticator("git") {
              @Override
              public boolean checkCredentials(String user, String password) {
                return password.equals(TOKEN);
              }
            });
    http.start();
  }

  public String url() {
    return "http://127.0.0.1:" + http.getAddress().getPort() + "/shop.git";
  }

  /** Runs a script in the working tree, and pushes the result. Returns the commit. */
  public String push(String script) throws Exception {
    return shell(
        script
            + "\ngit add -A; git -c user.name=t -c user.email=t@example.org commit -q --allow-empty -m change; git push -qf --tags ../shop.git refs/heads/main; git rev-parse HEAD");
  }

  private String shell(String script) throws Exception {
    return Shell.run(
            "set -e; export GIT_CONFIG_GLOBAL=/dev/null HOME=\"$0\"; cd \"$0\"; " + script,
            work.toString())
        .orThrow()
        .strip();
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      boolean first = exchange.getRequestMethod().equals("GET");
      var builder =
          new ProcessBuilder(
              "git",
              "upload-pack",
              "--stateless-rpc",
              first ? "--advertise-refs" : "--strict",
              bare.toString());
      builder.environment().put("GIT_PROTOCOL", "version=2");
      Process git = builder.start();
      try (OutputStream input = git.getOutputStream()) {
        exchange.getRequestBody().transferTo(input);
      }
      exchange
          .getResponseHeaders()
          .set(
              "Content-Type",
              "application/x-git-upload-pack-" + (first ? "advertisement" : "result"));
      exchange.sendResponseHeaders(200, 0);
      git.getInputStream().transferTo(exchange.getResponseBody());
    }
  }

  @Override
  public void close() {
    http.stop(0);
  }
}
