package dev.signalbox.server.platform.config;

/** A configuration error at a file:line:column or an option. The message begins with its code. */
public record ConfigProblem(String where, String message) {
  @Override
  public String toString() {
    return where + ": " + message;
  }
}
