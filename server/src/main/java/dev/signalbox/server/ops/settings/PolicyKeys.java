package dev.signalbox.server.ops.settings;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MapEntry;
import dev.signalbox.api.v1.Policy;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.text.ByteSizes;
import dev.signalbox.jobfile.yaml.Fields;
import dev.signalbox.server.security.auth.PolicyService;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A policy in a cluster file. Its keys are the options of {@code namespace policy set}. */
final class PolicyKeys {
  private static final int TEXT_BYTES_MAX = 4_096;

  private static final List<FieldDescriptor> FIELDS =
      Policy.getDescriptor().getFields().stream()
          .filter(field -> !List.of("namespace", "warnings").contains(field.getName()))
          .toList();

  static final List<String> NAMES = FIELDS.stream().map(PolicyKeys::key).toList();

  private PolicyKeys() {}

  private static String key(FieldDescriptor field) {
    return field.getName().replace("_bytes", "").replace('_', '-');
  }

  /** Leaves out the keys that have their default. */
  static Map<String, Object> write(NamespacePolicy stored) {
    Policy policy = PolicyService.settings(stored);
    Map<String, Object> map = new LinkedHashMap<>();
    for (FieldDescriptor field : FIELDS) {
      Object value = policy.getAllFields().get(field);
      if (value == null || (stored.runsAsServer() && value.equals(List.of(NamespacePolicy.ANY)))) {
        continue;
      }
      map.put(
          key(field),
          switch (value) {
            case Long bytes -> ByteSizes.exact(bytes);
            case List<?> entries when field.isMapField() -> amounts(entries);
            case List<?> names -> new ArrayList<>(names);
            default -> value;
          });
    }
    return map;
  }

  private static Map<Object, Object> amounts(List<?> entries) {
    Map<Object, Object> amounts = new TreeMap<>();
    for (Object each : entries) {
      var entry = (MapEntry<?, ?>) each;
      amounts.put(entry.getKey(), entry.getValue());
    }
    return amounts;
  }

  static Policy read(String namespace, Fields map) {
    Policy.Builder policy = Policy.newBuilder().setNamespace(namespace);
    for (FieldDescriptor field : FIELDS) {
      String key = key(field);
      if (!map.has(key)) {
        continue;
      }
      if (field.isMapField()) {
        ClusterFileReader.texts(map, key)
            .forEach((name, amount) -> putAmount(policy, field, name, amount));
      } else if (field.isRepeated()) {
        map.items(key, _ -> true, "a name").forEach(item -> policy.addRepeatedField(field, item));
      } else {
        scalar(map, key, field).ifPresent(value -> policy.setField(field, value));
      }
    }
    return policy.build();
  }

  private static void putAmount(
      Policy.Builder policy, FieldDescriptor field, String name, String amount) {
    if (field.getNumber() == Policy.RESOURCES_MAX_FIELD_NUMBER) {
      policy.putResourcesMax(name, amount);
    } else {
      policy.putDefaultResources(name, amount);
    }
  }

  private static Optional<?> scalar(Fields map, String key, FieldDescriptor field) {
    return switch (field.getJavaType()) {
      case INT -> map.parsed(key, ClusterFileReader::number, ClusterFileReader.NUMBER);
      case LONG ->
          map.parsed(key, text -> ByteSizes.parse(text).stream().boxed().findAny(), ByteSizes.FORM);
      default -> Optional.of(map.value(key, TEXT_BYTES_MAX));
    };
  }
}
