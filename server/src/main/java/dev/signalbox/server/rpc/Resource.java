package dev.signalbox.server.rpc;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a call acts on.
 *
 * @param kind such as run, job, namespace or cluster
 * @param names empty if the request names none; several for a batch
 */
public record Resource(String kind, List<String> names) {
  public Resource {
    names = List.copyOf(names);
  }

  /** Expands {@link OperationRule#getResource} with the request, which is null if unread. */
  static Resource of(String template, @Nullable Message request) {
    String[] parts = template.split("/", 2);
    if (parts.length == 1) {
      return new Resource(template.isEmpty() ? "cluster" : template, List.of());
    }
    List<String> names = new ArrayList<>();
    if (parts[1].startsWith("{") && request != null) {
      List<String> paths = List.of(parts[1].substring(1, parts[1].length() - 1).split("\\|", -1));
      collect(request, paths, names);
    } else if (!parts[1].startsWith("{")) {
      names.add(parts[1]);
    }
    return new Resource(parts[0], names);
  }

  /**
   * Collects the values of the first field path that is set. Within a repeated field, the paths are
   * tried separately for each item.
   */
  private static void collect(Message message, List<String> paths, List<String> names) {
    int before = names.size();
    for (String head : paths.stream().map(path -> path.split("\\.", 2)[0]).distinct().toList()) {
      FieldDescriptor field =
          Objects.requireNonNull(message.getDescriptorForType().findFieldByName(head), head);
      List<String> below =
          paths.stream()
              .filter(path -> path.startsWith(head + "."))
              .map(path -> path.substring(head.length() + 1))
              .toList();
      Object value = message.getField(field);
      for (Object item : value instanceof List<?> items ? items : List.of(value)) {
        if (item instanceof Message inner) {
          collect(inner, below, names);
        } else if (!item.toString().isEmpty()) {
          names.add(item.toString());
        }
      }
      if (names.size() > before) {
        return;
      }
    }
  }
}
