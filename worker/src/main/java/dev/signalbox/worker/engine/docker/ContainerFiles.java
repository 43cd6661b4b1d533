package dev.signalbox.worker.engine.docker;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.files.FileProblem;
import dev.signalbox.worker.engine.Collected;
import dev.signalbox.worker.engine.Workspace;
import dev.signalbox.worker.engine.container.CannotRunException;
import dev.signalbox.worker.engine.docker.DockerApi.RejectedException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Copies a workspace into a container that has not started, and artifacts out of an ended one. */
record ContainerFiles(DockerApi docker, String container, Workspace workspace) {
  /** An IOException means that the Docker daemon cannot be reached. */
  void copyIn() throws IOException, CannotRunException {
    for (Workspace.Upload upload : workspace.uploads()) {
      Path archive = pack(upload);
      try {
        docker.unpack(container, archive);
      } catch (RejectedException e) {
        throw new CannotRunException(
            ErrorCode.FILE_COPY_FAILED,
            "cannot copy files to " + upload.target() + ": " + e.errorMessage());
      }
      Files.delete(archive);
    }
  }

  private Path pack(Workspace.Upload upload) throws IOException, CannotRunException {
    try {
      return workspace.pack(upload, true);
    } catch (IOException e) {
      if (Thread.currentThread().isInterrupted()) {
        throw e;
      }
      throw new CannotRunException(FileProblem.describe("pack the task's files", e));
    }
  }

  /** Also stores the artifacts. An IOException means that the daemon cannot be reached. */
  Collected collect() throws IOException, InterruptedException {
    for (String root : workspace.artifactRoots()) {
      try (HttpExchange archive =
          docker.archive(container, workspace.workdirAsSeen() + "/" + root)) {
        workspace.receive(root, archive.body());
      } catch (RejectedException e) {
        if (!e.notFound()) {
          return Collected.failed(
              ErrorCode.FILE_COPY_FAILED.message("cannot copy " + root + ": " + e.errorMessage()));
        }
      } catch (IOException e) {
        if (!isLocal(e)) {
          throw e;
        }
        return Collected.failed(FileProblem.describe("copy " + root + " from the container", e));
      }
    }
    return workspace.collect(Map.of());
  }

  private static boolean isLocal(IOException e) {
    return e instanceof FileProblem
        || e instanceof FileSystemException
        || String.valueOf(e.getMessage()).matches("No space left.*|.*quota exceeded");
  }
}
