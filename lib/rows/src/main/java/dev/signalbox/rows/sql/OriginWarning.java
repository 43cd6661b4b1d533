package dev.signalbox.rows.sql;

import dev.signalbox.core.job.JobOrigin;
import dev.signalbox.core.warning.WarningCode;
import java.util.Optional;

/** Warnings for the places where releases 0.5 and 0.6 give a job different results. */
public final class OriginWarning {
  private static final String KEY = "\"rules: 0.6\"";

  private OriginWarning() {}

  /** Takes a clause for what each release does. Empty for a job that was written for 0.6. */
  public static Optional<String> of(JobOrigin origin, String before, String now) {
    return switch (origin) {
      case CURRENT -> Optional.empty();
      case BEFORE_0_6 ->
          Optional.of(
              "%s%s, as in release 0.5. With %s in the job file, %s."
                  .formatted(WarningCode.RELEASE_KEPT_RESULT.prefix(), before, KEY, now));
      case UNKNOWN ->
          Optional.of(
              WarningCode.RELEASE_CHANGED_RESULT.prefix()
                  + JobOrigin.warning("in release 0.5, " + before + ". Now " + now)
                  + ".");
    };
  }
}
