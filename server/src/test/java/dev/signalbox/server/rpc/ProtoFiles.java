package dev.signalbox.server.rpc;

import com.google.protobuf.Any;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.Empty;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.Timestamp;
import dev.signalbox.api.v1.OperationProto;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Every .proto file of the api module. A new file needs no entry here. */
public final class ProtoFiles {
  private final Map<String, FileDescriptorProto> sources = new TreeMap<>();
  private final Map<String, FileDescriptor> built = new HashMap<>();

  private ProtoFiles() {}

  /** The public API first, then that of other systems' clients, then the internal one. */
  public static List<FileDescriptor> all() {
    ProtoFiles files = new ProtoFiles();
    ExtensionRegistry options = ExtensionRegistry.newInstance();
    OperationProto.registerAllExtensions(options);
    try (InputStream in =
        OperationProto.class.getResourceAsStream("/dev/signalbox/api/api.binpb")) {
      FileDescriptorSet.parseFrom(in, options)
          .getFileList()
          .forEach(file -> files.sources.put(file.getName(), file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Stream.of(
            Any.getDescriptor(),
            Duration.getDescriptor(),
            Empty.getDescriptor(),
            Timestamp.getDescriptor(),
            FileDescriptorProto.getDescriptor())
        .forEach(message -> files.built.put(message.getFile().getName(), message.getFile()));
    return files.sources.keySet().stream()
        .sorted(Comparator.comparingInt(ProtoFiles::rank))
        .map(files::build)
        .toList();
  }

  private static int rank(String file) {
    return file.equals("signalbox/v1/signalbox.proto")
        ? 0
        : file.startsWith("signalbox/v1") ? 1 : file.contains("members") ? 3 : 2;
  }

  private FileDescriptor build(String name) {
    FileDescriptor file = built.get(name);
    if (file == null) {
      FileDescriptorProto source = Objects.requireNonNull(sources.get(name), name);
      try {
        file =
            FileDescriptor.buildFrom(
                source,
                source.getDependencyList().stream()
                    .map(this::build)
                    .toArray(FileDescriptor[]::new));
      } catch (Descriptors.DescriptorValidationException e) {
        throw new IllegalStateException(e);
      }
      built.put(name, file);
    }
    return file;
  }

  public static List<Descriptors.MethodDescriptor> rpcs() {
    return all().stream()
        .flatMap(file -> file.getServices().stream())
        .flatMap(service -> service.getMethods().stream())
        .toList();
  }
}
