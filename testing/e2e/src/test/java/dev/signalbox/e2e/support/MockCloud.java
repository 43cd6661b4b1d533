package dev.signalbox.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/**
 * A loopback mock of AWS's STS and Secrets Manager, and of Google's token exchange. Like them, it
 * verifies identity tokens through the issuer's OpenID discovery document. An IAM role accepts
 * tokens from the Signalbox namespace of the same name.
 */
public final class MockCloud implements AutoCloseable {
  public static final String ROLE = "arn:aws:iam::123456789012:role/";
  private static final Gson JSON = new Gson();

  /** Secret values by id. An id starts with the name of the role that may read it. */
  public final Map<String, String> secrets = new ConcurrentHashMap<>();

  /** The Authorization headers of requests to services that are not mocked. */
  public final List<String> signatures = new CopyOnWriteArrayList<>();

  public volatile boolean down;
  private final String issuer;
  private final HttpServer http;

  /** With an empty issuer, it accepts any token. */
  public MockCloud(String issuer) throws IOException {
    this.issuer = issuer;
    http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    http.createContext(
        "/",
        exchange -> {
          try (exchange) {
            serve(
                exchange,
                new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
          }
        });
    http.start();
  }

  public String url() {
    return "http://127.0.0.1:" + http.getAddress().getPort();
  }

  private static String get(String url) throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client
          .send(
              HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofString())
          .body();
    }
  }

  /** Verifies a token's signature and expiry, and returns its JWT claims. */
  public JWTClaimsSet verify(String token) throws Exception {
    JsonObject discovery =
        JSON.fromJson(get(issuer + "/.well-known/openid-configuration"), JsonObject.class);
    JWKSet keys = JWKSet.parse(get(discovery.get("jwks_uri").getAsString()));
    var processor = new DefaultJWTProcessor<SecurityContext>();
    processor.setJWSKeySelector(
        new JWSVerificationKeySelector<>(JWSAlgorithm.RS256, new ImmutableJWKSet<>(keys)));
    JWTClaimsSet claims = processor.process(token, null);
    assertThat(claims.getIssuer())
        .isEqualTo(issuer)
        .isEqualTo(discovery.get("issuer").getAsString());
    return claims;
  }

  private boolean trusts(String token, String audience, String namespace) {
    try {
      return issuer.isEmpty()
          || (verify(token).getAudience().equals(List.of(audience))
              && verify(token).getSubject().startsWith("namespace:" + namespace));
    } catch (Exception e) {
      return false;
    }
  }

  private static String field(String form, String name) {
    return Stream.of(form.split("&", -1))
        .filter(each -> each.startsWith(name + "="))
        .map(each -> URLDecoder.decode(each.substring(name.length() + 1), StandardCharsets.UTF_8))
        .findFirst()
        .orElse("");
  }

  private void serve(HttpExchange exchange, String body) throws IOException {
    String signature = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"));
    if (down) {
      send(exchange, 503, "");
    } else if (field(body, "Action").equals("AssumeRoleWithWebIdentity")) {
      assumeRole(
          exchange,
          field(body, "RoleArn").substring(ROLE.length()),
          field(body, "WebIdentityToken"));
    } else if (body.contains("SecretId")) {
      String id = JSON.fromJson(body, JsonObject.class).get("SecretId").getAsString();
      String value = secrets.get(id);
      boolean allowed =
          value != null && signature.contains("Credential=KEY-OF-" + id.split("/", -1)[0] + "/");
      send(
          exchange,
          allowed ? 200 : 400,
          JSON.toJson(
              allowed
                  ? Map.of("SecretString", value)
                  : Map.of("__type", "AccessDeniedException", "Message", "not authorized")));
    } else if (!field(body, "subject_token").isEmpty()) {
      boolean trusted = trusts(field(body, "subject_token"), field(body, "audience"), "");
      send(
          exchange, trusted ? 200 : 400, "{\"access_token\": \"of-google\", \"expires_in\": 3600}");
    } else if (exchange.getRequestURI().getPath().equals("/pod-credentials")) {
      send(
          exchange,
          200,
          "{\"AccessKeyId\": \"KEY-OF-pod\", \"SecretAccessKey\": \"s\", \"Token\": \"t\", \"Expiration\": \"2100-01-01T00:00:00Z\"}");
    } else {
      signatures.add(signature);
      send(exchange, 403, "");
    }
  }

  private void assumeRole(HttpExchange exchange, String role, String token) throws IOException {
    if (!trusts(token, "sts.amazonaws.com", role + ":")) {
      send(
          exchange,
          403,
          "<ErrorResponse><Error><Code>AccessDenied</Code><Message>Not authorized to assume it</Message></Error></ErrorResponse>");
      return;
    }
    send(
        exchange,
        200,
        """
        <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
        <AccessKeyId>KEY-OF-%s</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken>
        <Expiration>2100-01-01T00:00:00Z</Expiration></Credentials>
        <AssumedRoleUser><Arn>arn:aws:sts::123456789012:assumed-role/a/b</Arn></AssumedRoleUser>
        </AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
        """
            .formatted(role));
  }

  private static void send(HttpExchange exchange, int status, String body) throws IOException {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    boolean empty = bytes.length == 0 || exchange.getRequestMethod().equals("HEAD");
    exchange.sendResponseHeaders(status, empty ? -1 : bytes.length);
    if (!empty) {
      exchange.getResponseBody().write(bytes);
    }
  }

  @Override
  public void close() {
    http.stop(0);
  }
}
