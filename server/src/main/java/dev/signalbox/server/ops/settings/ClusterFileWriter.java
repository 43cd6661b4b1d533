package dev.signalbox.server.ops.settings;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.Maps;
import dev.signalbox.core.access.Connection;
import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.SharedValues;
import dev.signalbox.core.access.StoredSource;
import dev.signalbox.core.access.TaskVariables;
import dev.signalbox.core.auth.AuthState;
import dev.signalbox.core.auth.Grants;
import dev.signalbox.core.auth.GroupBinding;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.collect.ByName;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.queue.NamespaceLoad;
import dev.signalbox.core.queue.ReadyQueues;
import dev.signalbox.core.queue.RunQueue;
import dev.signalbox.core.setting.Setting;
import dev.signalbox.core.state.State;
import dev.signalbox.jobfile.yaml.YamlStyle;
import dev.signalbox.server.raft.replica.ReplicatedState;
import dev.signalbox.wire.GrantMessages;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts the replicated state to the entries of a cluster file, and those to YAML. */
final class ClusterFileWriter {
  static final String DEFAULT_POLICY = "default-policy";
  static final String NAMESPACES = "namespaces";
  static final String KIND = "kind";

  private static final ObjectMapper JSON = new ObjectMapper();

  /** What a cluster file describes, captured in constant time. */
  private record Frozen(
      AuthState auth,
      ByName<NamespaceLoad> namespaces,
      Collection<RunQueue> queues,
      ByName<Integer> pools,
      SharedValues values) {
    static Frozen of(State state) {
      ReadyQueues ready = state.readyQueues();
      return new Frozen(
          state.auth(),
          ready.namespaces().all(),
          ready.queues(),
          ready.pools().sizes(),
          state.values());
    }
  }

  private ClusterFileWriter() {}

  /**
   * The entries with their values. Queues of the configuration file, and variables that tasks have
   * set, are not among them.
   */
  static SortedMap<Item, Object> items(ReplicatedState replica, Runnable checkpoint) {
    Frozen state = replica.read(Frozen::of);
    SortedMap<Item, Object> items = new TreeMap<>();
    Stream.<Setting>concat(
            state.auth().all(GroupBinding.KIND), state.auth().all(NamespacePolicy.KIND))
        .forEach(setting -> items.put(item(setting), value(setting)));
    state
        .namespaces()
        .values()
        .filter(each -> each.weight() != NamespaceLoad.WEIGHT_DEFAULT)
        .forEach(each -> items.put(new Item(Item.Kind.WEIGHT, each.name()), each.weight()));
    state.queues().stream()
        .filter(RunQueue::own)
        .forEach(each -> items.put(new Item(Item.Kind.QUEUE, each.name()), each.concurrency()));
    state
        .pools()
        .entries()
        .forEach(each -> items.put(new Item(Item.Kind.POOL, each.getKey()), each.getValue()));
    for (SharedValue value : state.values().all()) {
      checkpoint.run();
      switch (value.kind()) {
        case SECRET -> items.put(new Item(Item.Kind.SECRET, value.name()), "");
        case DATA_SOURCE -> items.put(new Item(Item.Kind.CONNECTION, value.name()), value(value));
        case VARIABLE -> {
          if (!TaskVariables.isSetByTask(value)) {
            items.put(new Item(Item.Kind.VARIABLE, value.name()), value(value));
          }
        }
        case RETIRED_SECRET -> {}
      }
    }
    return items;
  }

  static Item item(Setting setting) {
    return new Item(
        setting instanceof GroupBinding ? Item.Kind.GROUP : Item.Kind.POLICY, setting.key());
  }

  static Object value(Setting setting) {
    return setting instanceof GroupBinding binding
        ? GrantMessages.messages(binding.grants()).stream()
            .map(grant -> grant.getRole() + ":" + grant.getNamespace())
            .collect(Collectors.toCollection(ArrayList::new))
        : PolicyKeys.write((NamespacePolicy) setting);
  }

  static Object value(SharedValue value) {
    if (value.kind() == SharedValue.Kind.VARIABLE) {
      return value.text();
    }
    Connection connection = StoredSource.of(value).connection("");
    Map<String, String> map = new LinkedHashMap<>(Map.of(KIND, connection.kind()));
    map.putAll(new TreeMap<>(connection.options()));
    return map;
  }

  static String text(SortedMap<Item, Object> items) {
    Map<String, Object> groups = new TreeMap<>();
    Map<String, Map<Item.Kind, SortedMap<String, Object>>> namespaces = new TreeMap<>();
    items.forEach(
        (item, value) -> {
          if (item.kind() == Item.Kind.GROUP) {
            groups.put(item.name(), value);
          } else {
            namespaces
                .computeIfAbsent(
                    isSingle(item.kind()) ? item.name() : FullName.namespace(item.name()),
                    _ -> new TreeMap<>())
                .computeIfAbsent(item.kind(), _ -> new TreeMap<>())
                .put(FullName.name(item.name()), value);
          }
        });
    Map<String, Object> file = new LinkedHashMap<>(Map.of("version", 1));
    if (!groups.isEmpty()) {
      file.put(Item.Kind.GROUP.key(), groups);
    }
    if (namespaces.remove(Grants.EVERY) != null) {
      file.put(DEFAULT_POLICY, items.get(new Item(Item.Kind.POLICY, Grants.EVERY)));
    }
    file.put(
        NAMESPACES, new TreeMap<>(Maps.transformValues(namespaces, ClusterFileWriter::namespace)));
    return YamlStyle.dump(file);
  }

  /** Whether a namespace has at most one entry of this kind. */
  private static boolean isSingle(Item.Kind kind) {
    return kind == Item.Kind.WEIGHT || kind == Item.Kind.POLICY;
  }

  private static Map<String, Object> namespace(Map<Item.Kind, SortedMap<String, Object>> kinds) {
    Map<String, Object> map = new LinkedHashMap<>();
    kinds.forEach(
        (kind, entries) ->
            map.put(
                kind.key(),
                isSingle(kind)
                    ? entries.firstEntry().getValue()
                    : kind == Item.Kind.SECRET ? new ArrayList<>(entries.keySet()) : entries));
    return map;
  }

  /** One entry's value, as a plan shows it. */
  static String text(Object value) {
    return value instanceof Map<?, ?> map
        ? map.entrySet().stream()
            .map(entry -> entry.getKey() + ": " + JSON.valueToTree(entry.getValue()))
            .collect(Collectors.joining("\n"))
        : JSON.valueToTree(value).toString();
  }
}
