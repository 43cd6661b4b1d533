package dev.signalbox.sim.machine;

/** Thrown when a simulation's result differs from the expected one, or breaks a rule. */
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
