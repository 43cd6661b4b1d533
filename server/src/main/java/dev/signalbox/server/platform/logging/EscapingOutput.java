package dev.signalbox.server.platform.logging;

import java.io.ByteArrayOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Writes the control characters of UTF-8 text as {@code \x1b}, except tabs and line feeds. Errors
 * and log lines quote what users sent, and an operator reads them in a terminal.
 */
public final class EscapingOutput extends FilterOutputStream {
  /** The first UTF-8 byte of the control characters U+0080 to U+009F. */
  private static final int LEAD = 0xc2;

  private boolean afterLead;

  EscapingOutput(OutputStream out) {
    super(out);
  }

  /** Escapes everything that this process writes to standard error. */
  public static void install() {
    var err = new EscapingOutput(new FileOutputStream(FileDescriptor.err));
    System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int count) throws IOException {
    ByteArrayOutputStream shown = new ByteArrayOutputStream(count);
    for (int i = offset; i < offset + count; i++) {
      int b = bytes[i] & 0xff;
      boolean control = Character.isISOControl(b) && b != '\n' && b != '\t';
      if (afterLead && (b < 0x80 || !control)) {
        shown.write(LEAD);
      }
      if (control && (b < 0x80 || afterLead)) {
        String escaped = "\\x" + HexFormat.of().toHexDigits((byte) b);
        shown.writeBytes(escaped.getBytes(StandardCharsets.US_ASCII));
      } else if (b != LEAD) {
        shown.write(b);
      }
      afterLead = b == LEAD;
    }
    shown.writeTo(out);
  }
}
