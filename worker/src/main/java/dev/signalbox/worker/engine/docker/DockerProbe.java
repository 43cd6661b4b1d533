package dev.signalbox.worker.engine.docker;

import java.io.IOException;

/** Tests the connection to a Docker daemon, for {@code signalbox doctor}. */
public final class DockerProbe {
  private DockerProbe() {}

  /** Returns "Docker" or "Podman". Waits until the daemon responds or the thread is interrupted. */
  public static String ping(DockerHost host) throws IOException {
    return new DockerApi(host).isPodman() ? "Podman" : "Docker";
  }
}
