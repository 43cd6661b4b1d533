package dev.signalbox.cli.local;

/** A server that was started and may not be ready yet. */
public interface StartedServer {
  boolean isAlive();

  /** The last line of the server's log, or an empty string. */
  String lastLogLine();
}
