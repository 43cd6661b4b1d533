package dev.signalbox.sso;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** An identity provider on loopback, whose responses a test sets. */
public final class FakeProvider implements AutoCloseable {
  static final String CLIENT = "signalbox";
  static final String DISCOVERY = "/.well-known/openid-configuration";

  record Request(String authorization, Map<String, List<String>> form) {}

  private record Response(int status, String body) {}

  final Map<String, Object> metadata = new HashMap<>();

  /** The last request for each path. */
  final Map<String, Request> requests = new ConcurrentHashMap<>();

  private final Map<String, Response> responses = new ConcurrentHashMap<>();
  private final Set<String> stalled = ConcurrentHashMap.newKeySet();
  private final HttpServer server;
  private ECKey key;

  public FakeProvider() throws IOException, JOSEException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::serve);
    server.start();
    metadata.put("issuer", issuer());
    metadata.put("subject_types_supported", List.of("public"));
    metadata.put("jwks_uri", issuer() + "/keys");
    for (String endpoint : List.of("authorization", "token", "device_authorization", "userinfo")) {
      metadata.put(endpoint + "_endpoint", issuer() + "/" + endpoint);
    }
    respond(DISCOVERY, 200, metadata);
    respond(
        "/device_authorization",
        200,
        Map.of(
            "device_code",
            "the-device-code",
            "user_code",
            "ABCD-EFGH",
            "verification_uri",
            issuer() + "/verify",
            "expires_in",
            300));
    key = newKey("first");
    publish(key);
  }

  public String issuer() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  static ECKey newKey(String id) throws JOSEException {
    return new ECKeyGenerator(Curve.P_256).keyID(id).generate();
  }

  ECKey key() {
    return key;
  }

  /** Replaces the signing key. */
  void publish(ECKey next) {
    key = next;
    respond("/keys", 200, new JWKSet(next).toJSONObject());
  }

  /** The claims of a valid ID token. */
  public JWTClaimsSet.Builder claims() {
    return new JWTClaimsSet.Builder()
        .issuer(issuer())
        .audience(CLIENT)
        .subject("u1")
        .issueTime(in(0))
        .expirationTime(in(300))
        .claim("preferred_username", "etl-user")
        .claim("groups", List.of("etl", "staff"));
  }

  static Date in(long seconds) {
    return Date.from(Instant.now().plusSeconds(seconds));
  }

  static String sign(JWTClaimsSet.Builder claims, ECKey with) throws JOSEException {
    var header = new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(with.getKeyID());
    SignedJWT token = new SignedJWT(header.build(), claims.build());
    token.sign(new ECDSASigner(with));
    return token.serialize();
  }

  public void issue(JWTClaimsSet.Builder claims) throws JOSEException {
    issue(sign(claims, key));
  }

  void issue(String idToken) {
    respond(
        "/token", 200, Map.of("access_token", "at", "token_type", "Bearer", "id_token", idToken));
  }

  public void respond(String path, int status, Map<String, ?> json) {
    responses.put(path, new Response(status, JSONObjectUtils.toJSONString(json)));
  }

  /** Sends the headers for this path, and never the body. */
  void stall(String path) {
    stalled.add(path);
  }

  private void serve(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    requests.put(
        path,
        new Request(
            Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst("Authorization"), ""),
            URLUtils.parseParameters(
                new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8))));
    Response response = responses.getOrDefault(path, new Response(404, "{}"));
    byte[] body = response.body().getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(response.status(), body.length);
    exchange.getResponseBody().flush();
    if (!stalled.contains(path)) {
      exchange.getResponseBody().write(body);
      exchange.close();
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
