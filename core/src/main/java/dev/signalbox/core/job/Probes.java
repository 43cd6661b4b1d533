package dev.signalbox.core.job;

import java.util.regex.Pattern;

/** The valid targets and intervals of an {@link Action.Probe}. */
public final class Probes {
  public static final long EVERY_MS_DEFAULT = 30_000;
  public static final long EVERY_MS_MIN = 1_000;

  private static final Pattern URL = Pattern.compile("(https?://[^/@\\s]+(/\\S*)?|\\$\\{\\S+)");

  private Probes() {}

  /** Whether the text may be a probe's URL. Logs and messages show it, so it has no password. */
  public static boolean isUrl(String text) {
    return URL.matcher(text).matches();
  }

  /** Whether the path is absolute, or may be once its references are replaced. */
  public static boolean isAbsolute(String path) {
    return path.startsWith("/") || path.startsWith("${");
  }
}
