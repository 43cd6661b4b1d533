package dev.signalbox.jobfile.yaml;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.text.Nearest;
import dev.signalbox.jobfile.yaml.Problem.Place;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/** Collects problems, so that they can be reported together. */
public final class Problems {
  static final int MAX = 50;

  /** A quoted value longer than this is cut in messages. */
  private static final int QUOTED_CHARS_MAX = 60;

  private static final Pattern CONTROL = Pattern.compile("[\\x00-\\x1f\\x7f-\\x9f]");

  private final List<Problem> found = new ArrayList<>();
  private int beyond;
  private KeyRules keyRules = KeyRules.PLAIN;

  public void use(KeyRules rules) {
    keyRules = rules;
  }

  KeyRules keyRules() {
    return keyRules;
  }

  public void add(Place place, ErrorCode code, String message) {
    if (found.size() < MAX) {
      found.add(new Problem(place, code, message));
    } else {
      beyond++;
    }
  }

  public int count() {
    return found.size() + beyond;
  }

  public boolean isEmpty() {
    return found.isEmpty();
  }

  /** All problems, in file order. */
  public List<Problem> all() {
    List<Problem> all = new ArrayList<>(found);
    all.sort(Comparator.comparing(Problem::place));
    if (beyond > 0) {
      Problem last = all.getLast();
      all.add(
          new Problem(last.place(), ErrorCode.JOB_TOO_LARGE, "and " + beyond + " more problems"));
    }
    return all;
  }

  /** Quotes a value for an error message, truncating it if it is long. */
  public static String quote(String value) {
    // Messages end up in logs, so the login of a URL is hidden.
    String shown = printable(value).replaceAll("://[^/@\\s]{0,200}:[^/@\\s]{1,200}@", "://…@");
    return '"'
        + (shown.length() <= QUOTED_CHARS_MAX ? shown : shown.substring(0, QUOTED_CHARS_MAX) + "…")
        + '"';
  }

  /** Replaces control characters, which could affect a terminal. */
  public static String printable(String text) {
    return CONTROL.matcher(text).replaceAll("?");
  }

  /** A message suffix about no-break spaces, which are common in text copied from web pages. */
  public static String noBreakSpace(String text) {
    return text.indexOf('\u00a0') < 0 ? "" : "; replace the no-break spaces (U+00A0) with spaces";
  }

  /** A "Did you mean" suffix for a message. */
  public static String hint(String word, Collection<String> known) {
    return Nearest.sentence(word, known);
  }
}
