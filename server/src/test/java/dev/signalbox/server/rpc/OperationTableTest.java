package dev.signalbox.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.signalbox.api.v1.HttpRoute;
import dev.signalbox.api.v1.Permission;
import dev.signalbox.server.service.FakeReplica;
import dev.signalbox.server.service.Services;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the operations declared in the .proto files are complete and match their messages.
 */
final class OperationTableTest {
  static List<Named<Descriptors.MethodDescriptor>> rpcs() {
    return ProtoFiles.rpcs().stream().map(rpc -> Named.of(rpc.getFullName(), rpc)).toList();
  }

  @ParameterizedTest
  @MethodSource("rpcs")
  void anRpcDeclaresItsPermissionAndAResourceThatItsRequestHas(Descriptors.MethodDescriptor rpc) {
    Operation operation = Operation.of(rpc);
    assertThat(operation.rule().getPermission()).isNotEqualTo(Permission.PERMISSION_UNSPECIFIED);
    assertThat(operation.isForUsers())
        .isEqualTo(!rpc.getFullName().startsWith("signalbox.members."));
    String resource = operation.rule().getResource();
    assertThat(resource)
        .matches(operation.isForUsers() ? "cluster|[a-z-]+/(\\w+|\\{[\\w.|]+})" : "");
    if (resource.contains("{")) {
      for (String path : resource.replaceAll(".*\\{|}", "").split("\\|", -1)) {
        assertThat(field(rpc.getInputType(), path).getType())
            .as(path)
            .isEqualTo(FieldDescriptor.Type.STRING);
      }
    }
  }

  private static FieldDescriptor field(Descriptor message, String path) {
    String[] parts = path.split("\\.", 2);
    FieldDescriptor field = message.findFieldByName(parts[0]);
    assertThat(field).as(message.getName() + "." + parts[0]).isNotNull();
    return parts.length == 1 ? field : field(field.getMessageType(), parts[1]);
  }

  @Test
  void routesAreUniqueAndTheirQueriesCanBeParsed() {
    List<String> names = new ArrayList<>();
    for (Descriptors.MethodDescriptor rpc : ProtoFiles.rpcs()) {
      for (HttpRoute route : Operation.of(rpc).rule().getHttpList()) {
        names.add(route.getId());
        names.add(route.getMethodCase() + route.getGet() + route.getPost() + route.getDelete());
        if (!route.hasPost() && route.getQueryCount() == 0) {
          assertThat(rpc.getInputType().getFields())
              .map(
                  field ->
                      field.getType() == FieldDescriptor.Type.MESSAGE
                          ? field.getMessageType().getName()
                          : field.getJavaType().name())
              .as(route.getId())
              .isSubsetOf("STRING", "INT", "LONG", "BOOLEAN", "ENUM", "Timestamp");
        }
      }
    }
    assertThat(names).doesNotHaveDuplicates().doesNotContain("").contains("runJob");
  }

  @Test
  void everyPublicRpcHasOneHandler() {
    Services services = new FakeReplica().service(ServiceLimits.DEFAULT, Runnable::run);
    // Omit RPCs that only a real server registers. The end-to-end tests call those.
    assertThat(services.operations().entries())
        .map(entry -> entry.operation().get().name())
        .containsExactlyInAnyOrderElementsOf(
            ProtoFiles.rpcs().stream()
                .map(rpc -> Operation.of(rpc).name())
                .filter(name -> name.startsWith("signalbox.v1."))
                .filter(
                    name ->
                        !name.matches(
                                ".*\\.(Armada|Audit|Auth|BackupService|ClusterFiles|Doctor|IdentityService|Policies|RateLimits|SecretStores|Sso)/.*")
                            && !name.endsWith("/Backup"))
                .toList());
  }
}
