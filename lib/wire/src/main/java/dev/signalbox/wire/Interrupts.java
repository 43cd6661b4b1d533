package dev.signalbox.wire;

import java.lang.reflect.Proxy;

/** Overrides the JVM's default handling of Ctrl-C and SIGTERM, which is to exit at once. */
public final class Interrupts {
  private Interrupts() {}

  /**
   * Runs the action on a separate thread at each Ctrl-C. If the JVM has no signal API, Ctrl-C ends
   * the program as usual.
   */
  public static void onInterrupt(Runnable action) {
    on("INT", action);
  }

  /** Like {@link #onInterrupt}, for the signal with this name, such as TERM. */
  public static void on(String name, Runnable action) {
    try {
      // Use reflection, because javac's warning about sun.misc cannot be suppressed. A shutdown
      // hook, the only alternative, would miss a second Ctrl-C.
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      Object proxy =
          Proxy.newProxyInstance(
              Interrupts.class.getClassLoader(),
              new Class<?>[] {handler},
              (self, method, arguments) -> {
                if (method.getName().equals("handle")) {
                  action.run();
                }
                return null;
              });
      signal
          .getMethod("handle", signal, handler)
          .invoke(null, signal.getConstructor(String.class).newInstance(name), proxy);
    } catch (ReflectiveOperationException e) {
      return;
    }
  }
}
