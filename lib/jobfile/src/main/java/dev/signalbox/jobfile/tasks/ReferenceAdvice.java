package dev.signalbox.jobfile.tasks;

import dev.signalbox.core.expression.SqlReference;

/** Suggests the reference that an invalid one probably means. */
final class ReferenceAdvice {
  private ReferenceAdvice() {}

  static String of(String text) {
    String meant =
        text.replaceAll("^[${\\s]+|[}\\s]+$", "")
            .replaceFirst("(?i)^(params?|(workflow\\.|inputs\\.)?parameters|inputs)\\.", "params.")
            .replaceFirst("^(var\\.value|var|env)\\.", "vars.")
            .replaceFirst(
                "^(tasks?|steps|needs|outputs)\\.([\\w-]+)\\.(outputs\\.(?:parameters\\.)?|vars\\.)?",
                "tasks.$2.")
            .replaceFirst("^(item\\b|taskrun\\.value|matrix\\.\\w+)", "each")
            .replaceFirst("^secret\\.", "secrets.")
            .replaceFirst("^ds$", "run.date")
            .replaceFirst("^ds_nodash$", "run.date | format %Y%m%d")
            .replaceFirst("^ts$", "run.time")
            .replaceFirst("^(?!each$)(?=\\w+$)", "params.");
    if (SqlReference.parse(meant).isPresent() || meant.matches("secrets\\.[\\w.-]+")) {
      return "write ${" + meant + "}";
    }
    if (meant.contains("|")) {
      return "the filters are add, format, length, min, max, join, json and identifier";
    }
    return meant.startsWith("run.")
        ? "a run has id, job, url, date, time, kind, trigger, latest, updates, failed and errors"
        : "write ${params.NAME}, ${vars.NAME} or ${tasks.TASK.NAME}";
  }
}
