package dev.signalbox.server.rpc;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.signalbox.api.v1.OperationProto;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The comments of the .proto files, which generated descriptors do not have. */
public final class ApiComments {
  private static final String RESOURCE = "/dev/signalbox/api/api.binpb";

  private final Map<String, String> byName = new HashMap<>();

  public ApiComments() {
    try (InputStream in =
        Objects.requireNonNull(OperationProto.class.getResourceAsStream(RESOURCE))) {
      for (FileDescriptorProto file : FileDescriptorSet.parseFrom(in).getFileList()) {
        for (var place : file.getSourceCodeInfo().getLocationList()) {
          String text = (place.getLeadingComments() + place.getTrailingComments()).strip();
          if (!text.isEmpty() && place.getPathCount() % 2 == 0) {
            byName.put(name(file, place.getPathList()), text.replaceAll("\\s+", " "));
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Resolves a protobuf source path (pairs of field number and index) to a full name. */
  private static String name(FileDescriptorProto file, List<Integer> path) {
    StringBuilder name = new StringBuilder(file.getPackage());
    Message at = file;
    for (int i = 0; i < path.size(); i += 2) {
      FieldDescriptor list = at.getDescriptorForType().findFieldByNumber(path.get(i));
      at = (Message) at.getRepeatedField(list, path.get(i + 1));
      name.append('.').append(at.getField(at.getDescriptorForType().findFieldByName("name")));
    }
    return name.toString();
  }

  /** The declaration's comment as one line; empty if there is none. */
  public String of(Descriptors.GenericDescriptor declaration) {
    return byName.getOrDefault(declaration.getFullName(), "");
  }
}
