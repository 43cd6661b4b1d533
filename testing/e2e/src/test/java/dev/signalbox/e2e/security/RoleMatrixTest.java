package dev.signalbox.e2e.security;

import static io.grpc.Status.Code.NOT_FOUND;
import static io.grpc.Status.Code.OK;
import static io.grpc.Status.Code.PERMISSION_DENIED;
import static io.grpc.Status.Code.UNAUTHENTICATED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.util.JsonFormat;
import dev.signalbox.api.v1.HttpRoute;
import dev.signalbox.api.v1.RevokeTokenRequest;
import dev.signalbox.armada.scripted.ScriptedArmada;
import dev.signalbox.core.auth.Grants;
import dev.signalbox.core.auth.NarrowRole;
import dev.signalbox.core.auth.Role;
import dev.signalbox.e2e.security.MatrixClient.Outcome;
import dev.signalbox.e2e.security.MatrixRow.Scope;
import dev.signalbox.e2e.support.SecuredServer;
import io.grpc.Status;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Calls every API method as each kind of caller, in two namespaces and over each protocol. The
 * methods come from the .proto files, and the expected roles from role-matrix.txt.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RoleMatrixTest {
  private static final String OWN = "team-own";
  private static final String OTHER = "team-other";
  private static final List<String> NAMESPACES = List.of(OWN, OTHER);
  private static final String ARROW = "application/vnd.apache.arrow.stream";

  /** The routes that have no RPC. */
  private static final Map<String, Scope> PLAIN_ROUTES =
      Map.of(
          "/healthz",
          Scope.PUBLIC,
          "/readyz",
          Scope.PUBLIC,
          "/metrics",
          Scope.METRICS,
          "/openapi.json",
          Scope.ANY);

  /** A caller under test. Without grants, it has either no token or a join token. */
  private record Who(String name, Grants grants, MatrixClient client) {}

  private interface Protocol {
    Outcome call(MatrixClient client, Message request) throws Exception;
  }

  private ScriptedArmada armada;
  private SecuredServer server;
  private HttpClient http;
  private final List<Who> callers = new ArrayList<>();
  private final Map<String, RoleFixtures> fixtures = new TreeMap<>();

  @BeforeAll
  void start(@TempDir Path temp) throws Exception {
    armada = ScriptedArmada.start();
    String config =
        """
        armada: {target: '%s'}
        alerts:
          first: {url: 'http://%1$s/', on: [late], for: [%s]}
          second: {url: 'http://%1$s/', on: [late], for: [%s]}
        """
            .formatted(armada.address(), OWN, OTHER);
    Path file = Files.writeString(temp.resolve("config.yaml"), config);
    server = SecuredServer.embedded(temp.resolve("data"), "--config", file.toString());
    http = SecuredServer.httpClient(server.caFile);
    add("no token", Grants.NONE, "");
    add("server join token", Grants.NONE, server.joinToken("server"));
    add("worker join token", Grants.NONE, server.joinToken("worker"));
    // Simulate a caller without roles by one in an unrelated namespace: a token needs some role.
    add(Role.ADMIN, "unrelated");
    for (NarrowRole role : NarrowRole.values()) {
      add(role.text(), Grants.of(role), server.token(role.text(), role.text() + ":*"));
    }
    for (String namespace : List.of(OWN, Grants.EVERY)) {
      for (Role role : Role.values()) {
        add(role, namespace);
      }
    }
    for (String namespace : NAMESPACES) {
      fixtures.put(namespace, new RoleFixtures(server, namespace));
    }
  }

  private void add(Role role, String namespace) throws IOException {
    add(
        Grants.text(role, namespace),
        Grants.of(role, namespace),
        server.token(role.text(), role.text() + ":" + namespace));
  }

  private void add(String name, Grants grants, String token) throws IOException {
    callers.add(
        new Who(
            name,
            grants,
            new MatrixClient(token, server.channel(token), http, server.node.httpAddress())));
  }

  @AfterAll
  void stop() throws IOException {
    http.shutdownNow();
    server.close();
    armada.close();
  }

  @ParameterizedTest
  @MethodSource("dev.signalbox.e2e.security.MatrixRow#all")
  void eachCallerGetsWhatItsRolesAllow(MatrixRow row) throws Exception {
    List<String> wrong = new ArrayList<>();
    for (Map.Entry<String, Protocol> protocol : protocols(row).entrySet()) {
      for (String namespace : row.namesNamespace() ? NAMESPACES : List.of(OWN)) {
        RoleFixtures fixture = Objects.requireNonNull(fixtures.get(namespace));
        for (Who who : callers) {
          Message request =
              row.request(name -> fixture.get(name, who.client().token(), who.client().channel()));
          Outcome outcome = protocol.getValue().call(who.client(), request).ofItem();
          if (!isExpected(row, who, namespace, outcome.code())
              || !revealsRightly(row, who, request, outcome)) {
            wrong.add(
                "%s, %s, for %s: %.300s"
                    .formatted(protocol.getKey(), who.name(), namespace, outcome));
          }
          if (outcome.code() == OK) {
            fixture.restoreAfter(row);
          }
        }
      }
    }
    assertThat(wrong).as(row.toString()).isEmpty();
  }

  private Map<String, Protocol> protocols(MatrixRow row) throws IOException {
    Map<String, Protocol> all = new LinkedHashMap<>();
    all.put("gRPC", (client, request) -> client.grpc(row.rpc(), request));
    for (HttpRoute route : routes(row)) {
      all.put(route.getId(), (client, request) -> client.rest(route, request, "*/*"));
      if (route.getId().equals("fetch")) {
        all.put("Arrow", (client, request) -> client.rest(route, request, ARROW));
      }
    }
    return all;
  }

  /**
   * The REST routes that can carry this test case's request. Omits a route whose path parameter
   * would be empty or a run token ("sb1_…"), since a path accepts neither.
   */
  private List<HttpRoute> routes(MatrixRow row) throws IOException {
    RoleFixtures fixture = Objects.requireNonNull(fixtures.get(OWN));
    MatrixClient admin = callers.getLast().client();
    Message request = row.request(name -> fixture.get(name, admin.token(), admin.channel()));
    return row.operation().rule().getHttpList().stream()
        .filter(route -> !isForOtherKind(route, request))
        .filter(
            route ->
                row.allowed() == null
                    || MatrixClient.pathField(route, request)
                        .map(field -> request.getField(field).toString())
                        .filter(value -> value.isEmpty() || value.startsWith("sb1_"))
                        .isEmpty())
        .toList();
  }

  /** Whether the route fixes another {@code kind} of resource than the request names. */
  private static boolean isForOtherKind(HttpRoute route, Message request) {
    return route.getFixed().startsWith("kind=")
        && !route
            .getFixed()
            .equals(
                "kind=" + request.getField(request.getDescriptorForType().findFieldByName("kind")));
  }

  private boolean isExpected(MatrixRow row, Who who, String namespace, Status.Code code) {
    boolean denied = code == UNAUTHENTICATED || code == PERMISSION_DENIED;
    if (row.scope() == Scope.SECRET) {
      return code == row.allowed();
    }
    if (row.scope() == Scope.INTERNAL) {
      return denied;
    }
    if (row.scope() == Scope.JOIN) {
      String kind = row.rpc().getService().getName().equals("Workers") ? "worker" : "server";
      return denied != who.name().equals(kind + " join token");
    }
    Status.Code expected = expected(row.role(), row.scope(), who, namespace);
    if (expected == OK) {
      return row.allowed() == null ? !denied : code == row.allowed();
    }
    // A caller that may not see the resource gets NOT_FOUND instead of a denial. Seeing a
    // namespace's API tokens takes the admin role, and seeing anything else takes viewer.
    Role toSee = row.role() == Role.ADMIN ? Role.ADMIN : Role.VIEWER;
    boolean hidden =
        row.scope() == Scope.HIDDEN
            && who.grants().allowsSomewhere(row.role())
            && !who.grants().allows(toSee, namespace);
    return code == (hidden ? NOT_FOUND : expected);
  }

  private Status.Code expected(Role role, Scope scope, Who who, String namespace) {
    if (scope != Scope.PUBLIC && who.grants().equals(Grants.NONE)) {
      return UNAUTHENTICATED;
    }
    boolean allowed =
        switch (scope) {
          case PUBLIC, TOKEN -> true;
          case NAMED, HIDDEN -> who.grants().allows(role, namespace);
          case ANY, LISTED -> who.grants().allowsSomewhere(role);
          case ALL -> who.grants().allowsEverywhere(role);
          case BACKUP, METRICS ->
              who.grants().allowsEverywhere(role) || who.name().equalsIgnoreCase(scope.name());
          case JOIN, INTERNAL, SECRET -> false;
        };
    return allowed ? OK : PERMISSION_DENIED;
  }

  /** Checks that lists are complete, and that no response leaks another namespace's name. */
  private boolean revealsRightly(MatrixRow row, Who who, Message request, Outcome outcome) {
    for (String namespace : NAMESPACES) {
      boolean shown = outcome.text().contains(namespace);
      boolean known =
          who.grants().allows(Role.VIEWER, namespace) || request.toString().contains(namespace);
      boolean listed =
          row.scope() == Scope.LISTED
              && outcome.code() == OK
              && who.grants().allows(row.role(), namespace);
      if (shown ? !known : listed) {
        return false;
      }
    }
    return true;
  }

  @Test
  void routesWithoutAnRpcFollowTheirPolicy() throws Exception {
    for (Map.Entry<String, Scope> route : PLAIN_ROUTES.entrySet()) {
      for (Who who : callers) {
        assertThat(who.client().send("GET", route.getKey(), "", "*/*").code())
            .as(route.getKey() + " as " + who.name())
            .isEqualTo(expected(Role.VIEWER, route.getValue(), who, OWN));
      }
    }
  }

  @Test
  void onlyAClusterAdminManagesNarrowRoles() throws Exception {
    var team = server.auth(server.token("team-admin", "admin:" + OWN, "backup:*", "metrics:*"));
    for (String[] grants : new String[][] {{"backup:*"}, {"metrics:*", "viewer:" + OWN}}) {
      assertThatThrownBy(() -> team.createToken(SecuredServer.request("narrow", grants).build()))
          .hasMessageContaining("SB-AUTH-403");
      var revoke = RevokeTokenRequest.newBuilder().setId(server.token("narrow", grants)).build();
      assertThatThrownBy(() -> team.revokeToken(revoke)).hasMessageContaining("SB-AUTH-404");
    }
    assertThatThrownBy(() -> server.token("narrow", "metrics:" + OWN))
        .hasMessageContaining("whole cluster");
    assertThat(
            server
                .http(server.token("mixed", "metrics:*", "viewer:" + OWN), "GET", "/v1/runs", "")
                .body())
        .contains(OWN)
        .doesNotContain(OTHER);
  }

  @Test
  void everyRouteThatTheServerHasIsInTheMatrix() throws Exception {
    Set<String> covered = new TreeSet<>();
    PLAIN_ROUTES.keySet().forEach(path -> covered.add("GET " + path));
    for (MatrixRow row : MatrixRow.all()) {
      routes(row)
          .forEach(route -> covered.add(route.getMethodCase() + " " + MatrixClient.path(route)));
    }
    Struct.Builder openApi = Struct.newBuilder();
    JsonFormat.parser()
        .merge(server.http(server.admin, "GET", "/openapi.json", "").body(), openApi);
    Set<String> served = new TreeSet<>();
    openApi
        .getFieldsOrThrow("paths")
        .getStructValue()
        .getFieldsMap()
        .forEach(
            (path, item) ->
                item.getStructValue()
                    .getFieldsMap()
                    .keySet()
                    .forEach(method -> served.add(method.toUpperCase(Locale.ROOT) + " " + path)));
    assertThat(served).containsExactlyInAnyOrderElementsOf(covered);
  }
}
