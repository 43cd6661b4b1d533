package dev.signalbox.core.queue;

/** The run counts and fair-share weight of a namespace with live runs or a custom weight. */
public final class NamespaceLoad {
  public static final int WEIGHT_DEFAULT = 1;

  public static final int WEIGHT_MAX = 1_000;

  private final String name;
  private int weight = WEIGHT_DEFAULT;
  private int running;
  private int waiting;

  NamespaceLoad(String name) {
    this.name = name;
  }

  public String name() {
    return name;
  }

  public int weight() {
    return weight;
  }

  public NamespaceCounts counts() {
    return new NamespaceCounts(name, weight, running, waiting);
  }

  boolean isUsual() {
    return weight == WEIGHT_DEFAULT && running == 0 && waiting == 0;
  }

  void weight(int value) {
    weight = value;
  }

  void count(boolean waits, int change) {
    if (waits) {
      waiting += change;
    } else {
      running += change;
    }
  }
}
