package dev.signalbox.core.access;

import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FullName;

/**
 * A value that all jobs of a namespace may use.
 *
 * @param kind what it is
 * @param name its full name, with the namespace
 * @param text the value; of a secret its sealed form
 * @param author who has set it last, as they say
 * @param timeMs and when
 */
public record SharedValue(Kind kind, String name, String text, String author, long timeMs) {
  /** Ordinals are part of the disk format: add at the end only. */
  public enum Kind {
    SECRET,
    VARIABLE,
    /** Internal, and never set by a user: see {@link RetiredSecrets}. */
    RETIRED_SECRET,
    /** The text is that of a {@link StoredSource}. */
    DATA_SOURCE
  }

  public SharedValue {
    FullName.require("value", name);
    author = Bounds.cut(author, Bounds.NAME_CHARS_MAX);
  }
}
