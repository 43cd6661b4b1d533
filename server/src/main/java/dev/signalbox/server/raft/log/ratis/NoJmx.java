package dev.signalbox.server.raft.log.ratis;

import javax.management.MBeanServer;
import javax.management.MBeanServerBuilder;
import javax.management.MBeanServerDelegate;
import org.jspecify.annotations.Nullable;

/**
 * Disables JMX while the log starts. Ratis registers an unused bean, which makes the JDK set up all
 * platform beans and adds 100 ms to start-up. Ratis works without it, and JMX is available
 * afterwards. Public because the JDK loads it by name.
 */
public final class NoJmx extends MBeanServerBuilder {
  private static final String BUILDER = "javax.management.builder.initial";

  /** Runs the action with JMX disabled, unless a builder or remote JMX is configured. */
  static <E extends Exception> void during(Starting<E> starting) throws E {
    if (System.getProperty(BUILDER) != null
        || System.getProperty("com.sun.management.jmxremote") != null) {
      starting.run();
      return;
    }
    System.setProperty(BUILDER, NoJmx.class.getName());
    try {
      starting.run();
    } finally {
      System.clearProperty(BUILDER);
    }
  }

  @FunctionalInterface
  interface Starting<E extends Exception> {
    void run() throws E;
  }

  @Override
  public MBeanServer newMBeanServer(
      String domain, @Nullable MBeanServer outer, MBeanServerDelegate delegate) {
    throw new IllegalStateException("there is no JMX while the log starts");
  }
}
