package dev.signalbox.core.budget;

import java.util.Locale;

/** The kinds of replicated state that belong to a namespace. */
public enum StateKind {
  RUNS("live runs", "wait for them, or: signalbox cancel RUN"),
  JOBS("registered jobs", "signalbox job delete JOB"),
  TASK_STATE("task state", "signalbox state clear JOB --all"),
  DATASETS("datasets", "signalbox dataset delete DATASET"),
  PENDING_UPDATES("pending updates", "signalbox dataset discard JOB"),
  NOTES("notes", "signalbox note RUN --delete ID"),
  VALUES("variables, secrets and data sources", "signalbox variable|secret|datasource delete NAME"),
  BACKFILLS("backfills", "signalbox backfill cancel ID"),
  QUEUES("queues", "signalbox queue delete QUEUE"),
  POOLS("pools", "signalbox pool delete POOL"),
  TOKENS("API tokens", "signalbox auth token revoke ID; a token leaves 7 days later"),
  REQUEST_IDS("request ids", "they expire after 24 hours");

  private final String description;
  private final String remedy;

  StateKind(String description, String remedy) {
    this.description = description;
    this.remedy = remedy;
  }

  /** The name of this kind in the API and in metrics, such as {@code task-state}. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public String description() {
    return description;
  }

  /** Advice for users on how to free this kind of state. */
  public String remedy() {
    return remedy;
  }
}
