package dev.signalbox.e2e.ui;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A site with another origin than the server's. It serves one page, and is an OpenID provider that
 * signs everyone in as sso-user of the group etl.
 */
final class OtherSite implements AutoCloseable {
  static final String CLIENT = "signalbox";

  private static final String DISCOVERY =
      """
      {"issuer": "@", "subject_types_supported": ["public"], "jwks_uri": "@/keys",
       "authorization_endpoint": "@/authorize", "token_endpoint": "@/token"}
      """;

  private final ECKey key = new ECKeyGenerator(Curve.P_256).keyID("only").generate();
  private final HttpServer server;
  private volatile String page = "";
  private volatile String tokens = "";

  OtherSite() throws IOException, JOSEException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::serve);
    server.start();
  }

  String origin() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /** Sets the page, and returns its URL. */
  String show(String html) {
    page = html;
    return origin() + "/page";
  }

  private void serve(HttpExchange exchange) throws IOException {
    String body =
        switch (exchange.getRequestURI().getPath()) {
          case "/.well-known/openid-configuration" -> DISCOVERY.replace("@", origin());
          case "/keys" -> new JWKSet(key).toString();
          case "/authorize" -> authorize(exchange.getRequestURI().getRawQuery());
          case "/token" -> tokens;
          default -> page;
        };
    byte[] bytes = body.getBytes(UTF_8);
    exchange
        .getResponseHeaders()
        .set("Content-Type", body.startsWith("{") ? "application/json" : "text/html");
    exchange.sendResponseHeaders(200, bytes.length);
    exchange.getResponseBody().write(bytes);
    exchange.close();
  }

  /**
   * Handles an OpenID authorization request. The returned page links back to the Signalbox server,
   * so that the browser returns by a cross-site navigation, as it would from a real provider.
   */
  private String authorize(String query) throws IOException {
    Map<String, List<String>> request = URLUtils.parseParameters(query);
    JWTClaimsSet claims =
        new JWTClaimsSet.Builder()
            .issuer(origin())
            .audience(CLIENT)
            .subject("u1")
            .issueTime(Date.from(Instant.now()))
            .expirationTime(Date.from(Instant.now().plusSeconds(300)))
            .claim("nonce", first(request, "nonce"))
            .claim("preferred_username", "sso-user")
            .claim("groups", List.of("etl"))
            .build();
    var token =
        new SignedJWT(new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("only").build(), claims);
    try {
      token.sign(new ECDSASigner(key));
    } catch (JOSEException e) {
      throw new IOException(e);
    }
    tokens =
        "{\"access_token\": \"at\", \"token_type\": \"Bearer\", \"id_token\": \"%s\"}"
            .formatted(token.serialize());
    return "<a href='%s?code=c&state=%s'>Sign in</a>"
        .formatted(first(request, "redirect_uri"), first(request, "state"));
  }

  private static String first(Map<String, List<String>> parameters, String name) {
    return Objects.requireNonNull(parameters.get(name), name).getFirst();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
