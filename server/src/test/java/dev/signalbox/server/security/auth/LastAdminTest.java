package dev.signalbox.server.security.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.v1.RevokeTokenRequest;
import dev.signalbox.core.auth.ApiToken;
import dev.signalbox.core.auth.Grants;
import dev.signalbox.core.machine.Command;
import dev.signalbox.server.raft.replica.Proposals;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.service.FakeReplica;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LastAdminTest {
  private final FakeReplica replica = new FakeReplica();
  private final AuthStore store = replica.authStore();

  private void addAdmin(String id) {
    var holder = new ApiToken.Holder(ApiToken.Use.API, id, Grants.ALL, List.of());
    store.update(ApiToken.KIND, id, _ -> Optional.of(new ApiToken(id, "", holder, "", 1, 0, 0)));
  }

  private static String revoke(AuthStore through, String callerId, String id) {
    var caller = new Caller(Caller.Kind.USER, callerId, callerId, Grants.ALL);
    var request = RevokeTokenRequest.newBuilder().setId(id).build();
    return new TokenService(new Tokens(through)).revoke(caller, request).getState();
  }

  @Test
  void onlyTheOwnerOfADataDirectoryRevokesTheLastAdminToken() {
    addAdmin("ann");
    addAdmin("bob");
    assertThat(revoke(store, "ann", "bob")).isEqualTo("revoked");
    assertThatThrownBy(() -> revoke(store, "ann", "ann"))
        .hasMessageContainingAll("SB-AUTH-409", "last administrator", "auth token create");
    assertThat(revoke(store, Caller.OWNER_TOKEN_ID, "ann")).isEqualTo("revoked");
  }

  @Test
  void twoAdminsCannotRevokeEachOtherAtOnce() {
    addAdmin("ann");
    addAdmin("bob");
    var overtaken =
        (Proposals)
            Proxy.newProxyInstance(
                Proposals.class.getClassLoader(),
                new Class<?>[] {Proposals.class},
                (_, _, arguments) -> {
                  revoke(store, "bob", "ann");
                  return replica.propose((Command) arguments[0]);
                });
    assertThatThrownBy(() -> revoke(new AuthStore(replica, overtaken), "ann", "bob"))
        .hasMessageContaining("last administrator");
  }
}
