package dev.signalbox.server.service.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.signalbox.api.v1.DeleteValueRequest;
import dev.signalbox.api.v1.ListValuesRequest;
import dev.signalbox.api.v1.ListValuesResponse;
import dev.signalbox.api.v1.SetValueRequest;
import dev.signalbox.api.v1.SharedValue;
import dev.signalbox.core.access.SharedValue.Kind;
import dev.signalbox.core.access.TaskSecrets;
import dev.signalbox.core.token.SecretSeal;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.rpc.ServiceLimits;
import dev.signalbox.server.service.FakeReplica;
import dev.signalbox.server.service.Services;
import dev.signalbox.server.service.secret.NamespaceSecrets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ValueServiceTest {
  private static final Caller CALLER = Caller.ANONYMOUS;

  private final FakeReplica replica = new FakeReplica();
  private final Services values =
      replica.service(ServiceLimits.DEFAULT, Thread::startVirtualThread);
  private final ValueService secrets = values.secrets();
  private final ValueService variables = values.variables();

  private void set(String name, String value) {
    SetValueRequest request =
        SetValueRequest.newBuilder().setName(name).setValue(value).setAuthor("ann").build();
    assertThat(secrets.set(CALLER, request).toString()).contains("ann").doesNotContain(value);
  }

  private String kept(String name) {
    return replica.values().get(Kind.SECRET, name).orElseThrow().text();
  }

  private ListValuesResponse list(ListValuesRequest.Builder request) {
    return secrets.list(CALLER, request.build());
  }

  @Test
  void storedSecretDecryptsOnlyWithTheClusterKeyAndItsName() {
    set("team-a/db", "geheim und lang");
    assertThat(kept("team-a/db")).doesNotContain("geheim");
    TaskSecrets sealed = new TaskSecrets("team-a", Map.of("db", kept("team-a/db")));
    assertThat(new NamespaceSecrets(new SecretSeal(new byte[32])).open(sealed).values())
        .containsExactly(Map.entry("db", "geheim und lang"));
    assertThat(new NamespaceSecrets(new SecretSeal(new byte[] {1})).open(sealed).values())
        .isEmpty();
    TaskSecrets elsewhere = new TaskSecrets("team-b", sealed.values());
    assertThat(new NamespaceSecrets(new SecretSeal(new byte[32])).open(elsewhere).values())
        .isEmpty();
  }

  @Test
  void namesAreListedByNamespaceAndInPages() {
    List.of("b", "team-a/x", "team-a/y", "a").forEach(name -> set(name, "value"));
    assertThat(list(ListValuesRequest.newBuilder()).getValuesList())
        .extracting(SharedValue::getName)
        .containsExactly("a", "b", "team-a/x", "team-a/y");
    ListValuesResponse first =
        list(ListValuesRequest.newBuilder().setNamespace("team-a").setPageSize(1));
    assertThat(first.getNextPageToken()).isEqualTo("team-a/x");
    assertThat(
            list(ListValuesRequest.newBuilder().setPageToken(first.getNextPageToken()))
                .getValuesList())
        .extracting(SharedValue::getName)
        .containsExactly("team-a/y");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a b", "a/b/c"})
  void invalidNameIsRejected(String name) {
    SetValueRequest request = SetValueRequest.newBuilder().setName(name).setValue("x").build();
    ServiceException rejected =
        catchThrowableOfType(ServiceException.class, () -> secrets.set(CALLER, request));
    assertThat(rejected.code().id()).isEqualTo("SB-SECRET-400");
  }

  @Test
  void aValueHasBounds() {
    for (String value : List.of("", "a\0b", "x".repeat(64 * 1024 + 1))) {
      SetValueRequest request = SetValueRequest.newBuilder().setName("a").setValue(value).build();
      ServiceException rejected =
          catchThrowableOfType(ServiceException.class, () -> secrets.set(CALLER, request));
      assertThat(rejected.code().id()).isEqualTo("SB-SECRET-400");
    }
    set("a", "x".repeat(64 * 1024));
  }

  @Test
  void variablesAreVisibleAndSeparateFromSecrets() {
    set("bucket", "hidden");
    SetValueRequest request =
        SetValueRequest.newBuilder().setName("team-a/bucket").setValue("").build();
    variables.set(CALLER, request);
    variables.set(CALLER, request.toBuilder().setValue("s3://x").build());
    assertThat(variables.list(CALLER, ListValuesRequest.getDefaultInstance()).getValuesList())
        .singleElement()
        .matches(value -> value.getValue().equals("s3://x"));
    assertThat(list(ListValuesRequest.newBuilder()).getValues(0).getValue()).isEmpty();
    ServiceException rejected =
        catchThrowableOfType(
            ServiceException.class,
            () -> variables.set(CALLER, request.toBuilder().setName("a-b").build()));
    assertThat(rejected.code().id()).isEqualTo("SB-VARIABLE-400");
  }

  @Test
  void deletingAMissingValueFails() {
    set("a", "x y z");
    DeleteValueRequest request = DeleteValueRequest.newBuilder().setName("default/a").build();
    assertThat(secrets.delete(CALLER, request).getName()).isEqualTo("a");
    ServiceException rejected =
        catchThrowableOfType(ServiceException.class, () -> secrets.delete(CALLER, request));
    assertThat(rejected.code().id()).isEqualTo("SB-SECRET-404");
  }
}
