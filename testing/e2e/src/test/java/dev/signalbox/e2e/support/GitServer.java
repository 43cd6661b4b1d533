package dev.signalbox.e2e.support;

import com.sun.net.httpserver.BasicAuthenticator;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/**
 * A bare repository with the branch main, served by real git over loopback HTTP with token
 * authentication.
 */
public final class GitServer implements AutoCloseable {
  public static final String TOKEN = "the-token-$of 'git'";

  public final Path work;
  public final Path bare;
  private final HttpServer http;
  private final List<HttpServer> servers = new ArrayList<>();
  private volatile Runnable beforeFetch = () -> {};

  public GitServer(Path directory) throws Exception {
    work = Files.createDirectories(directory.resolve("work"));
    bare = directory.resolve("shop.git");
    shell("git init -q -b main . && git init -q --bare -b main ../shop.git");
    http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    start(http);
  }

  /** Also serves the repository over HTTPS with {@link #certificate}, and returns that URL. */
  public String startHttps() throws Exception {
    String keytool =
        "'"
            + System.getProperty("java.home")
            + "/bin/keytool' -keystore ../keys.p12 -storepass password ";
    shell(
        keytool
            + "-genkeypair -keyalg EC -dname CN=git -ext san=ip:127.0.0.1; "
            + keytool
            + "-exportcert -rfc >../ca.pem");
    char[] password = "password".toCharArray();
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(KeyStore.getInstance(work.resolveSibling("keys.p12").toFile(), password), password);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(keys.getKeyManagers(), null, null);
    HttpsServer https =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    https.setHttpsConfigurator(new HttpsConfigurator(tls));
    start(https);
    return "https://127.0.0.1:" + https.getAddress().getPort() + "/shop.git";
  }

  public Path certificate() {
    return work.resolveSibling("ca.pem");
  }

  /** The action runs while a client waits for the objects of a commit. */
  public void beforeFetch(Runnable action) {
    beforeFetch = action;
  }

  private void start(HttpServer server) {
    servers.add(server);
    server
        .createContext("/shop.git", this::serve)
        .setAuthenticator(
            new BasicAuthenticator("git") {
              @Override
              public boolean checkCredentials(String user, String password) {
                return password.equals(TOKEN);
              }
            });
    server.start();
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
            "set -e; export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1 HOME=\"$0\"; cd \"$0\"; "
                + script,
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
        byte[] request = exchange.getRequestBody().readAllBytes();
        if (new String(request, StandardCharsets.UTF_8).contains("command=fetch")) {
          beforeFetch.run();
        }
        input.write(request);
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
    servers.forEach(server -> server.stop(0));
  }
}
