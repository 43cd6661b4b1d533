package dev.signalbox.server.rpc;

/** Rate limits. Each method throws a {@link ServiceException} to reject the call. None blocks. */
public interface Throttle {
  Throttle NONE = new Throttle() {};

  /** The caller has been identified. */
  default void admit(Dispatcher.Call call) {}

  /** The credentials are unknown here, and checking them would take a call to the leader. */
  default void beforeLookup(Dispatcher.Call call) {}

  /** The credentials were rejected. */
  default void authenticationFailed(Dispatcher.Call call, ServiceException cause) {}
}
