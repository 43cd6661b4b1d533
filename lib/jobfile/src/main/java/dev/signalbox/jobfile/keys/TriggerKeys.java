package dev.signalbox.jobfile.keys;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.expression.Condition;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.registry.After;
import dev.signalbox.core.registry.OnEvent;
import dev.signalbox.jobfile.yaml.Fields;
import dev.signalbox.jobfile.yaml.YamlNode;
import java.util.List;
import java.util.Optional;

/** The keys of {@code after} and {@code on}: the jobs and the event that a run waits for. */
public final class TriggerKeys {
  static final KeyTable<Void> AFTER = new KeyTable<>("after");
  private static final Key<Void, Object> JOBS =
      AFTER
          .key("jobs", Type.anyOf(Type.STRING, Type.STRINGS), "The registered jobs to wait for.")
          .required();
  private static final Key<Void, Long> TIMEOUT =
      AFTER.key("timeout", Type.DURATION, "How long to wait before the run fails.");

  private static final KeyTable<Void> ON = new KeyTable<>("on");
  private static final Key<Void, String> EVENT =
      ON.key("event", Type.text(Bounds.NAME_CHARS_MAX), "The name of the event.").required();
  private static final Key<Void, String> IF =
      ON.key(
          "if",
          Type.text(Condition.BYTES_MAX),
          "A condition on the event's fields, such as `params.kind == \"orders\"`.");

  static final Type<OnEvent> ON_TYPE =
      Type.anyOf(Type.STRING, ON.type()).as(OnEvent.NONE, TriggerKeys::on);

  private TriggerKeys() {}

  /** Reads a job, a list of jobs, or a map. Names without a namespace get this one. */
  public static After after(Fields job, String key, String namespace) {
    if (!job.holds(key, YamlNode.Mapping.class)) {
      return job.has(key) ? new After(jobs(job, key, namespace), 0) : After.NOTHING;
    }
    Fields map = job.nested(key, AFTER.names());
    return new After(
        JOBS.isIn(map) ? jobs(map, JOBS.name(), namespace) : List.of(), TIMEOUT.get(map));
  }

  private static List<String> jobs(Fields fields, String key, String namespace) {
    YamlNode node = fields.node(key).orElseThrow();
    List<String> names =
        node.items().stream().map(item -> FullName.in(namespace, item.text())).distinct().toList();
    if (names.isEmpty()
        || names.size() > After.JOBS_MAX
        || !names.stream().allMatch(FullName::is)) {
      fields.report(
          key,
          node,
          ErrorCode.JOB_INVALID_VALUE,
          "must name 1 to " + After.JOBS_MAX + " registered jobs");
      return List.of();
    }
    return names;
  }

  private static Optional<OnEvent> on(Fields job, String key) {
    YamlNode node = job.node(key).orElseThrow();
    String event = node.text();
    String condition = "";
    if (node instanceof YamlNode.Mapping) {
      Fields map = job.nested(key, ON.names());
      event = EVENT.find(map).orElse("");
      condition = IF.get(map);
    }
    if (!Bounds.isName(event)) {
      job.report(key, node, ErrorCode.JOB_INVALID_VALUE, "must name an event");
      return Optional.empty();
    }
    Condition.problem(condition)
        .ifPresent(
            why ->
                job.report(
                    key, node, ErrorCode.JOB_INVALID_VALUE, "has an invalid \"if\": " + why));
    return Optional.of(new OnEvent(event, condition));
  }
}
