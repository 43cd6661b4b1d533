package dev.signalbox.core.queue;

/** The run counts and fair-share weight of a namespace. */
public record NamespaceLoad(String name, int weight, int running, int waiting) {
  public static final int WEIGHT_DEFAULT = 1;
  public static final int WEIGHT_MAX = 1_000;

  public static NamespaceLoad idle(String name) {
    return new NamespaceLoad(name, WEIGHT_DEFAULT, 0, 0);
  }

  boolean isUsual() {
    return weight == WEIGHT_DEFAULT && running == 0 && waiting == 0;
  }

  NamespaceLoad counted(boolean waits, int change) {
    return new NamespaceLoad(
        name, weight, running + (waits ? 0 : change), waiting + (waits ? change : 0));
  }
}
