package dev.signalbox.rows.output;

/**
 * A picture is encoded as a result with one row and one text column of this type, so that clients
 * without picture support can still read it.
 */
public final class Picture {
  public static final String TYPE = "image/svg+xml";
  public static final Frame.Column COLUMN = new Frame.Column("picture", TYPE);

  private Picture() {}
}
