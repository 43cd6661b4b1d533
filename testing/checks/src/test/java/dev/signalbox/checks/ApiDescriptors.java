package dev.signalbox.checks;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import dev.signalbox.api.v1.RunRequest;
import java.lang.reflect.Method;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The protobuf descriptors of a build, and the properties of them that clients depend on. */
final class ApiDescriptors {
  private ApiDescriptors() {}

  /** Every file of the api module, with its imports. */
  static FileDescriptorSet ofClassPath() throws Exception {
    Path module =
        Path.of(RunRequest.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    if (Files.isDirectory(module)) {
      return ofClasses(module);
    }
    try (FileSystem jar = FileSystems.newFileSystem(module)) {
      return ofClasses(jar.getPath("/"));
    }
  }

  private static FileDescriptorSet ofClasses(Path root) throws Exception {
    Map<String, FileDescriptorProto> protos = new LinkedHashMap<>();
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.sorted().toList()) {
        String name = root.relativize(file).toString().replace('/', '.');
        if (name.matches("[\\w.]+\\.class")) {
          Class<?> type = Class.forName(name.substring(0, name.lastIndexOf('.')));
          for (Method method : type.getDeclaredMethods()) {
            if (method.getName().equals("getDescriptor")
                && method.invoke(null) instanceof FileDescriptor descriptor) {
              addFile(descriptor, protos);
            }
          }
        }
      }
    }
    return FileDescriptorSet.newBuilder().addAllFile(protos.values()).build();
  }

  private static void addFile(FileDescriptor file, Map<String, FileDescriptorProto> protos) {
    file.getDependencies().forEach(imported -> addFile(imported, protos));
    protos.putIfAbsent(file.getName(), file.toProto());
  }

  /** One line for each property. A compatible change only adds lines. */
  static List<String> properties(FileDescriptorSet set) throws DescriptorValidationException {
    Map<String, FileDescriptor> files = new HashMap<>();
    List<String> lines = new ArrayList<>();
    for (FileDescriptorProto proto : set.getFileList()) {
      FileDescriptor[] imports =
          proto.getDependencyList().stream().map(files::get).toArray(FileDescriptor[]::new);
      FileDescriptor file = FileDescriptor.buildFrom(proto, imports);
      files.put(file.getName(), file);
      file.getMessageTypes().forEach(message -> addMessage(message, lines));
      file.getEnumTypes().forEach(type -> addEnum(type, lines));
      file.getServices()
          .forEach(service -> service.getMethods().forEach(rpc -> lines.add(signature(rpc))));
    }
    return lines;
  }

  private static String signature(MethodDescriptor rpc) {
    return "rpc %s(%s%s) returns (%s%s)"
        .formatted(
            rpc.getFullName(),
            rpc.isClientStreaming() ? "stream " : "",
            rpc.getInputType().getFullName(),
            rpc.isServerStreaming() ? "stream " : "",
            rpc.getOutputType().getFullName());
  }

  private static void addMessage(Descriptor message, List<String> lines) {
    lines.add("message " + message.getFullName());
    for (FieldDescriptor field : message.getFields()) {
      String name = field.getFullName();
      var oneof = field.getRealContainingOneof();
      lines.add(name + " has number " + field.getNumber());
      lines.add(name + " has type " + field.getType() + field.toProto().getTypeName());
      lines.add(name + " has JSON name " + field.getJsonName());
      lines.add(
          name
              + " is "
              + (field.isMapField() ? "a map" : field.isRepeated() ? "repeated" : "singular"));
      lines.add(name + " is in " + (oneof == null ? "no oneof" : "oneof " + oneof.getName()));
      if (field.hasPresence()) {
        lines.add(name + " has presence");
      }
    }
    message.getNestedTypes().forEach(nested -> addMessage(nested, lines));
    message.getEnumTypes().forEach(type -> addEnum(type, lines));
  }

  private static void addEnum(EnumDescriptor type, List<String> lines) {
    type.getValues().forEach(value -> lines.add(value.getFullName() + " = " + value.getNumber()));
  }
}
