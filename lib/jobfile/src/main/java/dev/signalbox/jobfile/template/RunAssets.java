package dev.signalbox.jobfile.template;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.TaskFiles;
import dev.signalbox.jobfile.template.TemplateResult.Status;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Renders a job's asset templates with a run's parameters and variables. The run stores all inputs,
 * so rendering can be repeated on demand.
 */
public final class RunAssets {
  /** The total size limit when all files of a run and its nested jobs are requested. */
  private static final int RUN_BYTES_MAX = 32 * Assets.BYTES_MAX;

  private RunAssets() {}

  /** The rendered files that a task receives. */
  public static TaskFiles of(Run run, int task) {
    return of(run, run.assets(task), run.inputs(task).texts());
  }

  /** All files of a run. A nested job's files are under the name of the task that runs it. */
  public static TaskFiles of(Run run) {
    TaskFiles own = of(run, run.spec().assets(), run.submission().effectiveParams());
    Map<String, byte[]> all = new TreeMap<>(own.files());
    String problem = own.problem();
    long bytes = bytes(own);
    for (TaskSpec task : run.spec().tasks()) {
      if (problem.isEmpty()
          && task.action() instanceof Action.NestedJob job
          && !job.assets().isNone()) {
        TaskFiles nested = of(run, job.assets(), job.params());
        bytes += bytes(nested);
        if (bytes > RUN_BYTES_MAX) {
          return new TaskFiles(
              Map.of(),
              ErrorCode.TEMPLATE_RENDER_FAILED.message(
                  "the assets of this run and its nested jobs exceed the display limit of"
                      + " 32 MiB"));
        }
        nested.files().forEach((name, content) -> all.put(task.name() + "/" + name, content));
        problem = nested.problem();
      }
    }
    return new TaskFiles(all, problem);
  }

  private static TaskFiles of(Run run, Assets assets, Map<String, String> inputs) {
    Map<String, byte[]> files = assets.files();
    Map<String, byte[]> rendered = new TreeMap<>(files);
    var request = new TemplateRequest(false, files, values(run, inputs), run.createdMs());
    for (TemplateResult result : TemplatePool.SHARED.run(request)) {
      if (result.status() != Status.OK) {
        boolean unavailable = result.status() == Status.UNAVAILABLE;
        return new TaskFiles(
            Map.of(),
            (unavailable ? ErrorCode.TEMPLATE_PROCESS_FAILED : ErrorCode.TEMPLATE_RENDER_FAILED)
                .message(result.text()));
      }
      String name = result.template();
      rendered.remove(name);
      rendered.put(
          name.substring(0, name.length() - Assets.TEMPLATE.length()),
          result.text().getBytes(StandardCharsets.UTF_8));
    }
    return new TaskFiles(rendered, "");
  }

  private static long bytes(TaskFiles files) {
    return files.files().values().stream().mapToLong(content -> content.length).sum();
  }

  /** The values available to templates. Task outputs and secrets are excluded. */
  private static Map<String, String> values(Run run, Map<String, String> inputs) {
    Map<String, String> values = new TreeMap<>();
    inputs.forEach(
        (name, value) -> {
          if (ValueNames.isVariable(name)) {
            values.put("vars." + ValueNames.nameOfVariable(name), value);
          } else if (!name.contains(".")) {
            values.put("params." + name, value);
          }
        });
    for (String name : List.of("tick", "window.start", "window.end", "window.date")) {
      String value = inputs.get(name.replace('.', '_'));
      if (value != null) {
        values.put(name, value);
      }
    }
    values.put("run.id", run.id().toString());
    values.put("run.job", FullName.name(run.spec().name()));
    values.put("run.namespace", FullName.namespace(run.spec().name()));
    return values;
  }
}
