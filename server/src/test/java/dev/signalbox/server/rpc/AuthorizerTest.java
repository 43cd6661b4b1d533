package dev.signalbox.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.OperationRule;
import dev.signalbox.api.v1.Permission;
import dev.signalbox.core.auth.Grants;
import dev.signalbox.core.auth.Role;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Covers the kinds of callers that the end-to-end role tests have no token for. */
final class AuthorizerTest {
  private static boolean passes(Operation operation, Caller caller) {
    try {
      Authorizer.check(operation, caller);
      return true;
    } catch (ServiceException e) {
      assertThat(e.code().id()).isEqualTo("SB-AUTH-403");
      return false;
    }
  }

  private static Stream<Operation> userCallsOf(Caller caller) {
    return ProtoFiles.rpcs().stream()
        .map(Operation::of)
        .filter(operation -> operation.isForUsers() && passes(operation, caller));
  }

  @Test
  void aWorkerMayOnlyTransferBlobsAndAServerMayMakeNoUserCall() {
    assertThat(userCallsOf(Caller.WORKER).map(Operation::name))
        .containsExactlyInAnyOrder(
            "signalbox.v1.FileService/WriteBlob", "signalbox.v1.FileService/ReadBlob");
    assertThat(userCallsOf(Caller.SERVER)).isEmpty();
  }

  @Test
  void aUserWithoutARoleMayOnlyMakeCallsThatNeedNone() {
    assertThat(userCallsOf(new Caller(Caller.Kind.USER, "new-user", "t1", Grants.NONE)))
        .map(operation -> operation.rule().getPermission())
        .containsOnly(Permission.PERMISSION_USER, Permission.PERMISSION_PUBLIC);
  }

  @Test
  void anUnknownKindOfResourceNeedsTheRoleInAllNamespaces() {
    var rule =
        OperationRule.newBuilder()
            .setPermission(Permission.PERMISSION_VIEW)
            .setResource("report/{name}");
    Operation operation = new Operation("new", rule.build(), null);

    assertThat(
            passes(
                operation, new Caller(Caller.Kind.USER, "a", "t1", Grants.of(Role.ADMIN, "etl"))))
        .isFalse();
    assertThat(
            passes(
                operation,
                new Caller(Caller.Kind.USER, "b", "t2", Grants.of(Role.VIEWER, Grants.EVERY))))
        .isTrue();
  }
}
