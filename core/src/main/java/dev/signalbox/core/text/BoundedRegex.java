package dev.signalbox.core.text;

import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A regular expression without back-references or look-around. The state machine uses it, so its
 * work is bounded, and its result does not depend on the size of a thread's stack.
 */
public final class BoundedRegex {
  public static final int CHARS_MAX = 256;
  private static final int STEPS_MAX = 200_000;
  private static final Pattern ATOM =
      Pattern.compile(
          "\\[\\^?(?:\\\\.|[^\\]\\[\\\\])++]|\\\\[pP]\\{\\w+}|\\\\[dDsSwWtnr\\W]|[^\\\\\\[()|*+?{]");
  private static final Pattern COUNT =
      Pattern.compile("(?:([*+?])|\\{([0-9]{1,4})(,([0-9]{1,4})?)?})\\??");

  /** Maps the positions at which a part may start to those at which it may end. */
  private interface Part extends UnaryOperator<Set<Integer>> {}

  private final String regex;
  private final String text;
  private int at;
  private int steps;

  private BoundedRegex(String regex, String text) {
    this.regex = regex;
    this.text = text;
  }

  public static boolean isValid(String regex) {
    try {
      var _ = matches(regex, "");
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /**
   * Whether the whole text matches. A match that needs too many steps fails. Throws {@link
   * IllegalArgumentException} for an invalid expression.
   */
  public static boolean matches(String regex, String text) {
    require(regex.length() <= CHARS_MAX);
    BoundedRegex parser = new BoundedRegex(regex, text);
    Part whole = parser.alternatives();
    require(parser.at == regex.length());
    return whole.apply(Set.of(0)).contains(text.length());
  }

  private Part alternatives() {
    Part first = sequence();
    if (!take("|")) {
      return first;
    }
    Part others = alternatives();
    return starts -> {
      Set<Integer> ends = new TreeSet<>(first.apply(starts));
      ends.addAll(others.apply(starts));
      return ends;
    };
  }

  private Part sequence() {
    if (at == regex.length() || regex.startsWith("|", at) || regex.startsWith(")", at)) {
      return starts -> starts;
    }
    Part first = counted(atom());
    Part rest = sequence();
    return starts -> rest.apply(first.apply(starts));
  }

  private Part atom() {
    if (take("(?:") || take("(")) {
      Part group = alternatives();
      require(take(")"));
      return group;
    }
    Matcher atom = ATOM.matcher(regex).region(at, regex.length());
    require(atom.lookingAt());
    at = atom.end();
    Matcher one = Pattern.compile(atom.group()).matcher(text).useAnchoringBounds(false);
    return starts -> {
      Set<Integer> ends = new TreeSet<>();
      for (int start : starts) {
        if (spend(1) && one.region(start, text.length()).lookingAt()) {
          ends.add(one.end());
        }
      }
      return ends;
    };
  }

  private Part counted(Part part) {
    Matcher count = COUNT.matcher(regex).region(at, regex.length());
    if (!count.lookingAt()) {
      return part;
    }
    at = count.end();
    String sign = count.group(1);
    if (sign != null) {
      return starts ->
          repeat(part, starts, sign.equals("+") ? 1 : 0, sign.equals("?") ? 1 : STEPS_MAX);
    }
    int min = Integer.parseInt(count.group(2));
    int max =
        count.group(3) == null
            ? min
            : count.group(4) == null ? STEPS_MAX : Integer.parseInt(count.group(4));
    require(min <= max);
    return starts -> repeat(part, starts, min, max);
  }

  private Set<Integer> repeat(Part part, Set<Integer> starts, int min, int max) {
    Set<Integer> ends = new TreeSet<>();
    Set<Integer> next = starts;
    for (int done = 0; done <= max && !next.isEmpty() && spend(next.size()); done++) {
      if (done >= min) {
        ends.addAll(next);
      }
      next = new TreeSet<>(part.apply(next));
      next.removeIf(ends::contains);
    }
    return ends;
  }

  private boolean spend(int count) {
    steps = Math.min(STEPS_MAX, steps + count);
    return steps < STEPS_MAX;
  }

  private boolean take(String sign) {
    boolean found = regex.startsWith(sign, at);
    at += found ? sign.length() : 0;
    return found;
  }

  private static void require(boolean valid) {
    if (!valid) {
      throw new IllegalArgumentException("not a supported regular expression");
    }
  }
}
