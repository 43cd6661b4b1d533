package dev.signalbox.sim.machine;

/** A difference between recovery and a clean run, or a broken rule on the way. */
public final class Mismatch extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String kind;

  public Mismatch(String kind, String what) {
    super(kind + ": " + what);
    this.kind = kind;
  }

  /** What differs, such as {@code rows} or {@code approval}. */
  public String kind() {
    return kind;
  }
}
