package dev.signalbox.checks;

/** A lint violation and how to fix it. Line 0 means the whole file. */
record Finding(String rule, String file, long line, String advice) {
  @Override
  public String toString() {
    return file + ":" + line + ": [" + rule + "] " + advice;
  }
}
