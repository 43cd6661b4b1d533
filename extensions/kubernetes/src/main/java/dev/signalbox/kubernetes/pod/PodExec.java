package dev.signalbox.kubernetes.pod;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.files.FileProblem;
import dev.signalbox.worker.engine.container.CannotRunException;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.ExecWatch;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;

/** A shell script that runs in a pod through the exec API. */
record PodExec(Pods pods, String pod, String script, List<String> arguments) {
  private static final int ERROR_BYTES_MAX = 400;
  private static final int CHUNK_BYTES = 64 * 1024;

  /** Exit codes above this are those of signals, as when the container ends. */
  private static final int SIGNALS = 128;

  /** The connection or the container ended before the script did. */
  static final class Interrupted extends IOException {
    private static final long serialVersionUID = 1;

    Interrupted(String reason) {
      super(reason);
    }
  }

  /** A stderr buffer that keeps only the first bytes. */
  private static final class Errors extends ByteArrayOutputStream {
    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
      super.write(bytes, offset, Math.min(length, ERROR_BYTES_MAX - size()));
    }
  }

  /** Returns the exit code. */
  int run() throws IOException, CannotRunException, InterruptedException {
    return run(InputStream.nullInputStream(), OutputStream.nullOutputStream(), new Errors());
  }

  void require() throws IOException, CannotRunException, InterruptedException {
    require(InputStream.nullInputStream(), OutputStream.nullOutputStream());
  }

  /** Fails unless the exit code is 0. */
  void require(InputStream input, OutputStream output)
      throws IOException, CannotRunException, InterruptedException {
    Errors errors = new Errors();
    if (run(input, output, errors) != 0) {
      throw new FileProblem(
          ErrorCode.FILE_COPY_FAILED,
          Bounds.message(
              "cannot copy files to or from the pod, which needs sh and tar, and"
                  + " a working directory that its user may write to: "
                  + errors.toString(StandardCharsets.UTF_8).strip()));
    }
  }

  private int run(InputStream input, OutputStream output, Errors errors)
      throws IOException, CannotRunException, InterruptedException {
    String[] argv =
        Stream.concat(Stream.of("/bin/sh", "-c", script, "sh"), arguments.stream())
            .toArray(String[]::new);
    byte[] first = input.readNBytes(CHUNK_BYTES);
    var container = pods.container(pod);
    try (ExecWatch watch =
        (first.length == 0 ? container : container.redirectingInput())
            .redirectingOutput()
            .writingError(errors)
            .exec(argv)) {
      send(first, input, watch);
      boolean complete = receive(watch.getOutput(), output);
      Integer code = watch.exitCode().get();
      if (code == null || code < 0 || code > SIGNALS || (code == 0 && !complete)) {
        throw new Interrupted("exit code " + code);
      }
      return code;
    } catch (KubernetesClientException e) {
      Pods.failIfExecIsForbidden(e);
      throw new Interrupted(e.toString());
    } catch (ExecutionException e) {
      throw new Interrupted(String.valueOf(e.getCause()));
    }
  }

  private static void send(byte[] first, InputStream rest, ExecWatch watch) throws IOException {
    for (byte[] chunk = first;
        chunk.length > 0 && !watch.exitCode().isDone();
        chunk = rest.readNBytes(CHUNK_BYTES)) {
      try {
        watch.getInput().write(chunk);
        watch.getInput().flush();
      } catch (IOException e) {
        // The write failed. The script's exit code gives the reason.
        return;
      }
    }
  }

  /** Returns false if the stream fails, as it does after any exit code but 0. */
  private static boolean receive(InputStream from, OutputStream to) throws IOException {
    byte[] buffer = new byte[CHUNK_BYTES];
    while (true) {
      int count;
      try {
        count = from.read(buffer);
      } catch (IOException e) {
        return false;
      }
      if (count < 0) {
        return true;
      }
      to.write(buffer, 0, count);
    }
  }
}
