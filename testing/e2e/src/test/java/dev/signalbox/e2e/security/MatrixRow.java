package dev.signalbox.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Empty;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.JsonFormat;
import dev.signalbox.api.v1.OperationProto;
import dev.signalbox.core.auth.Role;
import dev.signalbox.server.rpc.Operation;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One request of the role matrix, with who may make it. The file role-matrix.txt explains the
 * columns.
 *
 * @param allowed null if any status but a denial will do
 */
public record MatrixRow(
    MethodDescriptor rpc, Role role, Scope scope, Status.@Nullable Code allowed, String json) {
  private static final Pattern VARIABLE = Pattern.compile("\\$([a-zA-Z]+)");

  public enum Scope {
    NAMED,
    HIDDEN,
    ANY,
    LISTED,
    ALL,
    SECRET,
    /** The following scopes are derived from the RPC's permission. */
    PUBLIC,
    TOKEN,
    BACKUP,
    METRICS,
    JOIN,
    INTERNAL
  }

  /** At least one row for each RPC of the .proto files. */
  public static List<MatrixRow> all() throws Exception {
    Map<String, List<String[]>> written = new TreeMap<>();
    try (InputStream in = MatrixRow.class.getResourceAsStream("/role-matrix.txt")) {
      new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .map(line -> line.split(" +", 5))
          .forEach(cells -> written.computeIfAbsent(cells[0], _ -> new ArrayList<>()).add(cells));
    }
    List<MatrixRow> rows = new ArrayList<>();
    for (MethodDescriptor rpc : rpcs()) {
      List<String[]> lines = written.remove(name(rpc));
      rows.addAll(
          lines == null
              ? List.of(derived(rpc))
              : lines.stream().map(cells -> parse(rpc, cells)).toList());
    }
    assertThat(written.keySet()).as("rows without an RPC").isEmpty();
    return rows;
  }

  private static MatrixRow parse(MethodDescriptor rpc, String[] cells) {
    return new MatrixRow(
        rpc,
        Role.parse(cells[1]).orElseThrow(),
        Scope.valueOf(cells[2].toUpperCase(Locale.ROOT)),
        Status.Code.valueOf(cells[3]),
        cells.length > 4 ? cells[4] : "{}");
  }

  /** Derives a row for an RPC that role-matrix.txt omits. Admin RPCs require a cluster admin. */
  private static MatrixRow derived(MethodDescriptor rpc) {
    assertThat(Operation.of(rpc).rule().getResource())
        .as(name(rpc) + " needs a row in role-matrix.txt")
        .doesNotStartWith("namespace/");
    Scope scope =
        switch (Operation.of(rpc).rule().getPermission()) {
          case PERMISSION_PUBLIC -> Scope.PUBLIC;
          case PERMISSION_USER -> Scope.TOKEN;
          case PERMISSION_JOIN -> Scope.JOIN;
          case PERMISSION_SERVER, PERMISSION_WORKER -> Scope.INTERNAL;
          case PERMISSION_BACKUP -> Scope.BACKUP;
          case PERMISSION_ADMIN -> Scope.ALL;
          case PERMISSION_VIEW, PERMISSION_RUN, PERMISSION_EDIT, PERMISSION_METRICS ->
              throw new AssertionError(name(rpc) + " needs a row in role-matrix.txt");
          case PERMISSION_UNSPECIFIED, UNRECOGNIZED ->
              throw new AssertionError(name(rpc) + " declares no permission");
        };
    return new MatrixRow(rpc, Role.ADMIN, scope, null, "{}");
  }

  private static String name(MethodDescriptor rpc) {
    return Operation.of(rpc).name().replaceFirst("^signalbox\\.(members\\.)?v1\\.", "");
  }

  private static List<MethodDescriptor> rpcs() throws Exception {
    ExtensionRegistry options = ExtensionRegistry.newInstance();
    OperationProto.registerAllExtensions(options);
    Map<String, FileDescriptor> files = new TreeMap<>();
    Stream.of(
            Any.getDescriptor(),
            Duration.getDescriptor(),
            Empty.getDescriptor(),
            Timestamp.getDescriptor(),
            FileDescriptorProto.getDescriptor())
        .forEach(message -> files.put(message.getFile().getName(), message.getFile()));
    try (InputStream in =
        OperationProto.class.getResourceAsStream("/dev/signalbox/api/api.binpb")) {
      // protoc writes each file after its imports.
      for (FileDescriptorProto file : FileDescriptorSet.parseFrom(in, options).getFileList()) {
        FileDescriptor[] imports =
            file.getDependencyList().stream().map(files::get).toArray(FileDescriptor[]::new);
        files.put(file.getName(), FileDescriptor.buildFrom(file, imports));
      }
    }
    return files.values().stream()
        .flatMap(file -> file.getServices().stream())
        .flatMap(service -> service.getMethods().stream())
        .toList();
  }

  public String name() {
    return name(rpc);
  }

  /** The same RPC with another request, which must succeed. */
  public MatrixRow with(String request) {
    return new MatrixRow(rpc, role, Scope.ALL, Status.Code.OK, request);
  }

  public Operation operation() {
    return Operation.of(rpc);
  }

  public boolean namesNamespace() {
    return scope == Scope.NAMED || scope == Scope.HIDDEN || json.contains("$");
  }

  public Message request(UnaryOperator<String> variables) throws IOException {
    Message.Builder request = DynamicMessage.newBuilder(rpc.getInputType());
    JsonFormat.parser()
        .merge(
            VARIABLE
                .matcher(json)
                .replaceAll(found -> Matcher.quoteReplacement(variables.apply(found.group(1)))),
            request);
    if (namesNamespace() && !json.contains("$")) {
      String[] template = operation().rule().getResource().split("/\\{|\\||}", -1);
      set(request, template[1], variables.apply(template[0]));
    }
    return request.build();
  }

  private static void set(Message.Builder message, String path, String text) {
    String[] parts = path.split("\\.", 2);
    FieldDescriptor field = message.getDescriptorForType().findFieldByName(parts[0]);
    Object value = text;
    if (parts.length > 1) {
      Message.Builder inner = message.newBuilderForField(field);
      set(inner, parts[1], text);
      value = inner.build();
    }
    message.setField(field, field.isRepeated() ? List.of(value) : value);
  }

  @Override
  public String toString() {
    return name(rpc) + " " + scope.name().toLowerCase(Locale.ROOT) + " " + json;
  }
}
