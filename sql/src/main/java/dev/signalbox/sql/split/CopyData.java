package dev.signalbox.sql.split;

/**
 * The offsets of the data lines after a {@code COPY … FROM STDIN}.
 *
 * @param markEnd the end of the terminator, a line with only {@code \.}
 * @param defect the error message; empty if there is none
 */
record CopyData(int start, int end, int markEnd, String defect) {
  private static final String MARK = "\\.";

  /** Finds the data lines after the COPY statement that ends at {@code semicolonEnd}. */
  static CopyData behind(String program, int semicolonEnd) {
    int start = nextLine(program, semicolonEnd);
    String rest = program.substring(semicolonEnd, start).strip();
    if (!rest.isEmpty() && !rest.startsWith("--")) {
      return new CopyData(
          start,
          start,
          start,
          "text after this COPY on the same line must be moved below its data");
    }
    for (int line = start; line < program.length(); ) {
      int next = nextLine(program, line);
      if (program.startsWith(MARK, line)
          && program.substring(line + MARK.length(), next).isBlank()) {
        return new CopyData(start, line, next, "");
      }
      line = next;
    }
    int end = program.length();
    return new CopyData(
        start, end, end, "the data of this COPY is not terminated by a line with only \\.");
  }

  private static int nextLine(String program, int from) {
    int newline = program.indexOf('\n', from);
    return newline < 0 ? program.length() : newline + 1;
  }
}
