package dev.signalbox.jobfile.tasks;

import dev.signalbox.core.expression.SqlReference;

/** Suggests the reference that an invalid one probably means. */
final class ReferenceAdvice {
  /** Ends in a field that needs quotes. A text with operators is more likely a formula. */
  private static final String UNQUOTED_FIELD =
      "^((?:each|params\\.\\w+|tasks\\.[\\w-]+\\.\\w+)(?:\\.[\\w-]+)*)"
          + "\\.([\\p{L}\\w@#$ .]*[\\p{L}\\w])$";

  private ReferenceAdvice() {}

  static String of(String text) {
    String meant =
        text.replaceAll("^[${\\s]+|[}\\s]+$", "")
            .replaceFirst("(?i)^(params?|(workflow\\.|inputs\\.)?parameters|inputs)\\.", "params.")
            .replaceFirst("^(var\\.value|var|env)\\.", "vars.")
            .replaceFirst(
                "^(tasks?|steps|needs|outputs)\\.([\\w-]+)\\.(outputs\\.(?:parameters\\.)?|vars\\.|row\\.)?",
                "tasks.$2.")
            .replaceFirst("^(item\\b|taskrun\\.value|matrix\\.\\w+)", "each")
            .replaceFirst("^secret\\.", "secrets.")
            .replaceFirst("^secret\\(['\"](.*)['\"]\\)$", "secrets.$1")
            .replaceFirst(
                "^(github\\.run_id|execution\\.id|workflow\\.(name|uid)|dag_run\\.run_id)$",
                "run.id")
            .replaceFirst("^(github\\.workflow|flow\\.id|dag\\.dag_id)$", "run.job")
            .replaceFirst("^(workflow|run)\\.status$", "run.state")
            .replaceFirst("^workflow\\.failures$", "run.failed")
            .replaceFirst("^macros\\.ds_add\\(ds, *(-?\\d+)\\)$", "run.date | add $1d")
            .replaceFirst("^(trigger\\.date|execution\\.startDate).*", "run.time | format %F")
            .replaceFirst("^\\w+\\.xcom_pull\\(\\w*=?['\"]([\\w-]+).*", "tasks.$1.NAME")
            .replaceFirst("^ds$", "run.date")
            .replaceFirst("^ds_nodash$", "run.date | format %Y%m%d")
            .replaceFirst("^ts$", "run.time")
            .replaceFirst("^(?!each$)(?=\\w+$)", "params.");
    if (SqlReference.parse(meant).isEmpty()) {
      meant = meant.replaceFirst(UNQUOTED_FIELD, "$1[\"$2\"]");
    }
    if (SqlReference.parse(meant).isPresent() || meant.matches("secrets\\.[\\w.-]+")) {
      boolean bare = meant.startsWith("params.") && !text.contains(".");
      return "write ${"
          + meant
          + "}"
          + (bare
              ? " for a parameter, or ${tasks.TASK.NAME} for an output"
              : text.contains("inputs.parameters.")
                  ? " for a parameter, or ${each} for a loop's item"
                  : meant.startsWith("tasks.")
                      ? ", an output that the task writes to $SIGNALBOX_VALUES"
                      : "");
    }
    if (meant.contains("|")) {
      return "the filters are add, format, length, list, min, max, join, json, identifier and table";
    }
    return meant.startsWith("run.")
        ? "a run has id, job, url, date, time, kind, trigger, latest, updates, failed and errors"
        : "write ${params.NAME}, ${vars.NAME} or ${tasks.TASK.NAME}";
  }
}
