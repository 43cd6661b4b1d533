package dev.signalbox.jobfile;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.Container;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.FileSpec;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.Parameter;
import dev.signalbox.core.job.ResourceLimits;
import dev.signalbox.core.job.RetryPolicy;
import dev.signalbox.core.job.RunLimits;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.text.Spans;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A job as a document again, with each thing written in one way and what is as usual left out. Read
 * by {@link JobFile} it gives the same job.
 */
public final class JobWriter {
  private JobWriter() {}

  /** The document as maps, lists and texts. */
  public static Map<String, Object> document(JobSpec job, int priority) {
    Map<String, Object> document = new LinkedHashMap<>();
    String namespace = FullName.namespace(job.name());
    if (!namespace.equals(FullName.DEFAULT)) {
      document.put("namespace", namespace);
    }
    document.put("name", FullName.name(job.name()));
    Map<String, Object> params = new LinkedHashMap<>();
    job.parameters()
        .forEach(each -> params.put(each.name(), parameter(each, job.params().get(each.name()))));
    job.params().forEach(params::putIfAbsent);
    if (!params.isEmpty()) {
      document.put("params", params);
    }
    if (!job.queue().equals(JobSpec.QUEUE_DEFAULT)) {
      document.put("queue", FullName.within(namespace, job.queue()));
    }
    if (job.limits().ofRuns()) {
      document.put(LimitsReader.CONCURRENCY, concurrency(job.limits()));
    }
    if (priority != 0) {
      document.put("priority", Integer.toString(priority));
    }
    put(document, LimitsReader.EXPECTED, job.limits().expectedMs());
    put(document, LimitsReader.DEADLINE, job.limits().deadlineMs());
    put(document, "timeout", job.timeoutMs());
    if (!job.assets().isNone()) {
      document.put(AssetReader.KEY, assets(job.assets()));
    }
    Map<String, Object> tasks = new LinkedHashMap<>();
    job.tasks().forEach(task -> tasks.put(task.name(), task(task, namespace)));
    document.put("tasks", tasks);
    return document;
  }

