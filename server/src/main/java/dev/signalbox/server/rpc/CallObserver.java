package dev.signalbox.server.rpc;

/** Follows calls through the dispatcher. No method may block, because event loops call them. */
public interface CallObserver {
  /** The request has been read, and its handler is about to run. */
  default void received(Dispatcher.Call call) {}

  /** A streaming write operation has produced its first response. */
  default void started(Dispatcher.Call call) {}

  default void ended(Dispatcher.Call call) {}
}
