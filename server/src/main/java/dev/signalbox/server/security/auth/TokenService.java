package dev.signalbox.server.security.auth;

import dev.signalbox.api.v1.AuthGrpc;
import dev.signalbox.api.v1.CreateJoinTokenRequest;
import dev.signalbox.api.v1.CreateTokenRequest;
import dev.signalbox.api.v1.ListTokensRequest;
import dev.signalbox.api.v1.ListTokensResponse;
import dev.signalbox.api.v1.NewToken;
import dev.signalbox.api.v1.RevokeTokenRequest;
import dev.signalbox.api.v1.TokenInfo;
import dev.signalbox.core.auth.ApiToken;
import dev.signalbox.core.auth.AuthState;
import dev.signalbox.core.auth.Credential;
import dev.signalbox.core.auth.Grants;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.server.rpc.AuthErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.service.common.ListQueries;
import dev.signalbox.wire.GrantMessages;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

public record TokenService(Tokens tokens) {
  private static final Duration API_LIFETIME = Duration.ofDays(90);
  private static final Duration JOIN_LIFETIME = Duration.ofHours(1);
  private static final Duration LIFETIME_MAX = Duration.ofDays(3_650);

  /** Excludes "@" and ":", so that a token cannot impersonate a user or a server's owner. */
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{0,64}");

  public void register(OperationTable table) {
    table.blocking(AuthGrpc.getWhoAmIMethod(), (caller, request) -> whoAmI(caller));
    table.blocking(AuthGrpc.getLoginMethod(), (caller, request) -> login(caller));
    table.blocking(AuthGrpc.getLogoutMethod(), (caller, request) -> logout(caller));
    table.blocking(AuthGrpc.getCreateTokenMethod(), this::create);
    table.blocking(AuthGrpc.getCreateJoinTokenMethod(), this::createJoinToken);
    table.blocking(AuthGrpc.getListTokensMethod(), this::list);
    table.blocking(AuthGrpc.getRevokeTokenMethod(), this::revoke);
  }

  private TokenInfo whoAmI(Caller caller) {
    return tokens
        .store()
        .now()
        .get(ApiToken.KIND, caller.tokenId())
        .map(tokens::info)
        .orElseGet(
            () ->
                TokenInfo.newBuilder()
                    .setName(caller.name())
                    .addAllGrants(GrantMessages.messages(caller.grants()))
                    .build());
  }

  /** The dispatcher has verified the token. Anonymous callers get here until auth is enforced. */
  private TokenInfo login(Caller caller) {
    if (caller.kind() != Caller.Kind.USER) {
      var _ = tokens.store().authority();
      throw AuthErrors.unauthenticated("a login needs a token; a token starts with sbt_");
    }
    return whoAmI(caller);
  }

  private TokenInfo logout(Caller caller) {
    return tokens
        .store()
        .now()
        .get(ApiToken.KIND, caller.tokenId())
        .filter(token -> token.holder().use() == ApiToken.Use.SESSION)
        .map(token -> tokens.info(tokens.revoke(token.id())))
        .orElseGet(() -> whoAmI(caller));
  }

  private NewToken create(Caller caller, CreateTokenRequest request) {
    Grants grants;
    try {
      grants = GrantMessages.grants(request.getGrantsList());
    } catch (IllegalArgumentException e) {
      throw AuthErrors.invalid(String.valueOf(e.getMessage()));
    }
    grants.managedIn().forEach(namespace -> caller.require(Role.ADMIN, namespace));
    if (grants.isEmpty()) {
      throw AuthErrors.invalid("a token needs a role in at least one namespace");
    }
    String name = request.getName();
    if (!NAME.matcher(name).matches()
        || List.of(Caller.SYSTEM.name(), Caller.ANONYMOUS.name()).contains(name)) {
      throw AuthErrors.invalid(
          "a token's name has at most 64 letters, digits, \".\", \"-\" and \"_\", and is not \"system\" or \"anonymous\"");
    }
    if (request.getNeverExpires() && request.hasLifetime()) {
      throw AuthErrors.invalid("set either lifetime or never_expires");
    }
    Duration lifetime = request.hasLifetime() ? lifetime(request.getLifetime()) : API_LIFETIME;
    return tokens.create(
        new ApiToken.Holder(ApiToken.Use.API, name, grants, List.of()),
        caller.name(),
        request.getNeverExpires() ? Optional.empty() : Optional.of(lifetime));
  }

  private NewToken createJoinToken(Caller caller, CreateJoinTokenRequest request) {
    ApiToken.Use use =
        switch (request.getKind()) {
          case "server" -> ApiToken.Use.JOIN_SERVER;
          case "worker" -> ApiToken.Use.JOIN_WORKER;
          default ->
              throw AuthErrors.invalid(
                  "the kind of a join token is server or worker, not "
                      + Quoting.quote(request.getKind()));
        };
    Duration lifetime = request.hasLifetime() ? lifetime(request.getLifetime()) : JOIN_LIFETIME;
    if (!tokens.store().authority().enforced()) {
      throw AuthErrors.conflict(
          "the cluster does not require credentials yet; run: signalbox auth enforce");
    }
    return tokens.create(
        new ApiToken.Holder(use, "", Grants.NONE, List.of()), caller.name(), Optional.of(lifetime));
  }

  private static Duration lifetime(com.google.protobuf.Duration given) {
    if (given.getSeconds() < 1 || given.getSeconds() > LIFETIME_MAX.toSeconds()) {
      throw AuthErrors.invalid("a token's lifetime must be from 1s to 3650d");
    }
    return Duration.ofSeconds(given.getSeconds());
  }

  private ListTokensResponse list(Caller caller, ListTokensRequest request) {
    int size = ListQueries.pageSize(request.getPageSize(), ListQueries.PAGE_MAX);
    String namespace = ListQueries.namespace(request.getNamespace()).replace("/", "");
    if (!namespace.isEmpty()) {
      caller.require(Role.ADMIN, namespace);
    }
    AuthState state = tokens.store().now();
    List<ApiToken> found =
        state
            .all(ApiToken.KIND)
            .filter(
                token ->
                    token.id().compareTo(request.getPageToken()) > 0 && mayRevoke(caller, token))
            .filter(
                token -> namespace.isEmpty() || token.grants(state).allows(Role.VIEWER, namespace))
            .limit(size + 1L)
            .toList();
    return ListTokensResponse.newBuilder()
        .addAllTokens(found.stream().limit(size).map(tokens::info).toList())
        .setNextPageToken(found.size() > size ? found.get(size - 1).id() : "")
        .build();
  }

  TokenInfo revoke(Caller caller, RevokeTokenRequest request) {
    // Accept a whole token as well as an id, so that a leaked token can be pasted in.
    String id = Credential.parse(request.getId()).map(Credential::id).orElse(request.getId());
    if (Credential.looksLike(id)) {
      throw AuthErrors.invalid("this is neither a token's id nor a complete token");
    }
    return tokens
        .store()
        .now()
        .get(ApiToken.KIND, id)
        .filter(token -> mayRevoke(caller, token))
        .map(token -> tokens.info(tokens.revoke(caller, token)))
        .orElseThrow(() -> Tokens.notFound(id));
  }

  /** A namespace's admin manages the API tokens that have roles only in their namespaces. */
  private static boolean mayRevoke(Caller caller, ApiToken token) {
    return caller.grants().allowsEverywhere(Role.ADMIN)
        || (token.holder().use() == ApiToken.Use.API
            && token
                .holder()
                .grants()
                .managedIn()
                .allMatch(namespace -> caller.grants().allows(Role.ADMIN, namespace)));
  }
}