  private static Map<String, Object> assets(Assets assets) {
    Map<String, Object> document = new LinkedHashMap<>();
    assets
        .files()
        .forEach(
            (name, bytes) -> {
              String text = new String(bytes, StandardCharsets.UTF_8);
              boolean exact = Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes);
              String code = Base64.getEncoder().encodeToString(bytes);
              document.put(name, exact ? text : Map.of("base64", code));
            });
    return document;
  }

  private static Map<String, Object> concurrency(RunLimits limits) {
    Map<String, Object> document = new LinkedHashMap<>();
    put(document, "key", limits.key());
    putNumber(document, "at-most", limits.atMost());
    if (limits.whenFull() != RunLimits.WhenFull.WAIT) {
      document.put("when-full", limits.whenFull().word());
    }
    return document;
  }

  private static Map<String, Object> parameter(Parameter parameter, @Nullable String value) {
    Map<String, Object> document = new LinkedHashMap<>();
    document.put("type", parameter.type().word());
    if (value != null && value.isEmpty()) {
      document.put("required", "false");
    } else if (value != null) {
      document.put("default", value);
    }
    if (!parameter.choices().isEmpty()) {
      document.put("choices", parameter.choices());
    }
    put(document, "help", parameter.help());
    return document;
  }

  private static Map<String, Object> task(TaskSpec task, String namespace) {
    Map<String, Object> document = new LinkedHashMap<>();
    if (!task.needs().isEmpty()) {
      document.put("needs", task.needs());
    }
    if (task.when().rule() != TriggerRule.ALL_SUCCEEDED) {
      document.put("when", task.when().rule().word());
    }
    put(document, "if", task.when().condition());
    if (task.fanOut().isDue()) {
      FanOut each = task.fanOut();
      document.put("for-each", each.over().isEmpty() ? each.items() : "${" + each.over() + "}");
      putNumber(document, "at-most", each.atMost());
    }
    action(task.action(), namespace, document);
    put(document, "env", task.env());
    put(document, "workdir", task.workdir());
    files(task.files(), document);
    if (!task.retry().equals(RetryPolicy.NONE)) {
      document.put("retries", retries(task.retry()));
    }
    put(document, "timeout", task.timeoutMs());
    if (task.graceMs() != TaskSpec.GRACE_MS_DEFAULT) {
      document.put("grace", Spans.text(task.graceMs()));
    }
    if (!task.limits().equals(ResourceLimits.NONE)) {
      document.put("limits", limits(task.limits()));
    }
    if (!task.runsOn().isEmpty()) {
      document.put("runs-on", task.runsOn());
    }
    if (!task.container().isNone()) {
      document.put("container", container(task.container()));
    }
    return document;
  }

  private static void files(FileSpec files, Map<String, Object> document) {
    put(document, "workdir", files.workspace());
    if (!files.sqlFile().isEmpty()) {
      document.put("sql", Map.of(FilesReader.SQL_FILE, files.sqlFile()));
    }
    if (!files.artifacts().isEmpty()) {
      document.put(FilesReader.ARTIFACTS, files.artifacts());
    }
    List<String> sources = files.sources();
    if (sources != null) {
      document.put(FilesReader.SOURCES, sources);
    }
  }

  private static Object container(Container container) {
    if (container.equals(Container.of(container.image()))) {
      return container.image();
    }
    Map<String, Object> document = new LinkedHashMap<>();
    document.put("image", container.image());
    if (container.pull() != Container.Pull.MISSING) {
      document.put("pull", container.pull().word());
    }
    if (!container.entrypoint().isEmpty()) {
      document.put("entrypoint", container.entrypoint());
    }
    put(document, "user", container.user());
    put(document, "network", container.network());
    if (!container.mounts().isEmpty()) {
      document.put("mounts", container.mounts());
    }
    putNumber(document, "memory", container.memoryBytes());
    if (container.cpuMillis() > 0) {
      document.put("cpus", decimal(container.cpuMillis() / 1_000.0));
    }
    return document;
  }

  private static void action(Action action, String namespace, Map<String, Object> document) {
    switch (action) {
      case Action.Command(List<String> argv) -> document.put("command", argv);
      case Action.Script(String text) -> document.put("script", text);
      case Action.Sql sql -> {
        document.put("sql", sql.text());
        if (!sql.datasource().equals(Datasource.DEFAULT)) {
          document.put("datasource", sql.datasource());
        }
        put(document, "setup", sql.setup());
        put(document, "parallel", sql.parallel() ? "true" : "");
        put(document, "retry", sql.retryStatement() ? "statement" : "");
      }
      case Action.Fake(String script) -> document.put("fake", script);
      case Action.SubJob job -> {
        document.put("job", FullName.within(namespace, job.name()));
        put(document, "params", job.params());
      }
      case Action.WaitFor wait -> document.put(Action.WaitFor.KIND, waitFor(wait));
    }
  }

  private static Map<String, Object> waitFor(Action.WaitFor wait) {
    Map<String, Object> document = new LinkedHashMap<>();
    put(document, "file", wait.file());
    put(document, "url", wait.url());
    put(document, "contains", wait.contains());
    if (wait.everyMs() != Action.WaitFor.EVERY_MS_DEFAULT) {
      put(document, "every", wait.everyMs());
    }
    return document;
  }

  private static Map<String, Object> retries(RetryPolicy retry) {
    Map<String, Object> document = new LinkedHashMap<>();
    document.put("count", Integer.toString(retry.count()));
    put(document, "delay", retry.delayMs());
    if (retry.multiplier() != 1) {
      document.put("multiplier", decimal(retry.multiplier()));
    }
    put(document, "delay-max", retry.delayMaxMs());
    if (retry.jitter() != 0) {
      document.put("jitter", decimal(retry.jitter()));
    }
    return document;
  }

  private static Map<String, Object> limits(ResourceLimits limits) {
    Map<String, Object> document = new LinkedHashMap<>();
    putNumber(document, "memory", limits.memoryBytes());
    if (limits.cpuSeconds() > 0) {
      document.put("cpu", Spans.text(limits.cpuSeconds() * 1_000));
    }
    putNumber(document, "open-files", limits.openFiles());
    putNumber(document, "file-size", limits.fileBytes());
    put(document, "umask", limits.umask());
    return document;
  }

  private static String decimal(double value) {
    return new BigDecimal(Double.toString(value)).stripTrailingZeros().toPlainString();
  }

  private static void put(Map<String, Object> document, String key, Map<String, String> values) {
    if (!values.isEmpty()) {
      document.put(key, values);
    }
  }

  private static void put(Map<String, Object> document, String key, String text) {
    if (!text.isEmpty()) {
      document.put(key, text);
    }
  }

  private static void put(Map<String, Object> document, String key, long ms) {
    if (ms > 0) {
      document.put(key, Spans.text(ms));
    }
  }

  private static void putNumber(Map<String, Object> document, String key, long value) {
    if (value > 0) {
      document.put(key, Long.toString(value));
    }
  }
}
