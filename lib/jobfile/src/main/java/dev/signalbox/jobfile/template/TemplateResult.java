package dev.signalbox.jobfile.template;

import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.Bounds;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** The result of one template. The text is the rendered file or the error message. */
public record TemplateResult(String template, Status status, String text) {
  /** The total size limit for one task's rendered files. */
  static final int BYTES_MAX = 2 * Assets.BYTES_MAX;

  public enum Status {
    OK,
    /** The template has an error. Those after it are still checked, but not rendered. */
    INVALID,
    /** The template exceeded a limit, which ends the request. */
    OVER_LIMIT,
    /** The template process failed for a reason other than the template, which ends the request. */
    UNAVAILABLE
  }

  static TemplateResult overLimit(String template, String why) {
    return new TemplateResult(template, Status.OVER_LIMIT, Bounds.message(template + ": " + why));
  }

  /** Whether this result aborts the request, so that later templates are skipped. */
  boolean ends(TemplateRequest request) {
    return status != Status.OK && !(status == Status.INVALID && request.syntaxOnly());
  }

  void write(DataOutputStream out) throws IOException {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    out.writeByte(status.ordinal());
    out.writeInt(bytes.length);
    out.write(bytes);
    out.flush();
  }

  static TemplateResult read(String template, DataInputStream in) throws IOException {
    int status = in.readUnsignedByte();
    int length = in.readInt();
    if (status >= Status.values().length || length < 0 || length > BYTES_MAX) {
      throw new IOException("its answer is malformed");
    }
    byte[] bytes = new byte[length];
    in.readFully(bytes);
    return new TemplateResult(
        template, Status.values()[status], new String(bytes, StandardCharsets.UTF_8));
  }
}
