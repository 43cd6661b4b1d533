package dev.signalbox.kubernetes.pod;

import dev.signalbox.core.job.Blob;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.files.FileProblem;
import dev.signalbox.worker.engine.Collected;
import dev.signalbox.worker.engine.Workspace;
import dev.signalbox.worker.engine.container.CannotRunException;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies files into and out of a running pod through the exec API, on its own thread. A shell
 * wrapper delays the program until its files have arrived, and keeps the container alive until its
 * artifacts are stored. All progress is kept in the pod, so any worker can continue.
 */
final class PodFiles implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PodFiles.class);
  private static final String ANNOTATION = "dev.signalbox/artifacts";
  private static final long RETRY_MS = 1_000;
  private static final String STAGED = Workspace.CONTAINER_HOME + "/staged";
  private static final String ENDED = Workspace.CONTAINER_HOME + "/ended";
  private static final String COLLECTED = Workspace.CONTAINER_HOME + "/collected";

  /** Falls back to whole seconds, because some versions of {@code sleep} reject fractions. */
  private static final String AWAIT =
      "await() { until [ -e $1 ]; do sleep 0.1 2>/dev/null || sleep 1; done; }\n";

  /** Starts the wrapper script. It traps TERM, because process 1 ignores unhandled signals. */
  private static final String BEFORE =
      AWAIT
          + """
          trap 'exit 143' TERM
          await %s
          [ -z "$1" ] || cd "$1" || exit
          shift
          """
              .formatted(STAGED);

  private static final String RUN_AND_HOLD =
      """
      "$@" &
      pid=$! stopped=
      trap 'stopped=1; kill -TERM $pid' TERM
      wait $pid; code=$?
      while [ "$stopped" ] && kill -0 $pid 2>/dev/null; do wait $pid; code=$?; done
      [ -z "$stopped" ] || exit $code
      trap 'exit 143' TERM
      : >%s
      await %s
      exit $code
      """
          .formatted(ENDED, COLLECTED);

  /** The exec API cannot close stdin, so {@code head -c} gives tar its end of file. */
  private static final String UNPACK =
      "mkdir -p \"$1\" && cd \"$1\" && head -c \"$2\" | tar -xof -";

  /** Unpacks with atomic renames, for a volume that other pods may be reading. */
  private static final String UNPACK_ATOMICALLY =
      """
      set -e
      mkdir -p "$1/.$3"
      cd "$1/.$3"
      head -c "$2" | tar -xof -
      find . -type f | while IFS= read -r file; do
        mkdir -p "../${file%/*}"
        mv -f "$file" "../$file"
      done
      find . -type d | while IFS= read -r directory; do mkdir -p "../$directory"; done
      cd ..
      rm -r ".$3"
      """;

  private final Pods pods;
  private final String pod;
  private final Workspace workspace;
  private final BooleanSupplier mayWork;
  private final Thread thread;
  private volatile boolean closed;
  private volatile String failure = "";

  /** {@code mayWork} returns false while another worker may have taken over the pod. */
  PodFiles(Pods pods, String pod, Workspace workspace, BooleanSupplier mayWork) {
    this.pods = pods;
    this.pod = pod;
    this.workspace = workspace;
    this.mayWork = mayWork;
    thread = Thread.ofPlatform().daemon().name("files-" + pod).unstarted(this::run);
  }

  /** Returns the wrapper command to put before the program's arguments. */
  static List<String> wrapper(Workspace workspace) {
    String script = BEFORE + (workspace.artifactRoots().isEmpty() ? "exec \"$@\"" : RUN_AND_HOLD);
    return List.of("/bin/sh", "-c", script, "sh", workspace.workdirAsSeen());
  }

  void begin() {
    thread.start();
  }

  private void run() {
    try {
      while (!closed && !(mayWork.getAsBoolean() && tryTransfers())) {
        Thread.sleep(RETRY_MS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean tryTransfers() throws InterruptedException {
    try {
      if (failure.isEmpty()) {
        upload();
        collect();
      } else {
        pods.delete(pod, 0);
      }
      return true;
    } catch (CannotRunException e) {
      failure = e.outcome().message();
    } catch (PodExec.Interrupted | KubernetesClientException e) {
      LOG.info("event=pod-files-interrupted pod={} cause=\"{}\"", pod, e.toString());
    } catch (IOException e) {
      failure = closed ? "" : FileProblem.describe("copy files to or from the pod", e);
    } catch (RuntimeException e) {
      LOG.warn("event=pod-files-interrupted pod={}", pod, e);
    }
    return false;
  }

  private void upload() throws IOException, CannotRunException, InterruptedException {
    if (shell("test -e " + STAGED).run() == 0) {
      return;
    }
    for (Workspace.Upload upload : workspace.uploads()) {
      Path archive = workspace.pack(upload, false);
      String script = upload.own() ? UNPACK : UNPACK_ATOMICALLY;
      try (InputStream in = Files.newInputStream(archive)) {
        shell(script, upload.target(), Long.toString(Files.size(archive)), pod)
            .require(in, OutputStream.nullOutputStream());
      }
      Files.delete(archive);
    }
    shell("{ [ -z \"$1\" ] || mkdir -p \"$1\"; } && : >" + STAGED, workspace.workdirAsSeen())
        .require();
  }

  private void collect() throws IOException, CannotRunException, InterruptedException {
    if (workspace.artifactRoots().isEmpty()) {
      return;
    }
    shell(AWAIT + "await " + ENDED).require();
    if (pods.annotation(pod, ANNOTATION).isEmpty()) {
      pods.annotate(pod, ANNOTATION, encode(download()));
    }
    shell(": >" + COLLECTED).require();
  }

  private Collected download() throws IOException, CannotRunException, InterruptedException {
    String script =
        """
        cd "$1" || exit
        [ -e "./$2$3" ] || [ -L "./$2$3" ] || exit 0
        cd "./$2" && tar -cf - "./$3"
        """;
    try {
      for (String root : workspace.artifactRoots()) {
        int name = root.lastIndexOf('/') + 1;
        Path archive = workspace.downloadFile();
        try (OutputStream out = Files.newOutputStream(archive)) {
          shell(script, workspace.workdirAsSeen(), root.substring(0, name), root.substring(name))
              .require(InputStream.nullInputStream(), out);
        }
        try (InputStream in = new BufferedInputStream(Files.newInputStream(archive), 1 << 16)) {
          workspace.receive(root, in);
        }
        Files.delete(archive);
      }
    } catch (FileProblem e) {
      return Collected.failed(String.valueOf(e.getMessage()));
    }
    return workspace.collect(Map.of());
  }

  private PodExec shell(String script, String... arguments) {
    return new PodExec(pods, pod, script, List.of(arguments));
  }

  private static String encode(Collected collected) {
    String archive = collected.archive().map(b -> b.sha256() + " " + b.bytes()).orElse("- 0");
    return archive + " " + collected.problem();
  }

  private static Collected decode(String text) {
    String[] words = text.split(" ", 3);
    return new Collected(
        Optional.of(words[0])
            .filter(hash -> !hash.equals("-"))
            .map(hash -> new Blob(hash, Long.parseLong(words[1]))),
        words[2]);
  }

  /** Adds the pod's artifacts to its outcome, or replaces the outcome if the transfer failed. */
  Outcome addTo(Outcome outcome) {
    if (!failure.isEmpty()) {
      return Outcome.failed(failure);
    }
    if (workspace.artifactRoots().isEmpty() || !Collected.appliesTo(outcome)) {
      return outcome;
    }
    Outcome without =
        outcome.state() == AttemptState.SUCCEEDED ? Outcome.lost(PodState.REMOVED) : outcome;
    return pods.annotation(pod, ANNOTATION)
        .map(text -> decode(text).addTo(outcome))
        .orElse(without);
  }

  @Override
  public void close() {
    closed = true;
    thread.interrupt();
    try {
      // Wait for the thread, because the next PodFiles instance uses the same files.
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
