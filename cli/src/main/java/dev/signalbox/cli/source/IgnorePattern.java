package dev.signalbox.cli.source;

import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** One line of a .gitignore file. Like git, it compares bytes. */
final class IgnorePattern {
  private static final Pattern NAMED_CLASS =
      Pattern.compile(
          "\\[:(alnum|alpha|blank|cntrl|digit|graph|lower|print|punct|space|upper|xdigit):]");

  /** Matches one item, or any number of items if it is a star. */
  private record Part<T>(boolean isStar, Predicate<T> accepts) {
    static <T> Part<T> star() {
      return new Part<>(true, _ -> true);
    }

    static <T> Part<T> one(Predicate<T> accepts) {
      return new Part<>(false, accepts);
    }
  }

  private final boolean negated;
  private final boolean directoriesOnly;
  private final List<Part<List<Integer>>> names = new ArrayList<>();

  private IgnorePattern(String line) {
    negated = line.startsWith("!");
    directoriesOnly = line.endsWith("/");
    String glob = line.substring(negated ? 1 : 0, line.length() - (directoriesOnly ? 1 : 0));
    if (!glob.contains("/")) {
      names.add(Part.star());
    }
    CharBuffer in = CharBuffer.wrap(glob.replaceFirst("^/", "") + "/");
    while (in.hasRemaining()) {
      List<Part<Integer>> parts = parseName(in);
      boolean anyDepth = parts.size() > 1 && parts.stream().allMatch(Part::isStar);
      names.add(anyDepth ? Part.star() : Part.one(bytes -> matchAll(parts, bytes)));
    }
    if (names.getLast().isStar()) {
      // "a/**" matches what is inside the directory, but not the directory.
      names.add(Part.one(_ -> true));
    }
  }

  /** Empty for a comment or a blank line. */
  static Optional<IgnorePattern> parse(String line) {
    int end = 0;
    int at = 0;
    while (at < line.length()) {
      char next = line.charAt(at);
      at = Math.min(line.length(), at + (next == '\\' ? 2 : 1));
      end = next == ' ' ? end : at;
    }
    return (end == 0 || line.startsWith("#"))
        ? Optional.empty()
        : Optional.of(new IgnorePattern(asBytes(line.substring(0, end))));
  }

  /** The bytes of each name of a relative path, for {@link #matches}. */
  static List<List<Integer>> split(String path) {
    return Stream.of(asBytes(path).split("/", -1))
        .map(name -> name.chars().boxed().toList())
        .toList();
  }

  boolean isNegated() {
    return negated;
  }

  boolean matches(List<List<Integer>> path, boolean isDirectory) {
    return (isDirectory || !directoriesOnly) && matchAll(names, path);
  }

  private static String asBytes(String text) {
    return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
  }

  /** Reads up to the next slash outside a class. An incomplete escape or class matches nothing. */
  private static List<Part<Integer>> parseName(CharBuffer in) {
    List<Part<Integer>> parts = new ArrayList<>();

    while (in.hasRemaining()) {
      char next = in.get();
      if (next == '/') {
        break;
      }
      parts.add(
          switch (next) {
            case '*' -> Part.star();
            case '?' -> Part.one(_ -> true);
            case '[' -> Part.one(parseClass(in)::get);
            default -> Part.one(Predicate.isEqual(unescape(next, in)));
          });
    }
    return parts;
  }

  /** At the end of the input, returns NUL, which no file name has. */
  private static int unescape(char first, CharBuffer in) {
    if (first != '\\') {
      return first;
    }
    return in.hasRemaining() ? in.get() : 0;
  }

  private static BitSet parseClass(CharBuffer in) {
    boolean inverted = in.hasRemaining() && (in.charAt(0) == '!' || in.charAt(0) == '^');
    in.position(in.position() + (inverted ? 1 : 0));
    BitSet members = new BitSet();
    int previous = -1;
    while (in.hasRemaining()) {
      Matcher named = NAMED_CLASS.matcher(in.slice());
      char next = in.get();
      if (named.lookingAt()) {
        Pattern kind =
            Pattern.compile(
                "(?U)\\p{"
                    + named.group(1)
                    + "}"
                    + (named.group(1).equals("punct") ? "|\\p{S}" : ""));
        IntStream.range(0, 128)
            .filter(c -> kind.matcher(Character.toString(c)).matches())
            .forEach(members::set);
        in.position(in.position() + named.end() - 1);
        previous = -1;
      } else if (next == ']' && !members.isEmpty()) {
        members.flip(0, inverted ? 256 : 0);
        return members;
      } else if (next == '-' && previous >= 0 && in.hasRemaining() && in.charAt(0) != ']') {
        members.set(previous, Math.max(previous, unescape(in.get(), in) + 1));
        previous = -1;
      } else {
        previous = unescape(next, in);
        members.set(previous);
      }
    }
    return new BitSet();
  }

  /** Backtracks only to the last star, so no pattern takes exponential time. */
  private static <T> boolean matchAll(List<Part<T>> parts, List<T> items) {
    int at = 0;
    int star = -1;
    int resume = 0;
    int read = 0;
    while (read < items.size()) {
      if (at < parts.size() && parts.get(at).isStar()) {
        star = at++;
        resume = read;
      } else if (at < parts.size() && parts.get(at).accepts().test(items.get(read))) {
        at++;
        read++;
      } else if (star >= 0) {
        at = star + 1;
        read = ++resume;
      } else {
        return false;
      }
    }
    return parts.subList(at, parts.size()).stream().allMatch(Part::isStar);
  }
}
