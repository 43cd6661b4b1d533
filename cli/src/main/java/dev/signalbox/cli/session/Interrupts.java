package dev.signalbox.cli.session;

import java.lang.reflect.Proxy;

/** Overrides the JVM's default handling of Ctrl-C, which is to exit at once. */
public final class Interrupts {
  private Interrupts() {}

  /**
   * Runs the action on a separate thread at each Ctrl-C. If the JVM has no signal API, Ctrl-C ends
   * the program as usual.
   */
  public static void onInterrupt(Runnable action) {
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
          .invoke(null, signal.getConstructor(String.class).newInstance("INT"), proxy);
    } catch (ReflectiveOperationException e) {
      return;
    }
  }
}
