package dev.signalbox.jobfile.template;

import dev.signalbox.core.job.Bounds;
import dev.signalbox.jobfile.template.TemplateResult.Status;
import dev.signalbox.jobfile.template.Templates.TemplateException;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** The main class of the {@link TemplateProcess}: requests on stdin, results on stdout. */
final class TemplateProgram {
  /** The exit code of a JVM with {@code -XX:+ExitOnOutOfMemoryError}. */
  static final int OUT_OF_MEMORY = 3;

  static final int STACK_OVERFLOW = 4;

  private static final int IDLE_SECONDS = 60;

  private TemplateProgram() {}

  public static void main(String[] args) throws IOException, InterruptedException {
    var out =
        new DataOutputStream(new BufferedOutputStream(new FileOutputStream(FileDescriptor.out)));
    // Discards library output, which would corrupt the results on stdout.
    System.setOut(new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
    BlockingQueue<byte[]> requests = new LinkedBlockingQueue<>(1);
    Thread.ofPlatform().name("requests").daemon().start(() -> read(requests));
    try {
      byte[] request = requests.poll(IDLE_SECONDS, TimeUnit.SECONDS);
      while (request != null) {
        answer(TemplateRequest.decode(request), out);
        request = requests.poll(IDLE_SECONDS, TimeUnit.SECONDS);
      }
    } catch (OutOfMemoryError e) {
      // -XX:+ExitOnOutOfMemoryError does not cover an OutOfMemoryError thrown by Java code.
      Runtime.getRuntime().halt(OUT_OF_MEMORY);
    } catch (StackOverflowError e) {
      // The overflow may have interrupted class initialization, so this JVM cannot be reused.
      Runtime.getRuntime().halt(STACK_OVERFLOW);
    }
    Runtime.getRuntime().halt(0);
  }

  /** Reads requests on a separate thread, so the parent's exit is noticed during rendering. */
  private static void read(BlockingQueue<byte[]> requests) {
    DataInputStream in = new DataInputStream(System.in);
    try {
      while (true) {
        byte[] request = new byte[in.readInt()];
        in.readFully(request);
        requests.add(request);
      }
    } catch (IOException e) {
      Runtime.getRuntime().halt(0);
    }
  }

  private static void answer(TemplateRequest request, DataOutputStream out) throws IOException {
    Templates templates =
        request.syntaxOnly()
            ? Templates.checking(request.files())
            : new Templates(request.files(), request.nowMs());
    Map<String, Object> facts = request.syntaxOnly() ? Map.of() : request.facts();
    long bytes = 0;
    for (String name : request.templates()) {
      TemplateResult result;
      try {
        String text = templates.render(name, facts);
        result = new TemplateResult(name, Status.OK, request.syntaxOnly() ? "" : text);
        bytes += result.text().getBytes(StandardCharsets.UTF_8).length;
      } catch (TemplateException e) {
        result = new TemplateResult(name, Status.INVALID, Bounds.message(e.getMessage()));
      }
      if (bytes > TemplateResult.BYTES_MAX) {
        result = TemplateResult.overLimit(name, "the rendered templates exceed 2 MiB in total");
      }
      result.write(out);
      if (result.ends(request)) {
        return;
      }
    }
  }
}
