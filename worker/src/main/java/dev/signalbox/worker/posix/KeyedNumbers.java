package dev.signalbox.worker.posix;

/** Reads the files of /proc and of cgroups that have a name and a number on each line. */
final class KeyedNumbers {
  private KeyedNumbers() {}

  /** The number after the name, which includes its separator; 0 if there is no such line. */
  static long get(String text, String name) {
    int at = text.startsWith(name) ? 0 : text.indexOf("\n" + name) + 1;
    if (at == 0 && !text.startsWith(name)) {
      return 0;
    }
    int start = at + name.length();
    while (start < text.length() && (text.charAt(start) == ' ' || text.charAt(start) == '\t')) {
      start++;
    }
    int end = start;
    while (end < text.length() && Character.isDigit(text.charAt(end))) {
      end++;
    }
    return end == start ? 0 : Long.parseLong(text, start, end, 10);
  }
}
