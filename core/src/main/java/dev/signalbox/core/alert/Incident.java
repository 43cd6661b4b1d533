package dev.signalbox.core.alert;

import dev.signalbox.core.registry.AlertEvent;
import dev.signalbox.core.registry.JobMetadata;

/**
 * An occurrence that an alert reports.
 *
 * @param job empty if it is about a server
 * @param run the run's number; 0 if it has not begun
 * @param timeMs wall time, in milliseconds since 1970
 * @param detail why a run failed, or what preceded a recovery
 * @param server the id of the affected server, or empty
 * @param metadata the job's metadata at that time, so that a resent message is identical
 * @param work the run's window, key, file or parameters; may be empty
 */
public record Incident(
    AlertEvent event,
    String job,
    long run,
    long timeMs,
    String detail,
    String server,
    JobMetadata metadata,
    String work,
    Unresolved unresolved) {
  /** Marks {@code server} as a cluster component instead of an id, as in {@code :backup}. */
  public static final String COMPONENT = ":";

  /** Precedes the id of a token that needs replacement, as the name of a component. */
  public static final String TOKEN = "token ";

  /** Ends the detail of a recovery that no run has caused. */
  public static final String DISMISSED = "was dismissed";

  public Incident(
      AlertEvent event, String job, long run, long timeMs, String detail, String server) {
    this(event, job, run, timeMs, detail, server, JobMetadata.NONE, "", Unresolved.NONE);
  }

  public Incident(AlertEvent event, String job, long run, long timeMs, String detail) {
    this(event, job, run, timeMs, detail, "");
  }

  public static Incident ofServer(String id, boolean down, long timeMs, String detail) {
    return new Incident(down ? AlertEvent.FAILURE : AlertEvent.RECOVERY, "", 0, timeMs, detail, id);
  }

  /** The affected cluster component, or empty. */
  public String component() {
    return server.startsWith(COMPONENT) ? server.substring(COMPONENT.length()) : "";
  }

  Incident with(JobMetadata other) {
    return new Incident(event, job, run, timeMs, detail, server, other, work, unresolved);
  }

  public Incident ofJob(String name) {
    return new Incident(event, name, run, timeMs, detail, server, metadata, work, unresolved);
  }

  public Incident with(String piece, Unresolved others) {
    return new Incident(event, job, run, timeMs, detail, server, metadata, piece, others);
  }

  /** Whether a job works again, although some of its failures are unresolved. */
  public boolean isPartialRecovery() {
    return event == AlertEvent.RECOVERY && unresolved.count() > 0;
  }
}
