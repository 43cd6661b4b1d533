package dev.signalbox.server.service.admin;

import dev.signalbox.api.v1.DeleteValueRequest;
import dev.signalbox.api.v1.ListValuesRequest;
import dev.signalbox.api.v1.ListValuesResponse;
import dev.signalbox.api.v1.SecretServiceGrpc;
import dev.signalbox.api.v1.SetValueRequest;
import dev.signalbox.api.v1.VariableServiceGrpc;
import dev.signalbox.core.access.SecretLocation;
import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.SharedValue.Kind;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.auth.SecretStore;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.validation.SpecCheck;
import dev.signalbox.server.raft.replica.Proposals;
import dev.signalbox.server.raft.replica.ReplicatedState;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.OptimisticWrite.Guard;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.service.common.ListQueries;
import dev.signalbox.server.service.common.Roles;
import dev.signalbox.server.service.common.RunMessages;
import dev.signalbox.server.service.secret.NamespaceSecrets;
import dev.signalbox.server.service.secret.SecretStores;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;

/**
 * The API calls for secrets or variables. A secret is encrypted here, before it reaches the log or
 * any other component. Each call may block on other servers.
 */
public final class ValueService {
  private final ReplicatedState replica;
  private final Proposals proposals;
  private final Kind kind;
  private final BinaryOperator<String> storedForm;

  private ValueService(
      ReplicatedState replica, Proposals proposals, Kind kind, BinaryOperator<String> storedForm) {
    this.replica = replica;
    this.proposals = proposals;
    this.kind = kind;
    this.storedForm = storedForm;
  }

  public static ValueService ofSecrets(
      ReplicatedState replica, Proposals proposals, NamespaceSecrets secrets) {
    return new ValueService(replica, proposals, Kind.SECRET, secrets::seal);
  }

  public static ValueService ofVariables(ReplicatedState replica, Proposals proposals) {
    return new ValueService(replica, proposals, Kind.VARIABLE, (name, value) -> value);
  }

  public static void register(OperationTable table, ValueService secrets, ValueService variables) {
    table.blocking(SecretServiceGrpc.getSetMethod(), secrets::set);
    table.blocking(SecretServiceGrpc.getListMethod(), secrets::list);
    table.blocking(SecretServiceGrpc.getDeleteMethod(), secrets::delete);
    table.optimistic(
        VariableServiceGrpc.getSetMethod(),
        (call, request, guard) -> call.offload(() -> variables.set(call.caller(), request, guard)));
    table.blocking(VariableServiceGrpc.getListMethod(), variables::list);
    table.blocking(VariableServiceGrpc.getDeleteMethod(), variables::delete);
  }

  public dev.signalbox.api.v1.SharedValue set(Caller caller, SetValueRequest request) {
    return set(caller, request, Guard.NONE);
  }

  private dev.signalbox.api.v1.SharedValue set(
      Caller caller, SetValueRequest request, Guard guard) {
    String name = name(request.getName());
    Roles.require(caller, Role.EDITOR, name);
    String value = request.getValue();
    String author = Roles.author(caller, request.getAuthor());
    if (!request.getFrom().isEmpty()) {
      String location = location(request).stored();
      change(new ValueCommand.ShareValue(kind, name, location, author), guard);
      return message(new SharedValue(kind, name, location, author, System.currentTimeMillis()));
    }
    problem(value)
        .ifPresent(
            why -> {
              throw rejected("the value of " + Quoting.quote(name) + " " + why);
            });
    String stored = storedForm.apply(name, value);
    change(new ValueCommand.ShareValue(kind, name, stored, author), guard);
    return message(new SharedValue(kind, name, stored, author, System.currentTimeMillis()));
  }

