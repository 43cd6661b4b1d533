package dev.signalbox.server.rpc;

/** Rate limits. Each method throws a {@link ServiceException} to reject the call. None blocks. */
public interface Throttle {
  Throttle NONE = new Throttle() {};

  /** Called after the caller has been identified. */
  default void admit(Dispatcher.Call call) {}

  /** Called before asking the leader about credentials that this server does not know. */
  default void beforeLookup(Dispatcher.Call call) {}

  default void authenticationFailed(Dispatcher.Call call, ServiceException cause) {}
}