  private SecretLocation location(SetValueRequest request) {
    if (kind != Kind.SECRET || !request.getValue().isEmpty()) {
      throw rejected("only a secret without a value can be read from a store");
    }
    // The error omits the input, which may be the secret itself.
    SecretLocation location =
        SecretLocation.parse(request.getFrom())
            .orElseThrow(() -> rejected("the location must have the form " + SecretLocation.FORM));
    replica.barrier().await();
    SecretStore store = SecretStores.require(replica.state().auth(), location.store());
    if (store.product() instanceof SecretStore.Vault
        && (location.field().isEmpty() || location.path().startsWith("/"))) {
      throw rejected("a location in Vault has the form " + SecretLocation.FORM);
    }
    // Only a login could tell the engine of other mounts, so those are rejected when they are read.
    if (store.product() instanceof SecretStore.Vault
        && location.path().startsWith("database/creds/")) {
      throw rejected(SecretStore.Vault.leased("database/"));
    }
    if (location.path().contains(" ") && !replica.state().level().has(Feature.STORE_OPTIONS)) {
      throw new ServiceException(
          ErrorCode.UPGRADE_REQUIRED,
          "a path with spaces needs feature level 6; see signalbox cluster upgrade status");
    }
    return location;
  }

  private Optional<String> problem(String value) {
    int bytes = Bounds.bytes(value);
    if (bytes == 0 && kind == Kind.SECRET) {
      return Optional.of("is empty; delete the secret if it is not needed");
    }
    if (value.indexOf('\0') >= 0) {
      return Optional.of(
          "contains a NUL character, which environment variables cannot hold; base64-encode it");
    }
    return bytes <= Bounds.VALUE_BYTES_MAX
        ? Optional.empty()
        : Optional.of(
            "has " + bytes + " bytes, and at most " + Bounds.VALUE_BYTES_MAX + " are allowed");
  }

  public dev.signalbox.api.v1.SharedValue delete(Caller caller, DeleteValueRequest request) {
    String name = name(request.getName());
    Roles.require(caller, Role.EDITOR, name);
    change(new ValueCommand.ShareValue(kind, name, null, ""), Guard.NONE);
    return dev.signalbox.api.v1.SharedValue.newBuilder().setName(name).build();
  }

  public ListValuesResponse list(Caller caller, ListValuesRequest request) {
    int size = ListQueries.pageSize(request.getPageSize(), ListQueries.PAGE_MAX);
    Predicate<String> listed = Roles.listed(caller, ListQueries.namespace(request.getNamespace()));
    ListValuesResponse.Builder answer = ListValuesResponse.newBuilder();
    for (SharedValue value : replica.values().all(kind)) {
      if (value.name().compareTo(request.getPageToken()) <= 0 || !listed.test(value.name())) {
        continue;
      }
      if (answer.getValuesCount() == size) {
        return answer.setNextPageToken(answer.getValues(size - 1).getName()).build();
      }
      answer.addValues(message(value));
    }
    return answer.build();
  }

  private void change(Command command, Guard guard) {
    Decision decision = guard.propose(proposals, command).toCompletableFuture().join();
    if (decision instanceof Decision.Rejected rejected) {
      throw switch (rejected.reason()) {
        case UNKNOWN_VALUE, TOO_MANY_VALUES -> ApiErrors.ofValue(kind, rejected);
        default -> ApiErrors.rejected(rejected);
      };
    }
  }

  private String name(String given) {
    String name = FullName.in(FullName.DEFAULT, given);
    SpecCheck.fullName("name", name)
        .ifPresent(
            problem -> {
              throw rejected(problem.toString());
            });
    if (kind == Kind.VARIABLE && !Bounds.isVariable(FullName.name(name))) {
      throw rejected(
          Quoting.quote(name)
              + " is not a valid variable name; use letters, digits and _, and do not start with a digit");
    }
    return name;
  }

  private ServiceException rejected(String why) {
    ErrorCode code = kind == Kind.SECRET ? ErrorCode.SECRET_INVALID : ErrorCode.VARIABLE_INVALID;
    return new ServiceException(code, why);
  }

  private dev.signalbox.api.v1.SharedValue message(SharedValue value) {
    return dev.signalbox.api.v1.SharedValue.newBuilder()
        .setName(value.name())
        .setValue(kind == Kind.SECRET ? "" : value.text())
        .setFrom(value.location().map(SecretLocation::toString).orElse(""))
        .setAuthor(value.author())
        .setTime(RunMessages.time(value.timeMs()))
        .build();
  }
}
